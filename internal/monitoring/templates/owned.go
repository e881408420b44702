package templates

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/textfile"
)

// A node owns its templates. A write that names them gives the whole list, and any other write
// leaves them and their values alone.

// Writes are the objects that change together with nodes and scopes.
type Writes struct {
	Credentials  []monitoring.Credential
	Monitors     []monitoring.Monitor
	Dependencies []alert.Dependency
	// Removals are paths below /api/v1/.
	Removals []string
	Warnings []string
	// Joined, Beside and Ended are those of the plans.
	Beside []string
	Joined map[futago.FacilityID][]futago.FacilityID
	Ended  []EndedAccount
	// Before and After have the templates of the nodes whose write names them.
	Before, After map[futago.FacilityID]futago.NodeTemplates
}

// Add adds a template's plan to the writes and to the edit of the repository.
func (w *Writes) Add(p *Plan, e *node.Edit) error {
	w.Credentials = append(w.Credentials, p.Accounts...)
	w.addMonitors(p.Monitors)
	w.Dependencies = append(w.Dependencies, p.Dependencies...)
	w.Removals = append(w.Removals, p.Removals...)
	w.Warnings = append(w.Warnings, p.Warnings...)
	w.Beside = append(w.Beside, p.Beside...)
	w.Ended = append(w.Ended, p.Ended...)
	if w.Joined == nil {
		w.Joined = map[futago.FacilityID][]futago.FacilityID{}
	}
	maps.Copy(w.Joined, p.Joined)
	if p.Repository == nil {
		return nil
	}
	return e.Import(futago.Repository{Nodes: p.Repository.Nodes, Scopes: p.Repository.Scopes}, false)
}

// addMonitors adds monitors in place of the earlier writes and removals of their names.
func (w *Writes) addMonitors(list []monitoring.Monitor) {
	written := map[string]bool{}
	for i := range list {
		written[monitorPath(list[i].Name)] = true
	}
	w.Removals = slices.DeleteFunc(w.Removals, func(path string) bool { return written[path] })
	w.Monitors = slices.DeleteFunc(w.Monitors, func(m monitoring.Monitor) bool { return written[monitorPath(m.Name)] })
	w.Monitors = append(w.Monitors, list...)
}

func (w *Writes) warn(f *futago.Fact) { w.Warnings = append(w.Warnings, fact.Text(f)) }

// Affects reports whether [Complete] can have anything to do for an edit, whose change is c.
func Affects(e *node.Edit, x *node.Index, c futago.RepositoryChange) bool {
	return len(e.Held()) > 0 || slices.ContainsFunc(c.Nodes, func(n futago.Node) bool {
		old, _ := x.Node(n.ID)
		return n.Templates != nil || !maps.Equal(n.Variables, old.Variables)
	})
}

// NamesAgentTemplate reports whether a node names a template that may need an agent.
func NamesAgentTemplate(all []Available, nodes []futago.Node) bool {
	for i := range all {
		named := func(n futago.Node) bool {
			_, found := n.Templates[all[i].Name]
			return found
		}
		onAgent := func(m Member) bool { return m.Type().OnAgent || m.OnWindowsAgent() }
		if slices.ContainsFunc(all[i].Monitors, onAgent) && slices.ContainsFunc(nodes, named) {
			return true
		}
	}
	return false
}

// Complete turns the templates of an edit's nodes into their stored form, and gives the other nodes
// back the variables that their templates need. s is the site before the edit.
func Complete(e *node.Edit, all []Available, s Site) (Writes, error) {
	c := completion{
		edit: e, all: all, site: s, before: NewSurvey(all, s),
		wishes: map[futago.FacilityID]futago.NodeTemplates{}, keeping: nodeSet{},
	}
	if err := c.readNodes(); err != nil {
		return Writes{}, err
	}
	if !s.Declarative {
		c.warnOfKept()
	}
	if len(c.wishes) == 0 {
		return c.Writes, nil
	}
	if err := c.rejoin(); err != nil {
		return Writes{}, err
	}
	if err := c.planTemplates(); err != nil {
		return Writes{}, err
	}
	return c.Writes, nil
}

type completion struct {
	Writes
	edit   *node.Edit
	all    []Available
	site   Site
	before Survey
	// wishes are the templates that the edit names, by node.
	wishes map[futago.FacilityID]futago.NodeTemplates
	// keeping has the nodes that the edit would have deprived of a template or its variable.
	keeping nodeSet
}

// readNodes takes the wishes out of the edit's nodes, and sets the variables of their templates.
func (c *completion) readNodes() error {
	change, err := c.edit.Change()
	if err != nil {
		return err
	}
	for _, n := range change.Nodes {
		if n.Templates != nil {
			c.wishes[n.ID] = n.Templates
		}
		if err := c.readVariables(&n); err != nil {
			return fmt.Errorf("node %s: %w", n.ID, err)
		}
		n.Templates = nil
		if err := c.edit.PutNode(n); err != nil {
			return err
		}
	}
	return nil
}

func (c *completion) readVariables(n *futago.Node) error {
	old, _ := c.site.Index.Node(n.ID)
	w := variableWrite{node: n, stored: old.Variables, read: old.Variables}
	for _, name := range w.listed() {
		t, err := Find(c.all, name)
		if err != nil && c.site.AssumesTemplates {
			c.Warnings = append(c.Warnings, err.Error())
			continue
		}
		if err != nil {
			return err
		}
		if err := w.takeFromList(t); err != nil {
			return err
		}
	}
	drops := func(template string) bool {
		_, named := n.Templates[template]
		return n.Templates != nil && !named
	}
	if w.keepNeeded(c.before, drops) {
		c.keeping[n.ID] = true
	}
	c.Warnings = append(c.Warnings, w.warnings...)
	c.warnOfCase(n, &old)
	return nil
}

// warnOfCase warns of a new variable that differs from one of a template in use only by case.
func (c *completion) warnOfCase(n, old *futago.Node) {
	for _, p := range c.before.inUse {
		for _, meant := range p.variables() {
			for _, given := range slices.Sorted(maps.Keys(n.Variables)) {
				isNew := n.Variables[given] != old.Variables[given]
				if isNew && given != meant && strings.EqualFold(given, meant) {
					c.warn(inputfact.VariableCase.New(n.ID, given, p.Name, meant))
				}
			}
		}
	}
}

func (c *completion) warnOfKept() {
	for _, id := range c.edit.Held() {
		c.keeping[id] = true
	}
	for _, id := range c.keeping.sorted() {
		if c.wishes[id] != nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(c.before.Of(id))) {
			c.warn(inputfact.TemplateKept.New(id, name))
		}
	}
}

// edited returns the repository as the edit leaves it so far.
func (c *completion) edited() (*node.Index, error) {
	change, err := c.edit.Change()
	return c.site.Index.Updated(change, 0, time.Time{}), err
}

// rejoin keeps a node in a template's scope although the same edit lists the scope without it.
// Leaving and joining would cost it its pause, and leaving alone would keep its copies.
func (c *completion) rejoin() error {
	next, err := c.edited()
	if err != nil {
		return err
	}
	for _, p := range c.before.inUse {
		scope, exists := next.Scope(p.shared())
		listed := len(scope.Nodes)
		for id := range c.wishes {
			if p.lists(id) && p.byScope(id) && !slices.Contains(next.ListedIn(id), scope.ID) {
				scope.Nodes = append(slices.Clip(scope.Nodes), id)
			}
		}
		if exists && len(scope.Nodes) > listed {
			if err := c.edit.PutScope(scope); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *completion) planTemplates() (err error) {
	s := c.site
	if s.Index, err = c.edited(); err != nil {
		return err
	}
	s.createdScopes = c.createdScopes(s.Index)
	for _, ending := range []bool{true, false} { // a template may take the names that another gives up
		if err := c.reconcile(&s, ending); err != nil {
			return err
		}
		if s.Index, err = c.edited(); err != nil {
			return err
		}
	}
	after := NewSurvey(c.all, s)
	c.Before, c.After = map[futago.FacilityID]futago.NodeTemplates{}, map[futago.FacilityID]futago.NodeTemplates{}
	for id := range c.wishes {
		c.Before[id], c.After[id] = c.before.Of(id), after.Of(id)
	}
	return nil
}

// createdScopes returns the scopes that the edit creates with the name of a template which all their nodes list.
func (c *completion) createdScopes(next *node.Index) nodeSet {
	created := nodeSet{}
	for i := range c.all {
		t := &c.all[i]
		_, existed := c.site.Index.Scope(t.shared())
		created[t.shared()] = !existed && !slices.ContainsFunc(next.Nodes(t.shared()), func(id futago.FacilityID) bool {
			_, named := c.wishes[id][t.Name]
			return !named
		})
	}
	return created
}

// reconcile plans either the uses that end, or those that the lists name. s receives the monitors and dependencies.
func (c *completion) reconcile(s *Site, ending bool) error {
	for i := range c.all {
		goal, err := c.all[i].goalOf(s.Index, c.wishes)
		if err != nil {
			return err
		}
		maps.DeleteFunc(goal.Nodes, func(_ futago.FacilityID, u *Usage) bool { return (u == nil) != ending })
		if len(goal.Nodes) == 0 {
			continue
		}
		if c.before.IsScope(c.all[i].shared()) { // it stays the template's although its last node has just left
			s.createdScopes[c.all[i].shared()] = true
		}
		plan, err := Reconcile(*s, &c.all[i], goal)
		if err != nil {
			return err
		}
		if err := c.Add(&plan, c.edit); err != nil {
			return err
		}
		s.Monitors = plan.monitorsAfter(s.Monitors)
		s.Dependencies = slices.Concat(s.Dependencies, plan.Dependencies)
		if ending {
			s.Monitors = slices.DeleteFunc(slices.Clone(s.Monitors), func(m monitoring.Monitor) bool { return slices.Contains(plan.Removals, monitorPath(m.Name)) })
		}
	}
	return nil
}

// monitorsAfter returns a site's monitors as the plan leaves them. A removed one leaves its name
// behind, because a later plan would be written before the removal.
func (p *Plan) monitorsAfter(stored []monitoring.Monitor) []monitoring.Monitor {
	if len(p.Monitors)+len(p.Removals) == 0 {
		return stored
	}
	gone := map[string]bool{}
	for i := range p.Monitors {
		gone[monitorPath(p.Monitors[i].Name)] = true
	}
	kept := slices.DeleteFunc(slices.Clone(stored), func(m monitoring.Monitor) bool { return gone[monitorPath(m.Name)] })
	for i := range kept {
		if slices.Contains(p.Removals, monitorPath(kept[i].Name)) {
			kept[i] = monitoring.Monitor{Name: kept[i].Name}
		}
	}
	return append(kept, p.Monitors...)
}

// goalOf gives the template to the nodes that name it, and takes it from the other nodes of the list.
func (t *Template) goalOf(x *node.Index, wishes map[futago.FacilityID]futago.NodeTemplates) (Goal, error) {
	goal := Goal{Nodes: map[futago.FacilityID]*Usage{}}
	for _, id := range slices.Sorted(maps.Keys(wishes)) {
		goal.Nodes[id] = nil
		wanted, named := wishes[id][t.Name]
		if !named {
			continue
		}
		n, _ := x.Node(id)
		u, err := t.usageOf(&n, wanted)
		if err != nil {
			return goal, fmt.Errorf("node %s: templates.%s: %w", id, t.Name, err)
		}
		goal.Nodes[id] = &u
	}
	return goal, nil
}

// usageOf reads an entry of a node's list. The node has the template's variables already.
func (t *Template) usageOf(n *futago.Node, wanted futago.TemplateValues) (Usage, error) {
	u := Usage{Values: map[string]string{}}
	for name, value := range wanted {
		u.Values[name] = string(value)
	}
	for _, name := range t.variables() {
		delete(u.Values, name)
		if n.Variables[name] != "" {
			u.Values[name] = n.Variables[name]
		}
	}
	value, setsPause := u.Values[pausedKey]
	if !setsPause || t.hasParameter(pausedKey) {
		return u, nil
	}
	paused, valid := textfile.Bool(value)
	if !valid {
		return u, invalidf("paused: %.64q is neither true nor false", value)
	}
	delete(u.Values, pausedKey)
	u.Paused = &paused
	return u, nil
}

// Differences is [node.Index.Differences] with the changes of the nodes' templates.
func (w *Writes) Differences(x *node.Index, c futago.RepositoryChange) []node.Difference {
	var before []futago.Node
	c.Nodes = slices.Clone(c.Nodes)
	place := map[futago.FacilityID]int{}
	for i := range c.Nodes {
		place[c.Nodes[i].ID] = i
	}
	for id, after := range w.After {
		if reflect.DeepEqual(w.Before[id], after) {
			continue
		}
		old, exists := x.Node(id)
		i, changes := place[id]
		if !changes {
			i, c.Nodes = len(c.Nodes), append(c.Nodes, old)
		}
		c.Nodes[i].Templates = after
		if exists {
			old.Templates = w.Before[id]
			before = append(before, old)
		}
	}
	if len(before) > 0 {
		x = x.Updated(futago.RepositoryChange{Nodes: before}, 0, time.Time{})
	}
	return x.Differences(c)
}
