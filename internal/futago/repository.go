package futago

import (
	"encoding/json"
	"errors"
	"net/netip"
	"time"
)

// FacilityID names a node or a scope; they share one name space. It has 1 to 64
// characters: letters, digits and . _ @ -, a letter or digit first.
type FacilityID string

// Valid reports whether id has the form of one.
func (id FacilityID) Valid() bool {
	for i, c := range []byte(id) {
		letter := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
		if !letter && (i == 0 || c != '.' && c != '_' && c != '@' && c != '-') {
			return false
		}
	}
	return len(id) >= 1 && len(id) <= 64
}

// Platform is what kind of system a node is.
type Platform string

// The platforms. Each is a built-in scope, too.
const (
	PlatformLinux   Platform = "linux"
	PlatformWindows Platform = "windows"
	PlatformNetwork Platform = "network" // switches, routers, appliances
	PlatformOther   Platform = "other"
)

// The built-in scopes beside the platforms. Their members are worked out, not stored.
const (
	ScopeAll        FacilityID = "ALL"        // every node
	ScopeRegistered FacilityID = "REGISTERED" // every node, as the source of an event
	// ScopeUnregistered stands for sources that are no node.
	ScopeUnregistered FacilityID = "UNREGISTERED"
)

// Node is a host or device that Futago knows.
type Node struct {
	ID          FacilityID `json:"id"`
	Name        string     `json:"name,omitempty"`
	Description string     `json:"description,omitempty"`
	Platform    Platform   `json:"platform"`
	// HostNames are what the host calls itself, first, and what others call it. They are
	// compared without case; a name without a dot fits the first part of a longer one.
	// A node without any is called by its id.
	HostNames []string     `json:"host_names,omitempty"`
	Addresses []netip.Addr `json:"addresses,omitempty"`
	// Unmanaged nodes are known and left alone: no job runs there, nothing is monitored.
	Unmanaged bool `json:"unmanaged,omitempty"`
	// AwakePort is the UDP port where its agent waits for an awake, default
	// [DefaultAwakePort].
	AwakePort uint16 `json:"awake_port,omitempty"`
	// JobPriority orders the nodes of a job that runs on one after another, highest
	// first. JobSlots is how many jobs may run there at once, 0 for any number.
	JobPriority int               `json:"job_priority,omitempty"`
	JobSlots    int               `json:"job_slots,omitempty"`
	SNMP        *SNMPAccess       `json:"snmp,omitempty"`
	SSH         *SSHAccess        `json:"ssh,omitempty"`
	WinRM       *WinRMAccess      `json:"winrm,omitempty"`
	Variables   map[string]string `json:"variables,omitempty"`
	// PlainVariables names the variables that are no secrets, whatever their names.
	PlainVariables []string `json:"plain_variables,omitzero" since:"9"`
	Notes          string   `json:"notes,omitempty"`
	// Via is the node or scope whose agent runs this node's network checks.
	Via FacilityID `json:"via,omitzero"`
	// Credentials names shared credentials. They precede those of its scopes.
	Credentials []string `json:"credentials,omitzero"`
	// Inventory is what the device last reported. A change without it keeps the stored one.
	Inventory *Inventory `json:"inventory,omitzero"`
	// Templates are all the node's monitor templates. A change without them keeps those that it has.
	// They are stored as its scopes, variables and monitors, and never in this field.
	Templates NodeTemplates `json:"templates,omitzero" doc:"All the node's monitor templates, each with its own values. If omitted from a change, they stay unchanged."`
}

// NodeTemplates are the monitor templates of one node, by name.
type NodeTemplates map[string]TemplateValues

// TemplateValues are a node's own values for a template's parameters. The entry "paused"
// pauses or resumes the node's checks.
type TemplateValues map[string]TemplateValue

// TemplateValue is a parameter's value as text. In JSON it may also be a number or a boolean.
type TemplateValue string

// MarshalJSON writes true and false as booleans, and everything else as a string.
func (v TemplateValue) MarshalJSON() ([]byte, error) {
	if v == "true" || v == "false" {
		return []byte(v), nil
	}
	return json.Marshal(string(v))
}

// UnmarshalJSON keeps a number as it is written.
func (v *TemplateValue) UnmarshalJSON(doc []byte) error {
	switch doc[0] {
	case '"':
		return json.Unmarshal(doc, (*string)(v))
	case '{', '[', 'n':
		return errors.New("a template's value must be a string, a number or a boolean")
	}
	*v = TemplateValue(doc)
	return nil
}

// Inventory identifies a device. A field is empty if the device does not report it.
type Inventory struct {
	Model    string `json:"model,omitempty"`
	Serial   string `json:"serial,omitempty"`
	Firmware string `json:"firmware,omitempty"`
	// SystemName is sysName, Engine the SNMP engine's ID, and HostKey the fingerprint of the SSH
	// server's key. With Serial, they tell the device from another at its address.
	SystemName string `json:"system_name,omitzero"`
	Engine     string `json:"engine,omitzero"`
	HostKey    string `json:"host_key,omitzero"`
}

// WithAccessSecrets is [Node.WithSecrets] for those of SNMP, SSH and WinRM.
func (n Node) WithAccessSecrets(f func(field string, s Secret) (Secret, error)) (Node, error) {
	var err error
	replace := func(field string, s *Secret) {
		if *s != "" && err == nil {
			*s, err = f(field, *s)
		}
	}
	if n.SNMP != nil {
		snmp := *n.SNMP
		n.SNMP = &snmp
		replace("snmp.community", &snmp.Community)
		if snmp.User != nil {
			user := *snmp.User
			snmp.User = &user
			replace("snmp.user.auth_pass", &user.AuthPass)
			replace("snmp.user.priv_pass", &user.PrivPass)
		}
	}
	if n.SSH != nil {
		ssh := *n.SSH
		n.SSH = &ssh
		replace("ssh.password", &ssh.Password)
		replace("ssh.private_key", &ssh.PrivateKey)
		replace("ssh.passphrase", &ssh.Passphrase)
	}
	if n.WinRM != nil {
		winrm := *n.WinRM
		n.WinRM = &winrm
		replace("winrm.password", &winrm.Password)
	}
	return n, err
}

// SNMPAccess is how to read a node by SNMP.
type SNMPAccess struct {
	Port      uint16 `json:"port,omitempty"`    // default 161
	Version   string `json:"version,omitempty"` // "1", "2c" (default) or "3"
	Community Secret `json:"community,omitempty"`
	// User is for version 3.
	User    *SNMPUser `json:"user,omitempty"`
	Timeout Duration  `json:"timeout,omitempty"`
	Retries int       `json:"retries,omitempty"`
}

// SSHAccess is how to sign in to a node by SSH.
type SSHAccess struct {
	Port       uint16 `json:"port,omitempty"` // default 22
	User       string `json:"user"`
	Password   Secret `json:"password,omitempty"`
	PrivateKey Secret `json:"private_key,omitempty"` // PEM
	Passphrase Secret `json:"passphrase,omitempty"`
	// HostKey has the accepted fingerprints, SHA256:..., separated by spaces.
	HostKey string `json:"host_key,omitzero"`
}

// WinRMAccess is how to reach a Windows node by WS-Management.
type WinRMAccess struct {
	Port     uint16 `json:"port,omitempty"` // default 5985, 5986 with TLS
	TLS      bool   `json:"tls,omitempty"`
	User     string `json:"user"`
	Password Secret `json:"password,omitempty"`
	// Auth is ntlm (default), kerberos or basic.
	Auth string `json:"auth,omitzero"`
	// KDC is a domain controller for Kerberos. By default DNS names one.
	KDC string `json:"kdc,omitzero"`
	// CA, in PEM, replaces the system's roots. Fingerprint pins one certificate's SHA-256 instead.
	CA          string `json:"ca,omitzero"`
	Fingerprint string `json:"fingerprint,omitzero"`
	// CodePage is that of remote shells, default 65001 (UTF-8).
	CodePage int `json:"code_page,omitzero"`
}

// Scope is a named set of nodes and further scopes. Scopes form a tree by Parent; a
// node may be a member of any number of them.
type Scope struct {
	ID          FacilityID   `json:"id"`
	Name        string       `json:"name,omitempty"`
	Description string       `json:"description,omitempty"`
	Parent      FacilityID   `json:"parent,omitempty"` // "" at the top
	Nodes       []FacilityID `json:"nodes,omitempty"`  // its own members, without those of scopes below
	// Via is that of its nodes, unless they or a scope below have their own.
	Via FacilityID `json:"via,omitzero"`
	// Credentials names shared credentials of its nodes. They precede those of the scopes above.
	Credentials []string `json:"credentials,omitzero"`
}

// Repository is all nodes and scopes, each in the order of their ids.
type Repository struct {
	// Revision counts the changes.
	Revision  uint64    `json:"revision"`
	ChangedAt time.Time `json:"changed_at,omitzero"`
	Nodes     []Node    `json:"nodes"`
	Scopes    []Scope   `json:"scopes"`
}

// RepositoryChange removes nodes and scopes, and then puts others: new ones, or in place
// of those with the same id. All of it happens at once.
type RepositoryChange struct {
	Remove []FacilityID `json:"remove,omitempty"`
	Nodes  []Node       `json:"nodes,omitempty"`
	Scopes []Scope      `json:"scopes,omitempty"`
}

// Empty reports whether the change does nothing.
func (c *RepositoryChange) Empty() bool { return len(c.Remove)+len(c.Nodes)+len(c.Scopes) == 0 }

// RegistrationRule makes nodes of the hosts of agents that serve none.
type RegistrationRule struct {
	// Subnet is where a host must have an address. The node gets its addresses there.
	Subnet netip.Prefix `json:"subnet"`
	// HostName is a pattern that one of the host's names must fit, whole or in its first
	// part: "web*", "db-[0-9]?". "" fits all.
	HostName string `json:"host_name,omitempty"`
	// ID makes the node's id: {host} stands for the first part of its host name, {n} for
	// the first number from 1 that gives a new id, {nnn} for one of three digits at least.
	// "" is "{host}".
	ID       string       `json:"id,omitempty"`
	Platform Platform     `json:"platform,omitempty"` // default what the agent says
	Scopes   []FacilityID `json:"scopes,omitempty"`
}

// Registration is how nodes are registered without a person.
type Registration struct {
	// Revision rises by one with each change; a change names the revision that it was
	// made from.
	Revision uint64 `json:"revision"`
	// Rules are tried in order; the first that fits a host counts.
	Rules []RegistrationRule `json:"rules"`
}
