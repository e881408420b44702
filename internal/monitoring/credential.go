package monitoring

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
)

// Credential is a secret that nodes share. It only goes to a node's own address.
type Credential struct {
	Name        string           `json:"name"`
	Description string           `json:"description,omitempty"`
	SNMP        *SNMPCredential  `json:"snmp,omitempty" doc:"For nodes that have no community or user of their own."`
	SQL         *SQLCredential   `json:"sql,omitempty" doc:"For SQL checks that name no user."`
	Redis       *RedisCredential `json:"redis,omitzero" doc:"For Redis checks that have no password."`
	WinRM       *WinRMCredential `json:"winrm,omitempty" doc:"For nodes that have no user of their own."`
	SSH         *SSHCredential   `json:"ssh,omitempty" doc:"For nodes that have no user of their own."`
	Use         string           `json:"use,omitzero" doc:"Only for the checks of a template's use with this name. They take no other credential."`
}

// SNMPCredential is spelled like a node's SNMP settings.
type SNMPCredential struct {
	Port      uint16          `json:"port,omitempty" doc:"Default 161."`
	Version   string          `json:"version,omitempty" doc:"1, 2c or 3. Default: 2c, or 3 with a user."`
	Community resource.Secret `json:"community,omitempty"`
	User      *SNMPLogin      `json:"user,omitempty"`
	Timeout   futago.Duration `json:"timeout,omitempty"`
	Retries   int             `json:"retries,omitempty"`
}

// SNMPLogin is a futago.SNMPUser that package resource seals.
type SNMPLogin struct {
	Name     string          `json:"name"`
	Auth     string          `json:"auth,omitempty" doc:"MD5, SHA, SHA-224, SHA-256, SHA-384 or SHA-512."`
	AuthPass resource.Secret `json:"auth_pass,omitempty"`
	Priv     string          `json:"priv,omitempty" doc:"DES, AES, AES-192, AES-256, AES-192-C or AES-256-C."`
	PrivPass resource.Secret `json:"priv_pass,omitempty"`
}

// SQLCredential signs in to a database.
type SQLCredential struct {
	Driver   string          `json:"driver,omitempty" doc:"Only for checks of this driver: postgres, mysql or sqlserver."`
	User     string          `json:"user"`
	Password resource.Secret `json:"password,omitempty"`
}

// RedisCredential signs in to Redis or Valkey.
type RedisCredential struct {
	User     string          `json:"user,omitempty" doc:"Default: the server's default user."`
	Password resource.Secret `json:"password"`
}

// RedisAccount stands for Redis where the other databases have their drivers.
const RedisAccount = "redis"

// Credentials declares the kind.
var Credentials = resource.Declare(resource.Declaration[Credential]{
	Name: "credential", Plural: "credentials", Class: "credential", Write: futago.RoleOperator, Limit: 1000,
	Doc:      "A credential is a sealed SNMP community, or a user for SNMP, SQL, Redis, WinRM or SSH, that nodes, scopes and discoveries name.",
	Example:  "name: campus\nsnmp: {community: s3cret}",
	Validate: (*Credential).validate,
	Columns:  []string{"for", "description"},
	Row: func(c *Credential) []string {
		var uses []string
		if c.SNMP != nil {
			uses = append(uses, "SNMP version "+c.SNMP.Access().Version)
		}
		if c.SQL != nil {
			uses = append(uses, cmp.Or(c.SQL.Driver, "SQL")+" as "+c.SQL.User)
		}
		if c.Redis != nil {
			uses = append(uses, "Redis as "+cmp.Or(c.Redis.User, "default"))
		}
		if c.WinRM != nil {
			uses = append(uses, "WinRM as "+c.WinRM.User)
		}
		if c.SSH != nil {
			uses = append(uses, "SSH as "+c.SSH.User)
		}
		return []string{strings.Join(uses, ", "), c.Description}
	},
})

func (c *Credential) validate() error {
	const maxBytes = 255
	if err := cmp.Or(c.validateRemote(), c.validateUse()); err != nil {
		return err
	}
	if s := c.SNMP; s != nil {
		if err := cmp.Or(require((s.Community == "") != (s.User == nil), "snmp: needs either community or user"),
			require(len(s.Community) <= maxBytes, "snmp.community: is longer than 255 bytes"), node.CheckSNMP(s.Access())); err != nil {
			return err
		}
	}
	if r := c.Redis; r != nil && (r.Password == "" || max(len(r.User), len(r.Password)) > maxBytes) {
		return invalidf("redis: needs a password, and it and the user have at most 255 bytes")
	}
	if s := c.SQL; s != nil {
		return cmp.Or(require(s.User != "", "sql.user: is required"), oneOf("sql.driver", s.Driver, "postgres", "mysql", "sqlserver"),
			require(max(len(s.User), len(s.Password)) <= maxBytes, "sql: user or password is longer than 255 bytes"))
	}
	return require(c.SNMP != nil || c.WinRM != nil || c.SSH != nil || c.Redis != nil, "a credential needs snmp, sql, redis, winrm or ssh")
}

// Access returns the settings with their secrets as they are, sealed or not.
func (s *SNMPCredential) Access() futago.SNMPAccess {
	a := futago.SNMPAccess{Port: s.Port, Version: cmp.Or(s.Version, "2c"), Community: futago.Secret(s.Community), Timeout: s.Timeout, Retries: s.Retries}
	if u := s.User; u != nil {
		a.Version = cmp.Or(s.Version, "3")
		a.User = &futago.SNMPUser{Name: u.Name, Auth: u.Auth, AuthPass: futago.Secret(u.AuthPass), Priv: u.Priv, PrivPass: futago.Secret(u.PrivPass)}
	}
	return a
}

// CredentialRefs returns the references of a node or scope. They keep a removed name, because
// the next credential, or the default community, would report the nodes as down.
func CredentialRefs(names []string) (refs []resource.Ref) {
	for _, name := range names {
		refs = append(refs, resource.Ref{Field: "credentials", Class: Credentials.Class, Name: name})
	}
	return refs
}

// CredentialsOf lists a node's own credentials, and then those of its scopes: the deepest
// first, and equally deep ones by ID.
func CredentialsOf(nodes *node.Index, n *futago.Node) []string {
	depth := func(s futago.Scope) (d int) {
		for ; s.Parent != ""; d++ {
			s, _ = nodes.Scope(s.Parent)
		}
		return d
	}
	var scopes []futago.Scope
	for _, id := range slices.DeleteFunc(nodes.ScopesOf(n.ID), node.BuiltIn) {
		if s, _ := nodes.Scope(id); len(s.Credentials) > 0 {
			scopes = append(scopes, s)
		}
	}
	slices.SortFunc(scopes, func(a, b futago.Scope) int { return cmp.Or(depth(b)-depth(a), cmp.Compare(a.ID, b.ID)) })
	names := slices.Clip(n.Credentials)
	for _, s := range scopes {
		names = append(names, s.Credentials...)
	}
	return names
}

// UsesCredential reports whether the check can take a node's credential.
func (c *Check) UsesCredential() bool {
	return c.SNMP != nil || c.UsesWinRM() || c.Account() != ""
}

// Login returns the credential's account for a driver, or nil. Its password is sealed if the credential's is.
func (c *Credential) Login(driver string) *Login {
	switch {
	case driver == RedisAccount && c.Redis != nil:
		return &Login{c.Redis.User, c.Redis.Password}
	case driver != RedisAccount && driver != "" && c.SQL != nil && cmp.Or(c.SQL.Driver, driver) == driver:
		return &Login{c.SQL.User, c.SQL.Password}
	}
	return nil
}

// NewCredential returns a credential with one account for a driver.
func NewCredential(name, driver string, l Login) Credential {
	if driver == RedisAccount {
		return Credential{Name: name, Redis: &RedisCredential{l.User, l.Password}}
	}
	return Credential{Name: name, SQL: &SQLCredential{driver, l.User, l.Password}}
}

// HasOwnSNMP reports whether a node has a community or user, which precedes any credential.
func HasOwnSNMP(n *futago.Node) bool {
	return n.SNMP != nil && (n.SNMP.Community != "" || n.SNMP.User != nil)
}

// CredentialSet has the stored credentials by name, with sealed secrets.
type CredentialSet map[string]*Credential

// For returns the first of a node's [CredentialsOf] that fits a check, or nil if the check needs none.
func (set CredentialSet) For(c *Check, n *futago.Node, names []string) (found *Credential, _ error) {
	if !c.UsesCredential() || c.SNMP != nil && HasOwnSNMP(n) || c.UsesWinRM() && HasWinRM(n) {
		return found, nil
	}
	for _, name := range names {
		switch k := set[name]; {
		case k == nil:
			return nil, invalidf("credential %q of node %s does not exist; see futago credential set --help", name, n.ID)
		case c.SNMP != nil && k.SNMP != nil, c.UsesWinRM() && k.suitsWinRM(n), k.Login(c.Account()) != nil:
			return k, nil
		}
	}
	if s, _ := c.signIn(); s.needsLogin {
		return nil, invalidf("the check names no user, and node %s has no credential for %s; see futago credential set --help, then futago node set %[1]s --credential NAME", n.ID, s.driver)
	}
	return found, nil
}

// OnNode returns the node with the credential's WinRM and SNMP settings. The node's port, timeout and
// retries prevail, and so does its version for a community. A nil credential changes nothing.
func (c *Credential) OnNode(n *futago.Node) *futago.Node {
	if c != nil && c.suitsWinRM(n) {
		n = new(*n)
		c.fillWinRM(n)
	}
	if c == nil || c.SNMP == nil {
		return n
	}
	with, a := *n, c.SNMP.Access()
	if own := n.SNMP; own != nil {
		a.Port, a.Timeout, a.Retries = cmp.Or(own.Port, a.Port), cmp.Or(own.Timeout, a.Timeout), cmp.Or(own.Retries, a.Retries)
		if a.User == nil {
			a.Version = cmp.Or(own.Version, a.Version)
		}
	}
	with.SNMP = &a
	return &with
}

// SignIn gives a check of a database the credential's user and opened password. A nil credential changes nothing.
func (c *Credential) SignIn(check *Check, keys resource.Keys) error {
	if c == nil {
		return nil
	}
	login := c.Login(check.Account())
	if login == nil {
		return nil
	}
	if err := resource.Open(login, keys); err != nil {
		return fmt.Errorf("credential %s: %w", c.Name, err)
	}
	check.declared().setLogin(check, *login)
	return nil
}

// AccountOf returns the first of some credentials that has an account for a driver, or nil.
func (set CredentialSet) AccountOf(driver string, names []string) *Credential {
	for _, name := range names {
		if k := set[name]; k != nil && k.Login(driver) != nil {
			return k
		}
	}
	return nil
}

// NewCredentialSet indexes credentials by name.
func NewCredentialSet(list []Credential) CredentialSet {
	set := CredentialSet{}
	for i := range list {
		set[list[i].Name] = &list[i]
	}
	return set
}
