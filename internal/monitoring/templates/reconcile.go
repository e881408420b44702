package templates

import (
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago"
)

// Goal is what is to change about one template's uses. The uses that it does not name stay as they are.
type Goal struct {
	// Follow are the nodes and scopes whose monitors take the template's definition, and keep the site's edits.
	Follow []futago.FacilityID
	// Restore also gives them the members that were removed there.
	Restore bool
	// Nodes has the use that each node is to have. A nil one ends it.
	Nodes map[futago.FacilityID]*Usage
	// Command changes a part of some uses, or is nil.
	Command *Request
}

// Usage is the whole of one node's use of a template.
type Usage struct {
	// Values are the node's own, by parameter.
	Values map[string]string
	// Paused is nil if a pause stays as it is.
	Paused *bool
}

// Reconcile returns the writes that reach a goal. It plans for commands, nodes' lists, changed
// templates and futago apply, and touches only the objects whose origin is the template.
func Reconcile(s Site, t *Available, goal Goal) (Plan, error) {
	p := t.planner(s)
	p.restores = goal.Restore
	for _, on := range goal.Follow {
		if err := p.follow(on); err != nil {
			return Plan{}, fmt.Errorf("template %s on %s: %w", t.Name, on, err)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(goal.Nodes)) {
		if err := p.setUsage(id, goal.Nodes[id]); err != nil {
			return Plan{}, fmt.Errorf("node %s: templates.%s: %w", id, t.Name, err)
		}
	}
	if goal.Command != nil {
		if err := p.command(*goal.Command); err != nil {
			return Plan{}, err
		}
	}
	if err := p.finish(); err != nil {
		return Plan{}, err
	}
	testsOneNode := goal.Command != nil && len(p.Uses) == 1 && !p.Uses[0].Scope && p.Applies()
	if testsOneNode {
		if err := p.planTests(p.Uses[0]); err != nil {
			return Plan{}, err
		}
	}
	return p.Plan, nil
}

// Plan is [Reconcile] for a command. Nodes join a scope with the template's name and share its
// monitors, which record each node's own values. A scope gets monitors of its own.
func (a *Available) Plan(s Site, r Request) (Plan, error) {
	return Reconcile(s, a, Goal{Command: &r})
}

// Follow is [Reconcile] for a new definition, which all the template's monitors take.
func (a *Available) Follow(s Site) (Plan, error) {
	return Reconcile(s, a, Goal{Follow: slices.Sorted(maps.Keys(a.monitorsIn(s.Monitors)))})
}

// Restore is [Available.Follow], and also creates the members that were removed.
func (a *Available) Restore(s Site) (Plan, error) {
	installed := a.monitorsIn(s.Monitors)
	targets := slices.Sorted(maps.Keys(installed))
	_, hasScope := s.Index.Scope(a.shared())
	lostAll := hasScope && installed[a.shared()] == nil && len(s.Index.Nodes(a.shared())) > 0
	if lostAll {
		targets = append(targets, a.shared())
	}
	return Reconcile(s, a, Goal{Follow: targets, Restore: true})
}

func (p *planner) command(r Request) error {
	if err := p.begin(r); err != nil {
		return err
	}
	for _, name := range p.scopesFirst() {
		if len(r.Offered) > 0 {
			if err := p.begin(r.withOffer(name)); err != nil {
				return err
			}
		}
		if err := p.add(name); err != nil {
			return err
		}
	}
	if err := p.planAccounts(); err != nil {
		return err
	}
	if p.HTTP == nil {
		return nil
	}
	return p.planHTTP(p.Uses[0])
}

// withOffer returns the request for one name, with the offered values that it does not give itself.
func (r Request) withOffer(name string) Request {
	values := map[string]string{}
	maps.Copy(values, r.Offered[name])
	maps.Copy(values, r.Values)
	r.Values = values
	return r
}

// setUsage makes a node use the template with exactly these values, or ends its own use.
func (p *planner) setUsage(node futago.FacilityID, u *Usage) error {
	p.wished = true
	if u == nil && !p.owns(node) {
		return nil
	}
	if u == nil {
		p.Request = Request{Action: Drop}
		return p.operate(node)
	}
	n, _ := p.Index.Node(node)
	on, err := p.setValues(n, u.Values)
	if err != nil || u.Paused == nil {
		return err
	}
	p.Request = Request{Action: Resume}
	if *u.Paused {
		p.Action = Pause
	}
	for _, m := range p.currentOn(on) {
		p.operateOn(m, node)
	}
	return nil
}

// setValues returns the node or scope whose monitors check the node afterwards.
func (p *planner) setValues(n futago.Node, values map[string]string) (futago.FacilityID, error) {
	on := p.through(n.ID)
	if on == n.ID && !p.lists(n.ID) && p.canHaveScope() { // its copies came first, from files
		p.joining[n.ID] = true
	}
	r := Request{Action: Set, Values: values}
	if on != "" {
		current, _ := p.valuesOfNode(n.ID)
		if maps.Equal(current, values) {
			return on, nil
		}
		for _, name := range slices.Sorted(maps.Keys(current)) {
			_, given := values[name]
			if !given {
				r.Unset = append(r.Unset, name)
			}
		}
	}
	if err := p.begin(r); err != nil {
		return "", err
	}
	p.warnOfAgent(n)
	if err := p.addNode(n); err != nil {
		return "", err
	}
	return p.Uses[len(p.Uses)-1].On, nil
}
