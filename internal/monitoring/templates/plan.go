package templates

import (
	"cmp"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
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
	Index        *node.Index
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
	// upgrades reports that nobody has asked for the change, so the site's edits win.
	upgrades bool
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
	r := node.Masked(futago.Repository{Nodes: p.nodes})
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
	p.Repository = new(p.Index.Based(r))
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
