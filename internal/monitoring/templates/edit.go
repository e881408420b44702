package templates

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/origin"
)

// Action is what a request does to the named nodes. It changes nothing for any other node.
// Without one, a node with values gets copies of the monitors.
type Action string

// The actions.
const (
	// Set applies the template if necessary, and records the values in the monitors that the node shares.
	Set    Action = "set"
	Pause  Action = "pause"
	Resume Action = "resume"
	// Drop ends a node's use of the template.
	Drop Action = "drop"
)

// current returns a member's monitor on a node or scope as the plan leaves it, or nil.
func (p *planner) current(member string, on futago.FacilityID) *monitoring.Monitor {
	for i := range p.Plan.Monitors {
		m := &p.Plan.Monitors[i]
		if m.On == on && m.From.Member == member {
			return m
		}
	}
	return p.installed[on][member]
}

// currentOn returns the monitors of a node or scope as the plan leaves them.
func (p *planner) currentOn(on futago.FacilityID) (list []*monitoring.Monitor) {
	members := slices.Collect(maps.Keys(p.installed[on]))
	for i := range p.Template.Monitors {
		members = append(members, p.Template.Monitors[i].Name)
	}
	slices.Sort(members)
	for _, member := range slices.Compact(members) {
		m := p.current(member, on)
		if m != nil && !slices.Contains(p.Removals, monitorPath(m.Name)) {
			list = append(list, new(*m))
		}
	}
	return list
}

// store plans a monitor, in place of a planned one of its name.
func (p *planner) store(m *monitoring.Monitor) {
	i := slices.IndexFunc(p.Plan.Monitors, func(planned monitoring.Monitor) bool { return planned.Name == m.Name })
	if i < 0 {
		p.Plan.Monitors = append(p.Plan.Monitors, *m)
	} else {
		p.Plan.Monitors[i] = *m
	}
}

// put plans a monitor in place of a current one, if they differ.
func (p *planner) put(old, next *monitoring.Monitor) {
	if !reflect.DeepEqual(old, next) {
		p.store(next)
	}
}

// sharable reports whether the shared monitors can hold the request's values for one node.
func (p *planner) sharable(t *Template, rendered []monitoring.Monitor) bool {
	for i := range rendered {
		stored := p.installed[p.shared()][rendered[i].Name]
		for path := range t.valuesOf(i, p.Values) {
			if !rendered[i].Varies(path) || stored != nil && !stored.Varies(path) {
				return false
			}
		}
	}
	return true
}

// record gives one node the request's values in the monitors that it has through a node or scope.
func (p *planner) record(node, on futago.FacilityID) error {
	if err := p.install(Use{ID: node, On: on}, false); err != nil {
		return err
	}
	t := p.definitionOn(on)
	if err := p.checkSettable(t, on, p.Values); err != nil {
		return err
	}
	unset := map[string]string{}
	for _, name := range p.Unset {
		unset[name] = ""
	}
	for i := range t.Monitors {
		member := &t.Monitors[i]
		old, values := p.current(member.Name, on), t.valuesOf(i, p.Values)
		if old == nil {
			if len(values) > 0 {
				p.warnf("monitor %q does not exist", member.Name)
			}
			continue
		}
		next, err := p.edited(old, member, node, values, slices.Collect(maps.Keys(t.valuesOf(i, unset))))
		if err != nil {
			return err
		}
		p.put(old, &next)
		p.warnOfOverrides(&next, node, values)
		p.warnOfFixedTarget(member, &next, node)
		p.warnOfOtherServer(&next, node)
	}
	return nil
}

// warnOfOverrides says if a monitor will not check a node, or not with the given values.
func (p *planner) warnOfOverrides(m *monitoring.Monitor, node futago.FacilityID, values map[string]string) {
	overrides := &monitoring.Policy{Monitor: &monitoring.Monitor{Overrides: m.Overrides}}
	own, enabled := overrides.ForNode(p.Index, node)
	if m.Disabled || !enabled && !p.joining[node] { // joining ends an exemption
		p.warnf("monitor %s is disabled for node %s", m.Name, node)
	}
	for _, path := range slices.Sorted(maps.Keys(values)) {
		for metric := range own.ThresholdsOf("") {
			if strings.HasPrefix(path, "thresholds."+metric+".") {
				p.warnf("an override in monitor %s replaces %s of node %s", m.Name, path, node)
			}
		}
	}
}

// edited returns a monitor in which a node has other values, and none of its own at the unset paths.
func (p *planner) edited(old *monitoring.Monitor, member *Member, node futago.FacilityID, values map[string]string, unset []string) (monitoring.Monitor, error) {
	next, use := *old, old.UseOf(node)
	own := map[string]string{}
	if !p.joining[node] && !p.Replace {
		maps.Copy(own, use.Values)
	}
	for _, path := range slices.AppendSeq(slices.Clone(unset), maps.Keys(values)) {
		delete(own, path)
	}
	use.Values = own
	if p.joining[node] {
		use.Paused, use.HTTP = false, nil
	}
	if old.On != node || len(values)+len(unset) == 0 {
		for path, value := range values {
			own[path] = spelling(old, node, path, value)
		}
		next.SetUse(use)
		return next, nil
	}
	for _, path := range unset { // a node's copy returns to the template's value
		standard := member.Field(path)
		if standard != "" {
			values[path] = standard
		}
	}
	next.SetUse(use)
	return next.WithFields(values, unset...)
}

// spelling returns the value that a node has at a path if it means the same as a new one, such as 60s for 1m.
func spelling(m *monitoring.Monitor, node futago.FacilityID, path, value string) string {
	stored, found := m.UseOf(node).Values[path]
	if !found || stored == value {
		return value
	}
	before, errBefore := m.WithFields(map[string]string{path: stored})
	after, errAfter := m.WithFields(map[string]string{path: value})
	if errBefore == nil && errAfter == nil && before.Field(path) == after.Field(path) {
		return stored
	}
	return value
}

// operate pauses, resumes or drops a node's use.
func (p *planner) operate(node futago.FacilityID) error {
	_, found := p.Index.Node(node)
	if !found {
		return futago.Errorf(futago.CodeNotFound, "there is no node %q", node)
	}
	if slices.ContainsFunc(p.Uses, func(u Use) bool { return u.ID == node }) {
		return nil
	}
	u := Use{ID: node, On: p.through(node)}
	if u.On == "" {
		return inputfact.TemplateNotUsed.Error(futago.CodeNotFound, node, Label(p.Name, p.use))
	}
	dropsOwnUse := p.Action == Drop && (u.On == node || p.owns(node))
	for _, on := range slices.Sorted(maps.Keys(p.installed)) {
		if !slices.Contains(p.Index.Nodes(on), node) {
			continue
		}
		if dropsOwnUse && on != node && on != p.shared() {
			p.warn(inputfact.TemplateStaysThroughScope.New(node, p.Name, on))
			continue
		}
		if p.Action == Drop {
			if err := p.leave(node, on); err != nil {
				return err
			}
		}
		for _, m := range p.currentOn(on) {
			u.Monitors = append(u.Monitors, m.Name)
			p.operateOn(m, node)
		}
	}
	if p.Action == Drop && p.hasScope && slices.Contains(p.Index.ScopesOf(node), p.shared()) {
		p.leaving[node] = true
	}
	if p.Action == Drop && !p.wished && p.account() != "" {
		p.Ended = append(p.Ended, EndedAccount{Node: node, Driver: p.account(), Use: p.use})
	}
	p.Uses = append(p.Uses, u)
	return nil
}

func (p *planner) operateOn(m *monitoring.Monitor, node futago.FacilityID) {
	next, use := *m, m.UseOf(node)
	use.Paused = p.Action == Pause
	if p.Action == Drop {
		if m.On == node {
			p.Removals = append(p.Removals, monitorPath(m.Name))
			return
		}
		use.Values, use.HTTP = nil, nil
		next.Overrides = slices.DeleteFunc(slices.Clone(m.Overrides), func(o monitoring.Override) bool { return o.On == node })
	}
	next.SetUse(use)
	p.put(m, &next)
}

// leave removes the dependency of a node's copies. It refuses if a scope of the site's own gives the node the template.
func (p *planner) leave(node, on futago.FacilityID) error {
	if on == node {
		d := p.dependencyIn(p.Site.Dependencies, node)
		if d != nil && len(d.On) == 1 {
			p.Removals = append(p.Removals, dependencyPath(d.Name))
		}
		return nil
	}
	for _, id := range p.Index.ScopesOf(node) {
		scope, _ := p.Index.Scope(id)
		if scope.Parent == p.shared() {
			on = id
		}
	}
	if on != p.shared() {
		return inputfact.TemplateOfScope.Error(futago.CodeConflict, node, p.Name, on)
	}
	return nil
}

// finish completes the plan. It validates the edited monitors, counts the new ones, and notes which uses are paused.
func (p *planner) finish() error {
	p.planExemptions()
	p.markCopies()
	p.planRepository()
	p.Bases = map[string]monitoring.Monitor{}
	for i := range p.Plan.Monitors {
		m := &p.Plan.Monitors[i]
		if err := m.Validate(); err != nil {
			return fmt.Errorf("monitor %s: %w", m.Name, err)
		}
		old := p.stored[m.Name]
		if old == nil {
			p.Added++
		} else if !reflect.DeepEqual(old.Uses, m.Uses) {
			p.Bases[m.Name] = *old
		}
	}
	for i := range p.Uses {
		u := &p.Uses[i]
		u.Name = p.use
		for member := range p.installed[u.On] {
			u.Paused = u.Paused || p.current(member, u.On).UseOf(u.ID).Paused
		}
	}
	return nil
}

// planTests lists the monitors as they will check one node, with the variables that are not stored yet.
func (p *planner) planTests(u Use) error {
	_, exists := p.Index.Node(u.ID)
	t := p.definitionOn(u.On)
	for i := range t.Monitors {
		m := p.current(t.Monitors[i].Name, u.On)
		if m == nil {
			continue
		}
		shared, use := *m, m.UseOf(u.ID)
		shared.Uses = []monitoring.NodeUse{{Node: u.ID, Values: use.Values}}
		own, err := shared.UsedBy(u.ID)
		if err != nil {
			return err
		}
		own.SetUse(monitoring.NodeUse{Node: u.ID, HTTP: use.HTTP}) // only there does a mask stand for the stored secret
		own.On, own.From = u.ID, nil
		if p.use != "" { // which selects its account
			own.From = &origin.TemplateOrigin{Use: p.use}
		}
		if !exists {
			own.On = futago.ScopeUnregistered
			own.Overrides = slices.DeleteFunc(slices.Clone(own.Overrides), func(o monitoring.Override) bool { return o.On != "" })
		}
		doc, _ := json.Marshal(&own) // it came from JSON
		for _, parameter := range p.Parameters {
			if parameter.Variable && p.Values[parameter.Name] != "" {
				quoted, _ := json.Marshal(p.Values[parameter.Name])
				doc = bytes.ReplaceAll(doc, []byte("{{node."+parameter.Name+"}}"), quoted[1:len(quoted)-1])
			}
		}
		var test monitoring.Monitor
		if err := json.Unmarshal(doc, &test); err != nil {
			return err
		}
		p.Tests = append(p.Tests, test)
	}
	return nil
}
