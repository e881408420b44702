package templates

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"reflect"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/relayid"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/repository"
)

// The REST paths besides those of the kind.
const (
	AvailablePath = "/api/v1/available-templates"
	PlanPath      = "/api/v1/template-plan"
	UsesPath      = "/api/v1/template-uses"
	UpdatesPath   = "/api/v1/template-updates"
)

// Site is the configuration that a plan builds on.
type Site struct {
	Index        *repository.Index
	Agents       []futago.AgentStatus
	Monitors     []monitoring.Monitor
	Dependencies []alert.Dependency
	// Credentials are nil if the caller has not read them. Their secrets are not needed.
	Credentials monitoring.CredentialSet
	// ExpectedAgents are nodes whose agents are about to be installed.
	ExpectedAgents []futago.FacilityID
	// Declarative says that the client leaves out a node's templates on purpose, and needs no warning.
	Declarative bool
	// AssumesTemplates says that a node may list a template which the client is yet to create.
	AssumesTemplates bool
	// InUse, if set, reports whether an object of the site's own names a scope or a monitor.
	InUse func(resource.Target) bool

	// createdScopes are the scopes that are known to be their templates', whatever their members are.
	createdScopes nodeSet
	// inferred says that the cluster records no origins, and that those above come from names.
	inferred bool
}

func (s *Site) inUse(t resource.Target) bool { return s.InUse != nil && s.InUse(t) }

// Request asks to monitor nodes, enrolled agents or scopes with a template.
type Request struct {
	Names  []string
	Values map[string]string
	// Replace rewrites the monitors that the named nodes and scopes have from the template.
	Replace bool
	Action  Action
	// Unset are the parameters whose own values the nodes give up.
	Unset []string
	// The rest are those of [TemplateIntent].
	Create      bool
	DisplayName *string
	HTTP        *monitoring.HTTPSettings
	Account     *monitoring.Login
	Offered     map[string]map[string]string
	Use         string
}

// Applies reports whether the request may give the template to a node or scope.
func (r *Request) Applies() bool { return r.Action == "" || r.Action == Set }

// Plan is what to store, in the order of its fields. Of the monitors and dependencies
// of other nodes and scopes, it changes only the named nodes' uses and exemptions.
type Plan struct {
	Repository   *futago.Repository            `json:"repository,omitempty" doc:"For PUT /api/v1/repository."`
	Monitors     []monitoring.Monitor          `json:"monitors,omitempty" doc:"For POST /api/v1/monitors."`
	Dependencies []alert.Dependency            `json:"dependencies,omitempty" doc:"For POST /api/v1/dependencies."`
	Bases        map[string]monitoring.Monitor `json:"bases,omitempty" doc:"The stored monitors whose uses change, by name. Replace each only if it is still the same, so that no other node loses an edit."`
	Removals     []string                      `json:"removals,omitempty" doc:"Paths below /api/v1/ to DELETE."`
	Tests        []monitoring.Monitor          `json:"tests,omitempty" doc:"For POST /api/v1/monitor-tests: the monitors as they will check the node, if the request names one."`
	Uses         []Use                         `json:"uses"`
	Added        int                           `json:"added,omitempty" doc:"How many of the monitors are new."`
	Warnings     []string                      `json:"warnings,omitempty"`
	// Accounts are the credentials to store for the request's account.
	Accounts []monitoring.Credential `json:"-"`
	// Joined has the nodes that join the template's scope, by that scope.
	Joined map[futago.FacilityID][]futago.FacilityID `json:"-"`
	// Beside has those of the warnings that say that nodes do not join it.
	Beside []string `json:"-"`
	// Ended are the accounts of the uses that a command drops.
	Ended []EndedAccount `json:"-"`
}

// Use says how one of the request's names is monitored afterwards.
type Use struct {
	ID       futago.FacilityID `json:"id"`
	Scope    bool              `json:"scope,omitempty" doc:"id is a scope."`
	On       futago.FacilityID `json:"on" doc:"The node or scope that the monitors are on."`
	Name     string            `json:"use,omitempty" doc:"The name of the use, unless it is the node's first."`
	Monitors []string          `json:"monitors"`
	Paused   bool              `json:"paused,omitempty"`
	Reach    int               `json:"reach,omitempty" doc:"How many nodes a scope has."`
}

// planner reads a template's uses in a site, and collects the plan of [Reconcile].
type planner struct {
	*Available
	Site
	Request
	Plan

	// wished reports that the requests come from the nodes' lists of templates.
	wished bool
	// restores reports that following also creates the members that were removed.
	restores bool
	// own reports that the request has values for fields, which the shared scope must not get.
	own bool
	// copies reports that a node which joins gets copies of the monitors for these values.
	copies bool
	stored map[string]*monitoring.Monitor
	// installed has the template's stored monitors by their node or scope, then by their name in the template.
	installed byTarget
	// nodes are new or changed, and scopes have received a credential.
	nodes  []futago.Node
	scopes []futago.Scope
	// hasScope reports that the scope with the template's name is the template's, or can be created.
	hasScope bool
	// beside has the nodes that get standalone copies, because that scope is the site's own.
	beside nodeSet
	// joining and leaving are the changes of the shared scope. The joining nodes in copied get copies.
	joining, leaving, copied nodeSet
	// offered are the members of scopes that take values from their offers.
	offered []Use
	// followed has the nodes and scopes whose planned monitors are from the current definition.
	followed nodeSet
	// served has the nodes with an agent. It is filled on demand.
	served nodeSet
}

type nodeSet map[futago.FacilityID]bool

func (s nodeSet) sorted() []futago.FacilityID { return slices.Sorted(maps.Keys(s)) }

func (a *Available) planner(s Site) *planner {
	stored := make(map[string]*monitoring.Monitor, len(s.Monitors))
	for i := range s.Monitors {
		if m := &s.Monitors[i]; stored[m.Name] == nil {
			stored[m.Name] = m
		}
	}
	return a.plannerWith(s, stored)
}

// plannerWith is [Available.planner] for a site whose monitors are indexed by name already.
func (a *Available) plannerWith(s Site, stored map[string]*monitoring.Monitor) *planner {
	p := &planner{
		Available: a, Site: s, stored: stored, installed: a.monitorsIn(s.Monitors),
		beside: nodeSet{}, joining: nodeSet{}, leaving: nodeSet{}, copied: nodeSet{}, followed: nodeSet{},
	}
	p.hasScope = p.findScope()
	return p
}

// begin validates a request, and makes it the current one.
func (p *planner) begin(r Request) error {
	p.Request = r
	p.own = slices.ContainsFunc(p.AllParameters(), func(parameter Parameter) bool {
		_, given := r.Values[parameter.Name]
		return given && !parameter.Variable
	})
	if err := cmp.Or(p.checkValues(r.Values), p.checkUnset(), p.checkOneNode()); err != nil {
		return err
	}
	p.copies = false
	if !p.own {
		return nil
	}
	shared := p.definitionOn(p.shared())
	rendered, err := shared.fill(p.shared(), r.Values)
	p.copies = r.Action != Set || !p.sharable(shared, rendered)
	return err
}

// planRepository lists the changed nodes, and the shared scope if its members change.
func (p *planner) planRepository() {
	moves := len(p.joining)+len(p.leaving) > 0
	if !moves && len(p.nodes)+len(p.scopes) == 0 {
		return
	}
	r := repository.Masked(futago.Repository{Nodes: p.nodes})
	r.Scopes = p.scopes
	if moves {
		scope, _ := p.Index.Scope(p.shared())
		if i := slices.IndexFunc(r.Scopes, func(s futago.Scope) bool { return s.ID == p.shared() }); i >= 0 {
			scope = r.Scopes[i]
			r.Scopes = slices.Delete(r.Scopes, i, i+1)
		}
		members := slices.Compact(slices.Sorted(slices.Values(slices.Concat(scope.Nodes, p.joining.sorted()))))
		scope.ID = p.shared()
		scope.Nodes = slices.DeleteFunc(members, func(id futago.FacilityID) bool { return p.leaving[id] })
		r.Scopes = append(r.Scopes, scope)
	}
	joined := slices.DeleteFunc(p.joining.sorted(), func(id futago.FacilityID) bool { return slices.Contains(p.Index.ScopesOf(id), p.shared()) })
	if len(joined) > 0 {
		p.Joined = map[futago.FacilityID][]futago.FacilityID{p.shared(): joined}
	}
	p.Repository = new(p.Index.Based(private.Key{}, r))
}

// scopesFirst returns the request's names. With Set, a scope is planned before a node that shares its monitors.
func (p *planner) scopesFirst() []string {
	var scopes, others []string
	for _, name := range p.Names {
		if p.Action == Set && p.isScope(name) {
			scopes = append(scopes, name)
		} else {
			others = append(others, name)
		}
	}
	return append(scopes, others...)
}

func (p *planner) isScope(name string) bool {
	_, found := p.Index.Scope(futago.FacilityID(name))
	return found
}

func (p *planner) checkUnset() error {
	namesScope := slices.ContainsFunc(p.Names, p.isScope)
	for _, name := range p.Unset {
		parameter, found := p.settable(name)
		_, given := p.Values[name]
		switch {
		case !found:
			return p.noParameter(name)
		case given || namesScope || parameter.Variable || p.Action != Set:
			return inputfact.CannotUnset.Error(futago.CodeInvalid, name)
		}
	}
	return nil
}

func errTaken(monitor string, on futago.FacilityID) error {
	return futago.Errorf(futago.CodeConflict, "monitor %q already runs on %s", monitor, on).WithAction("rename that monitor")
}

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
	p.hasScope = p.hasScope || id == p.shared() && !repository.BuiltIn(id)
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
			return invalidf("node %s has no variable url", n.ID).WithAction("pass --url")
		case value == "":
			return invalidf("node %s has no variable %s", n.ID, name).WithAction("pass --set %s=VALUE", name)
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

// install plans the monitors of a use's target, once. Those that it has stay as they are,
// with the site's edits and removals, unless the request replaces them. The request's values and
// Replace apply only with whole, which says that they are meant for all nodes of the target.
func (p *planner) install(u Use, whole bool) (err error) {
	var values map[string]string
	if whole {
		values = p.Values
	}
	planned := slices.IndexFunc(p.Uses, func(o Use) bool { return o.On == u.On })
	switch {
	case planned >= 0:
		u.Monitors = p.Uses[planned].Monitors
	case p.installed[u.On] == nil, whole && p.Replace:
		u.Monitors, err = p.writeMonitors(u.On, values)
	default:
		u.Monitors, err = p.checkMonitors(u.On, values, whole && p.own)
	}
	p.Uses = append(p.Uses, u)
	return err
}

// writeMonitors plans a node's or scope's monitors from the template, and returns their names.
func (p *planner) writeMonitors(on futago.FacilityID, values map[string]string) (written []string, _ error) {
	if p.outdatedOn(on) { // the nodes' values and the dependency move to the current members
		warnings := p.Warnings
		if err := p.follow(on); err != nil {
			return nil, err
		}
		p.Warnings = warnings // they are about edits, which are now replaced
	}
	list, err := p.Render(on, values)
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for _, m := range list {
		member := m.Name
		if m.Name, err = p.nameFor(member, on); err != nil {
			return nil, err
		}
		m.From = p.originOf(member, m.Name)
		old := p.current(member, on)
		if old != nil {
			m.From.Former, m.From.Exported = old.From.Former, old.From.Exported
			keepExceptions(&m, old)
			resource.EachSecret(&old.Check, func(field, _ string) { p.warnf("monitor %s loses its secret %s", m.Name, field) })
		}
		p.store(&m)
		names[member], written = m.Name, append(written, m.Name)
	}
	p.addDependency(on, names)
	return written, nil
}

// checkMonitors returns the names of a node's or scope's monitors, if they suit the request.
// With exact, they must be what these values make of the template.
func (p *planner) checkMonitors(on futago.FacilityID, values map[string]string, exact bool) (names []string, _ error) {
	t := p.definitionOn(on)
	if err := p.checkSettable(t, values); err != nil {
		return nil, err
	}
	list, err := t.Render(on, values)
	if err != nil {
		return nil, err
	}
	for _, m := range list {
		old := p.current(m.Name, on)
		if old != nil {
			m.Name, m.From = old.Name, old.From
			keepExceptions(&m, old)
		}
		if exact && !reflect.DeepEqual(old, &m) {
			return nil, inputfact.TemplateDiffers.Error(futago.CodeConflict, on, p.Name)
		}
		if old == nil {
			continue
		}
		if err := p.checkVariables(&m, old); err != nil {
			return nil, err
		}
		names = append(names, m.Name)
	}
	return names, nil
}

// checkSettable refuses a value that would have no effect on monitors from the definition t.
func (p *planner) checkSettable(t *Template, values map[string]string) error {
	for _, parameter := range t.Parameters {
		_, given := values[parameter.Name]
		if given && !parameter.Variable && len(t.fieldsOf(parameter)) == 0 {
			return inputfact.ParameterNeedsUpdate.Error(futago.CodeConflict, p.Name, parameter.Name)
		}
	}
	return nil
}

// checkVariables refuses a stored monitor that has lost a variable which the request sets. It would
// report another target's health for this node.
func (p *planner) checkVariables(rendered, stored *monitoring.Monitor) error {
	uses := func(m *monitoring.Monitor, variable string) bool {
		doc, _ := json.Marshal(m.Check) // it came from JSON
		return bytes.Contains(doc, []byte(variable))
	}
	for _, parameter := range p.Parameters {
		variable := "{{node." + parameter.Name + "}}"
		if p.Values[parameter.Name] != "" && uses(rendered, variable) && !uses(stored, variable) {
			return inputfact.VariableUnused.Error(futago.CodeConflict, stored.Name, variable)
		}
	}
	return nil
}

// keepExceptions gives a monitor from the template what the site has recorded for single nodes and items.
func keepExceptions(m, old *monitoring.Monitor) {
	m.Disabled, m.Uses = old.Disabled, old.Uses
	if len(old.Overrides) > 0 {
		m.Overrides = old.Overrides
	}
}

// nameFor keeps the plain names for the shared scope.
func (p *planner) nameFor(plain string, on futago.FacilityID) (string, error) {
	if old := p.current(plain, on); old != nil {
		return old.Name, nil
	}
	name, numbered := freeName(plain, p.suffixOn(on), on == p.shared() && p.use == "", func(name string) bool {
		return p.stored[name] != nil || slices.ContainsFunc(p.Plan.Monitors, func(m monitoring.Monitor) bool { return m.Name == name })
	})
	other := p.stored[nameOn(plain, on)]
	if numbered && p.inferred && other != nil { // it would not be found again
		return "", errTaken(other.Name, other.On)
	}
	return name, nil
}
