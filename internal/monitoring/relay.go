package monitoring

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/resource"
)

// ViaOf returns the relay of a node's network checks: its own via, or else that of its deepest
// scope that has one, and among equals the first by ID. It is empty if the leader checks.
func ViaOf(nodes *node.Index, n *futago.Node) futago.FacilityID {
	via, deepest := n.Via, 0
	if via != "" {
		return relayOrNone(via)
	}
	scopes := slices.DeleteFunc(nodes.ScopesOf(n.ID), node.BuiltIn)
	for _, id := range scopes {
		s, _ := nodes.Scope(id)
		depth := 1
		for above := s; s.Via != "" && above.Parent != "" && depth <= len(scopes); depth++ {
			above, _ = nodes.Scope(above.Parent)
		}
		if s.Via != "" && depth > deepest {
			via, deepest = s.Via, depth
		}
	}
	return relayOrNone(via)
}

func relayOrNone(via futago.FacilityID) futago.FacilityID {
	if via == relayid.Leader || via == relayid.Agent {
		return ""
	}
	return via
}

// ViaRef returns the reference of a field via. It keeps the name of a removed relay, because
// checking from the leader instead would report every node behind that relay as down.
func ViaRef(via futago.FacilityID) resource.Ref {
	return resource.Ref{Field: "via", Class: resource.ClassFacility, Name: string(relayOrNone(via))}
}

// Relay returns the relay of the monitor on a node whose [ViaOf] is inherited.
func (p *Policy) Relay(inherited futago.FacilityID) futago.FacilityID {
	if p.Via != "" {
		return relayOrNone(p.Via)
	}
	if p.Kind.OnAgent || p.Kind.OnLeader {
		return ""
	}
	return inherited
}

func (m *Monitor) validateVia(t *Type) error {
	switch {
	case m.Socket() != "" && m.Via != relayid.Agent:
		return invalidf("via: must be %s for a check through a socket", relayid.Agent)
	case m.Via == "":
		return nil
	case !relayid.Valid(m.Via) && m.Via != relayid.Agent:
		return invalidf("via: must name a node or a scope of nodes, or be %s or %s", relayid.Agent, relayid.Leader)
	case m.Scrape != nil && t.OnLeader:
		return invalidf("via: a scrape with targets always runs on the leader")
	case t.OnLeader:
		return invalidf("via: a check of type %s always runs on the leader", t.Name)
	case m.Via == relayid.Agent:
		return require(!t.UsesWinRM, "via: a Windows agent runs this check by itself if the node has no WinRM account")
	case m.Command != nil:
		return require(m.Via != relayid.Leader, "via: the leader runs no commands; name a node that has an agent")
	}
	return require(!t.OnAgent, "via: a check of type "+t.Name+" measures the host that it runs on, so it needs the node's own agent")
}

// Target is what a relay learns about a node for one check.
type Target struct {
	Node futago.Node `json:"node"`
	// Secrets has the plain text of the node's masked fields.
	Secrets map[string]resource.Secret `json:"secrets,omitempty"`
	// CheckBytes is the size of the check in JSON. See [Assignment.Understood].
	CheckBytes int `json:"check_bytes"`
	// Local says that the node is the agent's own.
	Local bool `json:"local,omitempty"`
}

// NewTarget selects the variables and credentials that a check uses. Its other variables are filled in.
func NewTarget(c *Check, n *futago.Node, keys resource.Keys) (*Target, error) {
	doc, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	t := &Target{Node: futago.Node{ID: n.ID, Name: n.Name, Platform: n.Platform, HostNames: n.HostNames, Addresses: n.Addresses}, CheckBytes: len(doc)}
	for name, value := range n.Variables {
		if name == "charset" || bytes.Contains(doc, []byte("node."+name)) {
			if t.Node.Variables == nil {
				t.Node.Variables = map[string]string{}
			}
			t.Node.Variables[name] = value
		}
	}
	if c.SNMP != nil {
		t.Node.SNMP = n.SNMP
	} else if c.UsesWinRM() {
		t.Node.WinRM = n.WinRM
	} else if c.IdentitySource() == FromSSH {
		t.Node.Inventory = FromSSH.Part(n.Inventory)
	}
	t.Node, err = t.Node.WithAccessSecrets(func(field string, sealed futago.Secret) (futago.Secret, error) {
		plain, err := keys.Open(sealed)
		if err != nil {
			return "", invalidf("the node's %s cannot be opened: %v", field, err)
		}
		if t.Secrets == nil {
			t.Secrets = map[string]resource.Secret{}
		}
		t.Secrets[field] = resource.Secret(plain)
		return futago.Masked, nil
	})
	return t, err
}

// Opened returns the node with its secrets in plain text, and those secrets.
func (t *Target) Opened() (_ *futago.Node, secrets []string) {
	n, _ := t.Node.WithAccessSecrets(func(field string, _ futago.Secret) (futago.Secret, error) { // this never fails
		secrets = append(secrets, string(t.Secrets[field]))
		return futago.Secret(t.Secrets[field]), nil
	})
	return &n, secrets
}

// Understood reports whether decoding kept all of a relayed check. A relay that is older than
// the leader would otherwise check without the settings that it does not know.
func (a *Assignment) Understood() bool {
	if a.Target == nil {
		return true
	}
	doc, err := json.Marshal(&a.Check)
	return err == nil && len(doc) >= a.Target.CheckBytes
}
