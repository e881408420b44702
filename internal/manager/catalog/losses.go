package catalog

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/server/calls"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/kinds"
)

// permissionOf has the permission that shows each kind of loss. A caller learns of no other losses.
var permissionOf = map[effect.LossKind]string{
	effect.LostAlert: "alerts", effect.LostSilence: "silences", effect.LostAgent: "agents",
	effect.LostPause: "monitors", effect.LostHistory: "monitors", effect.LostURL: "monitors",
	effect.LostEnrolment: "agents", effect.LostRun: "runs", effect.LostTarget: "jobs",
}

// maxSampledNodes is on how many nodes the history of a removed monitor is looked for.
const maxSampledNodes = 20

// aftermath compares the site with and without a plan.
type aftermath struct {
	Editor
	writes        []record.Doc
	before, after *node.Index
	// removedNodes, and the checks of stoppedChecks, exist before and not after.
	removedNodes  map[futago.FacilityID]bool
	stoppedChecks map[check]bool
	// stoppedMonitors are removed or disabled. The alert of a scrape can be on a node that its monitor is not on.
	stoppedMonitors map[string]bool
	// endedPauses are those of the checks that leave their monitors.
	endedPauses []pause
	// rules has the stored rules that the plan writes. A removed one is nil.
	rules map[string]*eventrule.Rule

	losses []effect.Loss
}

// check is one monitor on one node.
type check struct {
	monitor string
	node    futago.FacilityID
}

func (c check) String() string { return c.monitor + " on " + string(c.node) }

// pause is a paused check, with the template that it belongs to, if any.
type pause struct {
	template string
	check    check
}

func objectOf(k resource.Kind, name string) effect.Object {
	return effect.Object{Kind: k.Describe().Plural, Name: name}
}

// lossesOf works out what a plan ends besides the objects that it names, as far as the caller may read that.
// It reads the open alerts and other state only if the plan takes something away.
func (e Editor) lossesOf(ctx context.Context, p plan) ([]effect.Loss, error) {
	x := &aftermath{
		Editor: e, writes: p.batch.Writes, before: e.Replica.Machine.Index(),
		removedNodes: map[futago.FacilityID]bool{}, stoppedChecks: map[check]bool{},
		stoppedMonitors: map[string]bool{}, rules: map[string]*eventrule.Rule{}, losses: p.losses,
	}
	var nodes futago.RepositoryChange
	if p.repository != nil {
		nodes = p.repository.Change
	}
	for _, find := range []func(context.Context) error{
		func(ctx context.Context) error { return x.compareMonitors(ctx, nodes) },
		func(ctx context.Context) error { return x.findReplacedPages(ctx, nodes.Nodes) },
		x.findPauses, x.compareRules, x.findAlerts, x.findHistoryOfNodes, x.findAgents, x.compareDisplays, x.findIncidents,
		x.findWork, x.findPlannedRuns, x.findBacklogs, x.findRuns, x.findTargets,
	} {
		if err := find(ctx); err != nil {
			return nil, err
		}
	}
	mayRead := e.Request.MayRead
	return slices.DeleteFunc(x.losses, func(l effect.Loss) bool {
		return mayRead != nil && permissionOf[l.Kind] != "" && !mayRead(permissionOf[l.Kind])
	}), nil
}

func (x *aftermath) add(kind effect.LossKind, of effect.Object, what string) {
	x.losses = append(x.losses, effect.Loss{Kind: kind, Of: of, What: what})
}

// causeOf returns the object whose change stops a check: its node if that is removed, and otherwise its monitor.
func (x *aftermath) causeOf(c check) effect.Object {
	if x.removedNodes[c.node] {
		return objectOf(kinds.Nodes, string(c.node))
	}
	return objectOf(monitoring.Monitors, c.monitor)
}

// eachRewrite visits the stored objects of a kind that the plan changes or removes. A removed one has no next version.
// One that cannot be decoded is left out, so that it can still be replaced.
func eachRewrite[T any](ctx context.Context, x *aftermath, k *resource.Declaration[T], visit func(old, next *T) error) error {
	for _, w := range x.writes {
		if w.Class != k.Class {
			continue
		}
		stored, err := x.records().Get(ctx, w.Class, w.Name)
		if err != nil {
			return err
		}
		var old, next *T
		isReadable := json.Unmarshal(stored, &old) == nil && (w.Value == nil || json.Unmarshal(w.Value, &next) == nil)
		if !isReadable {
			continue
		}
		if err := visit(old, next); err != nil {
			return err
		}
	}
	return nil
}

// compareMonitors finds the checks that stop, because their monitor or their node changes.
func (x *aftermath) compareMonitors(ctx context.Context, c futago.RepositoryChange) error {
	x.after = x.before
	takesNodesAway := takesNodesAway(x.before, c)
	rewritesMonitors := slices.ContainsFunc(x.writes, func(w record.Doc) bool { return w.Class == monitoring.Monitors.Class })
	if !c.Empty() && (takesNodesAway || rewritesMonitors) {
		x.after = x.before.Updated(c, 0, time.Time{})
	}
	for _, id := range c.Remove {
		if hasNode(x.before, id) && !hasNode(x.after, id) {
			x.removedNodes[id] = true
		}
	}
	rewritten := map[string]bool{}
	err := eachRewrite(ctx, x, monitoring.Monitors, func(old, next *monitoring.Monitor) error {
		rewritten[old.Name] = true
		if next == nil || next.Disabled {
			x.stoppedMonitors[old.Name] = true
		}
		if !takesNodesAway && next != nil && keepsItsChecks(old, next) {
			return nil
		}
		return x.compareMonitor(ctx, old, next)
	})
	if err != nil || !takesNodesAway {
		return err
	}
	docs, err := x.catalog().Select(ctx, monitoring.Monitors, resource.Referring(resource.ClassFacility, placesOf(x.after.ChangesSince(x.before).Affected, x.before)...))
	for i := 0; err == nil && i < len(docs); i++ {
		var m monitoring.Monitor
		if !rewritten[docs[i].Name] && json.Unmarshal(docs[i].Value, &m) == nil {
			err = x.compareMonitor(ctx, &m, &m)
		}
	}
	return err
}

// placesOf returns some nodes, and the scopes that they are in.
func placesOf(nodes []futago.FacilityID, x *node.Index) []futago.FacilityID {
	places := map[futago.FacilityID]bool{}
	for _, id := range nodes {
		for _, place := range x.Places(id) {
			places[place] = true
		}
	}
	return slices.Sorted(maps.Keys(places))
}

func hasNode(x *node.Index, id futago.FacilityID) bool {
	_, found := x.Node(id)
	return found
}

// takesNodesAway reports whether a change can stop the checks of a monitor that stays as it is.
func takesNodesAway(x *node.Index, c futago.RepositoryChange) bool {
	if c.Empty() {
		return false
	}
	isUnmanaged := func(n futago.Node) bool { return n.Unmanaged }
	return len(c.Remove) > 0 || slices.ContainsFunc(c.Nodes, isUnmanaged) || len(kinds.Departures(x, c)) > 0
}

// keepsItsChecks is a quick test that spares most edits the comparison of each node.
func keepsItsChecks(old, next *monitoring.Monitor) bool {
	isPaused := func(u monitoring.NodeUse) bool { return u.Paused }
	isOff := func(o monitoring.Override) bool { return o.Disabled }
	leavesNoneOut := !next.Disabled && !slices.ContainsFunc(next.Uses, isPaused) && !slices.ContainsFunc(next.Overrides, isOff)
	return old.On == next.On && (old.Call == nil) == (next.Call == nil) && leavesNoneOut
}

// checkedNodes returns the nodes of a monitor, and whether it checks each.
func checkedNodes(m *monitoring.Monitor, x *node.Index) map[futago.FacilityID]bool {
	nodes := map[futago.FacilityID]bool{}
	if m == nil {
		return nodes
	}
	policy := &monitoring.Policy{Monitor: m}
	for _, n := range x.Members(m.On) {
		_, isEnabled := policy.ForNode(x, n.ID)
		nodes[n.ID] = isEnabled && !m.Disabled && !n.Unmanaged
	}
	return nodes
}

// compareMonitor notes the checks that one monitor loses, with their pauses, URLs and history. next is nil if it is removed.
func (x *aftermath) compareMonitor(ctx context.Context, old, next *monitoring.Monitor) error {
	if next != nil && x.after.Nodes(next.On) == nil {
		return nil // a dry run only assumes its node or scope, whose members are not known
	}
	before, after := checkedNodes(old, x.before), checkedNodes(next, x.after)
	nodes := slices.Sorted(maps.Keys(before))
	for _, id := range nodes {
		c := check{old.Name, id}
		_, staysMember := after[id]
		if before[id] && !after[id] {
			x.stoppedChecks[c] = true
		}
		if !staysMember && old.UseOf(id).Paused {
			x.endedPauses = append(x.endedPauses, pause{old.From.Owner(), c})
		}
		if old.Call == nil || staysMember && next.Call != nil {
			continue
		}
		hasURL, err := calls.HasURL(ctx, x.Replica.Records(), old.Name, id)
		if err != nil {
			return err
		}
		if hasURL {
			x.add(effect.LostURL, x.causeOf(c), c.String())
		}
	}
	if next != nil {
		return nil
	}
	nodes = slices.DeleteFunc(nodes, func(id futago.FacilityID) bool { return x.removedNodes[id] }) // those are named themselves
	for _, id := range nodes[:min(len(nodes), maxSampledNodes)] {
		found, err := x.hasSamples(ctx, samples.Filter{Node: id, Monitor: old.Name})
		if found {
			x.add(effect.LostHistory, objectOf(monitoring.Monitors, old.Name), old.Name)
		}
		if found || err != nil {
			return err
		}
	}
	return nil
}

// findPauses leaves out the pause of a template that continues in its other monitors, as after the renaming of one.
func (x *aftermath) findPauses(ctx context.Context) error {
	if len(x.endedPauses) == 0 {
		return nil
	}
	after := x.newOverlay(x.before, futago.RepositoryChange{})
	if err := after.add(record.Batch{Writes: x.writes}, resource.Outcome{}, nil); err != nil {
		return err
	}
	monitors, err := monitoring.Monitors.All(ctx, after)
	for _, p := range x.endedPauses {
		continues := func(m monitoring.Monitor) bool {
			isOfTemplate := p.template != "" && m.From.Owner() == p.template
			return isOfTemplate && m.UseOf(p.check.node).Paused && slices.Contains(x.after.Nodes(m.On), p.check.node)
		}
		if !slices.ContainsFunc(monitors, continues) {
			x.add(effect.LostPause, x.causeOf(p.check), p.check.String())
		}
	}
	return err
}

var errFound = errors.New("found")

func (x *aftermath) hasSamples(ctx context.Context, f samples.Filter) (bool, error) {
	err := x.Replica.Store.Samples().Series(ctx, f, func(samples.Series) error { return errFound })
	if errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}

func (x *aftermath) findHistoryOfNodes(ctx context.Context) error {
	for _, id := range slices.Sorted(maps.Keys(x.removedNodes)) {
		found, err := x.hasSamples(ctx, samples.Filter{Node: id})
		if err != nil {
			return err
		}
		if found {
			x.add(effect.LostHistory, objectOf(kinds.Nodes, string(id)), string(id))
		}
	}
	return nil
}

func (x *aftermath) compareRules(ctx context.Context) error {
	return eachRewrite(ctx, x, eventrule.Rules, func(old, next *eventrule.Rule) error {
		if next == nil || next.On != old.On || !raisesAlerts(next) {
			x.rules[old.Name] = next
		}
		return nil
	})
}

func raisesAlerts(r *eventrule.Rule) bool {
	return !r.Disabled && !r.Ignore && !r.Discard && r.Priority != alert.Info
}

// endedBy returns the object whose change ends the alerts of a subject. It reports false if they continue.
func (x *aftermath) endedBy(s alert.Subject) (of effect.Object, ends bool) {
	c := check{s.Name, futago.FacilityID(s.Node)}
	isOfStoppedMonitor := s.Source == alert.FromMonitor && x.stoppedMonitors[s.Name]
	if x.removedNodes[c.node] || x.stoppedChecks[c] || isOfStoppedMonitor {
		return x.causeOf(c), true
	}
	next, isRewritten := x.rules[s.Name]
	if s.Source != alert.FromRule || !isRewritten {
		return of, false
	}
	of = objectOf(eventrule.Rules, s.Name)
	if next == nil || !raisesAlerts(next) {
		return of, true
	}
	members := x.after.Nodes(next.On) // nil for every sender, and for a scope that a dry run assumes
	return of, members != nil && hasNode(x.after, c.node) && !slices.Contains(members, c.node)
}

func (x *aftermath) endsSubjects() bool {
	return len(x.removedNodes)+len(x.stoppedChecks)+len(x.stoppedMonitors)+len(x.rules) > 0
}

func (x *aftermath) findAlerts(ctx context.Context) error {
	if !x.endsSubjects() {
		return nil
	}
	return alert.EachOpenSubject(ctx, x.Replica.Records(), func(s alert.Subject) {
		of, ends := x.endedBy(s)
		if ends {
			x.add(effect.LostAlert, of, s.Title())
		}
	})
}

func (x *aftermath) findAgents(ctx context.Context) error {
	if len(x.removedNodes) == 0 {
		return nil
	}
	agents, err := x.Replica.Store.Agents(ctx)
	for _, a := range agents {
		kind := effect.LostAgent
		if slices.ContainsFunc(a.Facilities, func(id futago.FacilityID) bool { return len(x.after.Nodes(id)) > 0 }) {
			kind = effect.LostEnrolment
		}
		for _, id := range a.Facilities {
			if x.removedNodes[id] {
				x.add(kind, objectOf(kinds.Nodes, string(id)), a.Name)
			}
		}
	}
	return err
}

// compareDisplays finds the links that end, and the services whose past comes from other checks afterwards.
func (x *aftermath) compareDisplays(ctx context.Context) error {
	return eachRewrite(ctx, x, display.Displays, func(old, next *display.Display) error {
		of := objectOf(display.Displays, old.Name)
		if next == nil {
			x.add(effect.LostURL, of, "display "+old.Name)
			return nil
		}
		for _, s := range old.Services {
			staysListed := slices.ContainsFunc(next.Services, func(other display.Service) bool { return other.Name == s.Name })
			if staysListed && !slices.Contains(next.Services, s) {
				x.add(effect.LostStatusPage, of, old.Name+"/"+s.Name)
			}
		}
		return nil
	})
}
