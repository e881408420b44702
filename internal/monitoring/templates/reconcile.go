package templates

import (
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// Goal is what is to change about one template's uses. The uses that it does not name stay as they are.
type Goal struct {
	// Follow are the nodes and scopes whose monitors take the template's definition, and keep the site's edits.
	Follow []futago.FacilityID
	// Restore also gives them the members that were removed there.
	Restore bool
	// Upgrade keeps the site's edits also where the definition changes.
	Upgrade bool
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
	p.upgrades = goal.Upgrade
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
	for _, u := range p.offered[:min(len(p.offered), maxTestedMembers)] {
		if err := p.planTests(u); err != nil {
			return Plan{}, err
		}
	}
	return p.Plan, nil
}

// Plan is [Reconcile] for a command. Nodes join a scope with the template's name and share its
// monitors, which record each node's own values. A scope gets monitors of its own.
func (a *Available) Plan(s Site, r Request) (Plan, error) {
	return Reconcile(s, a.Named(r.Use), Goal{Command: &r})
}

// Follow is [Reconcile] for a new definition, which all the template's monitors take.
func (a *Available) Follow(s Site) (Plan, error) { return a.followAll(s, false) }

// Restore is [Available.Follow], and also creates the members that were removed.
func (a *Available) Restore(s Site) (Plan, error) { return a.followAll(s, true) }

func (a *Available) followAll(s Site, restore bool) (all Plan, _ error) {
	for _, t := range a.everyUse(s.Monitors) {
		p := t.planner(s)
		targets := slices.Sorted(maps.Keys(p.installed))
		if restore && p.lostAll() {
			targets = append(targets, p.shared())
		}
		plan, err := Reconcile(s, t, Goal{Follow: targets, Restore: restore})
		if err != nil {
			return Plan{}, err
		}
		all.Monitors = append(all.Monitors, plan.Monitors...)
		all.Dependencies = append(all.Dependencies, plan.Dependencies...)
		all.Removals = append(all.Removals, plan.Removals...)
		all.Warnings = append(all.Warnings, plan.Warnings...)
		all.Added += plan.Added
		s.Monitors = plan.monitorsAfter(s.Monitors)
		s.Dependencies = slices.Concat(plan.Dependencies, s.Dependencies)
	}
	return all, nil
}

// lostAll reports whether the scope has nodes and no monitors, and is not known to be the site's own.
func (p *planner) lostAll() bool {
	_, exists := p.Index.Scope(p.shared())
	return exists && p.use == "" && p.installed[p.shared()] == nil && len(p.Index.Nodes(p.shared())) > 0 && !p.hasStandalone()
}

func (p *planner) command(r Request) error {
	if err := p.checkUse(r.Names); err != nil {
		return err
	}
	if err := p.begin(r); err != nil {
		return err
	}
	for _, name := range p.scopesFirst() {
		if len(r.Offered) > 0 {
			if err := p.begin(p.withOffer(r, name)); err != nil {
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
	if on == n.ID && !p.owns(n.ID) { // its copies came first, from files
		p.admit(n.ID)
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
