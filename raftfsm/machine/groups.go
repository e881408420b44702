package machine

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
)

// groupsMark tells when failover groups have changed.
type groupsMark struct {
	mu      sync.Mutex // guards what follows
	number  uint64
	changed chan struct{} // closed at the next change
}

func (g *groupsMark) change() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.number++
	if g.changed != nil {
		close(g.changed)
	}
	g.changed = make(chan struct{})
}

// Groups is another number after each change of failover groups, their states and those of
// their hosts, and after each restore.
func (m *Machine) Groups() uint64 {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	return m.groups.number
}

// GroupsChanged returns a channel that is closed when Groups is another number than now. Who
// takes it before he reads the groups misses no change.
func (m *Machine) GroupsChanged() <-chan struct{} {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	return m.groups.changed
}

// putGroup checks what others may have changed meanwhile, as with calendars.
func (t *transaction) putGroup(p *command.PutGroup, entry uint64) (refused *futago.Error, err error) {
	x := p.Group
	old, _, err := t.tx.Group(x.Name)
	if err != nil {
		return nil, err
	}
	if refused := overtaken("group", x.Name, x.Revision, old.Revision); refused != nil {
		return refused, nil
	}
	for _, other := range x.Apart {
		if _, found, err := t.tx.Group(other); err != nil || !found {
			return futago.Errorf(futago.CodeConflict, "group %q is to be apart from %q, which does not exist", x.Name, other).WithAction("make that first, or take it out of apart"), err
		}
	}
	s, had, err := t.tx.GroupState(x.Name)
	if err != nil {
		return nil, err
	}
	if !had {
		// Neither a step nor a right of a former group of that name can be taken for one of
		// this: both are fewer than entries.
		s = futago.GroupState{Group: x.Name, Grant: entry, Wanted: !x.Manual, Since: p.At, Why: "it was made", By: p.By}
	}
	if groupdef.IsPlaceholder(&x) && t.m.version >= clusterversion.V6 {
		if had {
			return futago.Errorf(futago.CodeConflict, "group %q exists", x.Name), nil
		}
		s.Adopts, s.Awaits = true, true
	}
	pair, err := t.tx.Pair(x.Pair)
	if err != nil {
		return nil, err
	}
	hosts := new(pair.Resolve(x)).HostList()
	if s.Host != "" && !slices.Contains(hosts, s.Host) {
		return futago.Errorf(futago.CodeConflict, "group %q runs on host %s, which its new definition leaves out", x.Name, s.Host).
			WithAction("move it or stop it first (futago groups move %s)", x.Name), nil
	}
	if x.Pair != old.Pair {
		s.Mirror = futago.MirrorRecord{} // it describes the copies of other hosts
	}
	s.Overlaps = s.Overlaps && groupdef.AllMayOverlap(&x)
	if !slices.Contains(hosts, s.To) {
		s.To = ""
	}
	if s.Host == "" {
		s.Failed, s.Moves = nil, 0 // as it is now it may run there
	} else {
		// Its host may go by either definition until it has heard of this one.
		s.Within = max(s.Within, futago.Duration(x.Within()))
		s.Lease = max(s.Lease, x.Lease)
	}
	s.Paused = slices.DeleteFunc(s.Paused, func(name string) bool {
		return !slices.ContainsFunc(x.Monitors, func(m futago.GroupMonitor) bool { return m.Name == name })
	})
	// What was decided from the old definition cannot follow.
	s.Step, t.groups = entry, true
	if err := t.tx.PutGroupState(s); err != nil {
		return nil, err
	}
	x.Revision = old.Revision + 1
	return nil, t.tx.PutGroup(x)
}

func (t *transaction) deleteGroup(name string) (refused *futago.Error, err error) {
	s, there, err := t.tx.GroupState(name)
	switch {
	case err != nil:
		return nil, err
	case !there:
		return futago.Errorf(futago.CodeNotFound, "group %q does not exist", name), nil
	case s.Host != "":
		return futago.Errorf(futago.CodeConflict, "group %q runs on host %s", name, s.Host).WithAction("stop it first (futago groups stop %s)", name), nil
	}
	all, err := t.tx.Groups()
	for _, g := range all {
		if slices.Contains(g.Apart, name) {
			return futago.Errorf(futago.CodeConflict, "group %q is to be apart from %q", g.Name, name).WithAction("change that first"), nil
		}
	}
	if err != nil {
		return nil, err
	}
	t.groups = true
	_, err = t.tx.DeleteGroup(name)
	return nil, err
}

// stepGroup is what keeps a group from running on two hosts, whoever believes that he leads.
func (t *transaction) stepGroup(p *command.StepGroup, term uint64) (refused *futago.Error, err error) {
	s, name := p.State, p.State.Group
	have, there, err := t.tx.GroupState(name)
	switch {
	case err != nil:
		return nil, err
	case !there:
		return futago.Errorf(futago.CodeNotFound, "group %q does not exist", name), nil
	case have.Step+1 != s.Step:
		return futago.Errorf(futago.CodeConflict, "group %q is at step %d, and step %d cannot follow it", name, have.Step, s.Step), nil
	case p.Term != 0 && p.Term != term:
		return decidedBefore(p.Term, term), nil
	case p.Term == 0 && (s.Host != have.Host || s.Grant != have.Grant):
		return futago.Errorf(futago.CodeInvalid, "group %q: only the leader gives hosts the right to run it, and takes it", name), nil
	case have.Adopts && !s.Adopts && (s.Host != "" || s.Grant == have.Grant): // the host has a grant that this log has lost
	case s.Grant < have.Grant || s.Grant > have.Grant+1, s.Host != have.Host && s.Host != "" && s.Grant == have.Grant:
		return futago.Errorf(futago.CodeInvalid, "group %q: right %d for host %q cannot follow right %d for host %q", name, s.Grant, s.Host, have.Grant, have.Host), nil
	case have.Leaving && !s.Leaving && s.Host != "" && s.Grant == have.Grant:
		return futago.Errorf(futago.CodeInvalid, "group %q: host %s may have stopped it", name, s.Host), nil
	}
	stopConfirmed := p.Term == 0 && !s.Awaits && t.m.version >= clusterversion.V6
	s.Awaits = !s.Wanted && !stopConfirmed && (have.Awaits || have.Wanted && p.Term != 0)
	severity := futago.SeverityNotice
	if len(s.Failed) > len(have.Failed) {
		severity = futago.SeverityWarning
	}
	t.groups = true
	if err := t.groupReports(p.At, severity, "group "+name, p.Reports, p.Facts); err != nil {
		return nil, err
	}
	return nil, t.tx.PutGroupState(s)
}

func (t *transaction) stepGroupHost(p *command.StepGroupHost, term uint64) (refused *futago.Error, err error) {
	h := p.State
	have, err := t.tx.GroupHost(h.Host)
	switch {
	case err != nil:
		return nil, err
	case h.Pair != have.Pair:
		return futago.Errorf(futago.CodeConflict, "node %s is not in pair %q", h.Host, h.Pair), nil
	case h.Pair == "" && h.Host.Peer() == "":
		return futago.Errorf(futago.CodeInvalid, "member %q runs no groups", h.Host), nil
	case have.Step+1 != h.Step:
		return futago.Errorf(futago.CodeConflict, "host %s is at step %d, and step %d cannot follow it", h.Host, have.Step, h.Step), nil
	case p.Term != 0 && p.Term != term:
		return decidedBefore(p.Term, term), nil
	}
	severity := futago.SeverityNotice
	if h.Barred && !have.Barred {
		severity = futago.SeverityWarning
	}
	t.groups = true
	if err := t.groupReports(p.At, severity, "host "+string(h.Host), p.Reports, p.Facts); err != nil {
		return nil, err
	}
	return nil, errors.Join(t.followIdentity(have, h), t.tx.PutGroupHost(h))
}

func decidedBefore(decided, now uint64) *futago.Error {
	return futago.Errorf(futago.CodeConflict, "this was decided in term %d, and it is term %d", decided, now)
}

func (t *transaction) groupReports(at time.Time, severity futago.Severity, about string, reports []string, facts []*futago.Fact) error {
	for i, r := range reports {
		if _, err := t.internal(at, futago.InternalField{Topic: futago.GroupTopic, Fact: factAt(facts, i)}, severity, about+": "+r); err != nil {
			return err
		}
	}
	return nil
}

// factAt returns the fact of an entry's report, or nil if it has none.
func factAt(facts []*futago.Fact, report int) *futago.Fact {
	if report >= len(facts) {
		return nil
	}
	return facts[report]
}
