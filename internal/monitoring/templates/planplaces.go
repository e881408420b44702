package templates

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/internal/text/human"
)

func (p *planner) add(name string) error {
	if !p.Applies() {
		return p.operate(futago.FacilityID(name))
	}
	if p.isScope(name) {
		return p.addScope(futago.FacilityID(name))
	}
	n, err := p.node(name)
	if err != nil || slices.ContainsFunc(p.Uses, func(u Use) bool { return u.ID == n.ID }) {
		return err
	}
	if n.Unmanaged {
		return invalidf("node %s is unmanaged, so it would not be monitored", n.ID)
	}
	return p.addNode(n)
}

func (p *planner) addNode(n futago.Node) error {
	if err := p.prepare(n); err != nil {
		return err
	}
	on := p.through(n.ID)
	switch {
	case on != "" && p.Action == Set && (on != n.ID || !p.Replace):
		return p.record(n.ID, on)
	case on != "" && on != n.ID && (p.own || p.Replace):
		return futago.Errorf(futago.CodeConflict, "node %s is monitored as %s through scope %s", n.ID, p.Name, on).
			WithAction("name that scope to change all its nodes, add overrides to its monitors, or take the node out of it first")
	case on != "":
	case p.Replace && !p.own:
		return futago.Errorf(futago.CodeNotFound, "node %s is not monitored as %s, so there is nothing to replace", n.ID, p.Name)
	default:
		on = n.ID
		p.admit(n.ID)
		if p.joining[n.ID] && !p.copies {
			return p.record(n.ID, p.shared())
		}
		p.copied[n.ID] = true
	}
	return p.install(Use{ID: n.ID, On: on}, true)
}

// through returns the node or scope by which a node already has the template. Its own use comes before those of the site's scopes.
func (p *planner) through(node futago.FacilityID) futago.FacilityID {
	if p.installed[node] != nil {
		return node
	}
	scopes := p.scopesWithMonitors(node)
	if slices.Contains(scopes, p.shared()) && p.lists(node) {
		return p.shared()
	}
	return cmp.Or(scopes...)
}

// scopesWithMonitors returns the scopes on which the template has monitors for a node.
func (p *planner) scopesWithMonitors(node futago.FacilityID) (scopes []futago.FacilityID) {
	for _, on := range p.Index.ScopesOf(node) {
		if p.installed[on] != nil && (on != p.shared() || !p.exempt(node)) {
			scopes = append(scopes, on)
		}
	}
	return scopes
}

func (p *planner) addScope(id futago.FacilityID) error {
	if slices.ContainsFunc(p.Uses, func(u Use) bool { return u.ID == id }) {
		return nil
	}
	members := p.Index.Nodes(id)
	p.hasScope = p.hasScope || id == p.shared() && !node.BuiltIn(id)
	if len(members) == 0 {
		p.warnf("scope %s has no nodes yet", id)
	}
	for _, parameter := range p.Parameters {
		if _, given := p.Values[parameter.Name]; given && parameter.Variable {
			return invalidf("parameter %s is a variable of each node, and %s is a scope", parameter.Name, id).WithAction("name the nodes")
		} else if parameter.Variable {
			p.warnOf(members, "have no variable "+parameter.Name, func(n futago.Node) bool { return n.Variables[parameter.Name] == "" })
		}
	}
	for _, on := range slices.Sorted(maps.Keys(p.installed)) {
		if others := p.Index.Nodes(on); on != id && (id != p.shared() || !slices.Contains(members, on)) {
			p.warnOf(members, fmt.Sprintf("are also monitored as %s through %s, and alert twice", p.Name, on), func(n futago.Node) bool { return slices.Contains(others, n.ID) })
		}
	}
	p.warnOf(members, "have "+p.lack(), p.lacksAgent)
	if err := p.install(Use{ID: id, Scope: true, On: id, Reach: len(members)}, true); err != nil {
		return err
	}
	return p.recordOffers(id)
}

// lack describes a node for which lacksAgent is true.
func (p *planner) lack() string {
	if slices.ContainsFunc(p.Template.Monitors, p.runsOnAgent) {
		return "no agent connected, which this template needs"
	}
	return "neither a connected agent nor WinRM credentials, and this template needs one of them"
}

func (p *planner) runsOnAgent(m Member) bool {
	return m.Type().OnAgent || m.ChecksLocalhost() || m.Relayable() && p.Values[viaParameter] == string(relayid.Agent)
}

func (p *planner) lacksAgent(n futago.Node) bool {
	needs := func(m Member) bool {
		return p.runsOnAgent(m) || m.OnWindowsAgent() && !monitoring.HasWinRM(&n) && len(monitoring.CredentialsOf(p.Index, &n)) == 0
	}
	return slices.ContainsFunc(p.Template.Monitors, needs) && !p.hasAgent(n.ID)
}

func (p *planner) hasAgent(node futago.FacilityID) bool {
	if p.served == nil {
		p.served = nodeSet{}
		for i := range p.Agents {
			for _, id := range slices.Concat(p.Agents[i].Serves, p.Agents[i].Facilities) {
				p.served[id] = true
			}
		}
	}
	return p.served[node] || slices.Contains(p.ExpectedAgents, node)
}

func (p *planner) warnOfAgent(n futago.Node) {
	if !n.Unmanaged && p.lacksAgent(n) {
		p.warnf("node %s has %s; start its agent if futago agents lists one, or see futago token agent --help", n.ID, p.lack())
	}
}

func (p *planner) warnf(format string, args ...any) {
	p.Warnings = append(p.Warnings, fmt.Sprintf(format, args...))
}

func (p *planner) warn(f *futago.Fact) { p.Warnings = append(p.Warnings, fact.Text(f)) }

// warnOf names the first few of the managed nodes that have a problem.
func (p *planner) warnOf(ids []futago.FacilityID, problem string, has func(futago.Node) bool) {
	var list []futago.FacilityID
	for _, id := range ids {
		if n, _ := p.Index.Node(id); !n.Unmanaged && has(n) {
			list = append(list, id)
		}
	}
	if len(list) > 0 {
		p.warnf("these nodes %s: %s", problem, human.Few(list))
	}
}

// node returns a stored node, or a new one for an agent or for a name that is given variables.
func (p *planner) node(name string) (futago.Node, error) {
	id := futago.FacilityID(name)
	if n, found := p.Index.Node(id); found {
		p.warnOfAgent(n)
		return n, nil
	}
	for _, a := range p.Agents {
		granted := slices.Contains(a.Facilities, id)
		if p.Create || !a.Connected || !granted && a.Name != name {
			continue
		}
		if own := slices.Concat(a.Serves, a.Facilities); !granted && len(own) > 0 {
			id = own[0]
		}
		if n, found := p.Index.Node(id); found {
			return n, nil
		}
		if slices.Contains(a.Addresses, a.Address) { // the others may be bridges that every host has
			a.Addresses = []netip.Addr{a.Address}
		}
		return futago.Node{ID: id, Platform: a.Platform, HostNames: a.HostNames, Addresses: a.Addresses}, nil
	}
	if slices.ContainsFunc(p.Parameters, func(v Parameter) bool { return v.Variable && p.Values[v.Name] != "" }) {
		return futago.Node{ID: id, Platform: futago.PlatformOther}, nil
	}
	return futago.Node{}, futago.Errorf(futago.CodeNotFound, "%.64q is neither a node nor a connected agent", name).WithAction("see futago nodes and futago agents")
}

// prepare gives a node the template's variables and the request's display name, and stores it if it is new or changed.
func (p *planner) prepare(n futago.Node) error {
	_, same := p.Index.Node(n.ID)
	for _, parameter := range p.Parameters {
		name := parameter.Name
		switch value := cmp.Or(p.Values[name], n.Variables[name]); {
		case !parameter.Variable:
		case value == "" && p.wished:
			return invalidf("node %s has no variable %s", n.ID, name).WithAction("set it under the template's name in the node's templates")
		case value == "" && name == "url":
			return inputfact.VariableMissing.Error(futago.CodeInvalid, n.ID, name, "--url")
		case value == "":
			return inputfact.VariableMissing.Error(futago.CodeInvalid, n.ID, name, "--set "+name+"=VALUE")
		case value == n.Variables[name]:
		default:
			if err := checkVariable(name, value); err != nil {
				return err
			}
			setVariable(&n, name, value)
			same = false
		}
	}
	if p.DisplayName != nil && *p.DisplayName != n.Name {
		n.Name = *p.DisplayName
		same = false
	}
	if !same {
		p.nodes = append(p.nodes, n)
	}
	return nil
}

func checkVariable(name, value string) error {
	if name == "url" && !plainURL(value) {
		return invalidf("url: must be an http:// or https:// URL without credentials")
	}
	if len(credential.In("url", "", value)) > 0 {
		return inputfact.VariableIsSecret.Error(futago.CodeInvalid, name)
	}
	return nil
}

// setVariable changes a variable of one node. Copies of the node keep theirs.
func setVariable(n *futago.Node, name, value string) {
	variables := map[string]string{}
	maps.Copy(variables, n.Variables)
	variables[name] = value
	n.Variables = variables
}

func plainURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != "" && u.User == nil && (u.Scheme == "http" || u.Scheme == "https")
}
