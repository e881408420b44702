package jobalerts

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
)

// group is the records that share an alert.
type group struct {
	// speaker is the one that the message describes, or nil if there are none.
	speaker *work.Record
	// count leaves out the work that has only failed with nested work. since is the oldest business day.
	count    int
	since    string
	priority alert.Priority
	affects  alert.Affected
	caution  *futago.Fact // of the work around the speaker
	// outer is the outermost work that has failed with the speaker, or "".
	outer string
	// lacksFile says that a retry of one of them would be refused.
	lacksFile bool
}

// groupOf sums up the records of an alert. x has just changed, and speaks if it can.
func (r *round) groupOf(s alert.Subject, x *work.Record) *group {
	g := &group{}
	outer := func(o *work.Record) bool { return s.Name == jobFailed && o.Alerts.Inner != "" }
	add := func(o *work.Record) {
		if !holds(o, s) {
			return
		}
		switch {
		case g.speaker == nil, outer(g.speaker) && !outer(o):
			g.speaker = o
		case outer(g.speaker) == outer(o) && (o == x || o.Due.After(g.speaker.Due)):
			g.speaker = o
		}
		if g.priority != alert.Critical {
			g.priority = alert.Priority(o.Alerts.Priority)
		}
		g.lacksFile = g.lacksFile || o.LacksFile()
		g.since = min(cmp.Or(g.since, o.Day), o.Day)
		g.affects.Nodes = union(g.affects.Nodes, o.Alerts.Nodes)
		if outer(o) {
			g.affects.Units = union(g.affects.Units, []futago.JobID{o.Unit})
		} else {
			g.count++
		}
	}
	for _, o := range r.active {
		if o != x {
			add(o)
		}
	}
	add(x)
	for o := g.speaker; o != nil; {
		g.caution = cmp.Or(g.caution, o.Caution())
		if o != g.speaker && o.Unfinished() {
			g.outer = o.ID
		}
		if o.Parent == x.ID { // it may not be active yet
			o = x
		} else {
			o = r.active[o.Parent]
		}
	}
	return g
}

// union adds to a sorted list, of which it keeps the first [alert.MaxAffected].
func union[T cmp.Ordered](list, more []T) []T {
	for _, v := range more {
		i, found := slices.BinarySearch(list, v)
		if !found && i < alert.MaxAffected {
			list = slices.Insert(list, i, v)
		}
	}
	return list[:min(len(list), alert.MaxAffected)]
}

// problemsOf names each failure by its outermost unit, its job and its kind of cause. It leaves
// out those that nested work has notified.
func (r *round) problemsOf(ctx context.Context, s *session, x *work.Record, list []failure) (problems []string, nodes []futago.FacilityID, _ error) {
	top, err := r.outermost(ctx, s)
	if err != nil {
		return nil, nil, err
	}
	for _, f := range list {
		if r.alerted(x, f.job) != nil {
			continue
		}
		j := cmp.Or(s.job(f.job), &job{})
		var end futago.RunEnd
		for _, run := range slices.Backward(j.failedRuns()) {
			end = run.End
		}
		problems = append(problems, fmt.Sprintf("%s %s %s %s %s", top.unit, f.job, f.status, j.Reason, end))
		nodes = append(nodes, j.owedNodes()...)
	}
	return problems, nodes, nil
}

// outermost returns the session at the top of those that have started one.
func (w *watch) outermost(ctx context.Context, s *session) (*session, error) {
	for s.parent != "" {
		outer, err := w.session(ctx, s.parent)
		if outer == nil || err != nil {
			return s, err
		}
		s = outer
	}
	return s, nil
}

// alerted returns the work that a job has started, if that has a job-failed alert.
func (r *round) alerted(x *work.Record, id futago.JobID) *work.Record {
	nested := r.active[work.ChildID(x.ID, id)]
	if nested == nil || nested.Alerts.Priority == "" || nested.Alerts.Shared {
		return nil
	}
	return nested
}

// join gives a failed record the alert of its problems, or without any that of its nested work.
// It reports whether a problem or the business day is new to that alert.
func (r *round) join(x *work.Record, problems []string) (news bool) {
	if x.Alerts.Shared {
		return false
	}
	if problems == nil {
		r.joinNested(x)
		return false
	}
	if x.Alerts.Inner != "" { // a job of its own has failed too
		r.endFailure(x)
	}
	if x.Alerts.Priority == "" {
		x.Alerts.Owner = r.ownerOf(x.Unit, problems)
	}
	s, unheard, knownDay := failedSubject(x), slices.Clone(problems), false
	for _, o := range r.active {
		if holds(o, s) {
			knownDay = knownDay || o.Day == x.Day
			unheard = slices.DeleteFunc(unheard, func(p string) bool { return slices.Contains(o.Alerts.Problems, p) })
		}
	}
	x.Alerts.Problems = slices.Compact(slices.Sorted(slices.Values(append(problems, x.Alerts.Problems...))))
	return len(unheard) > 0 || !knownDay
}

// ownerOf returns the work that names a unit's alert about one of some problems, or "".
func (r *round) ownerOf(unit futago.JobID, problems []string) (owner string) {
	for _, o := range r.active {
		if o.Unit == unit && slices.ContainsFunc(problems, func(p string) bool { return slices.Contains(o.Alerts.Problems, p) }) {
			owner = max(owner, failedSubject(o).Work)
		}
	}
	return owner
}

func (r *round) joinNested(x *work.Record) {
	for _, j := range x.Jobs {
		if !j.Failed() || x.Alerts.Priority != "" {
			continue
		}
		nested := r.alerted(x, j.Job)
		if nested != nil {
			s := failedSubject(nested)
			x.Alerts.Inner = futago.JobID(s.Key)
			x.Alerts.Owner = s.Work
			return
		}
	}
}

// leave updates an alert that a record no longer holds, or ends it if that was its last.
func (r *round) leave(x *work.Record, s alert.Subject, describe func(*group) alert.Signal) {
	g := r.groupOf(s, x)
	if g.speaker == nil {
		r.alerts.Send(endSignal(x, s))
		return
	}
	if x.Alerts.Unproven || (!x.Superseded() && x.Waivers() != nil) {
		g.speaker.Alerts.Unproven = true
		r.changed[g.speaker.ID] = g.speaker
	}
	if x.Waiver == nil || x.Waiver.Why != work.AlertClosed {
		r.correct(describe(g))
	}
}

// reviewNested reviews the failed sessions that one has started, so that it can share their alerts.
func (r *round) reviewNested(ctx context.Context, s *session) error {
	for _, j := range s.causes(s.whole) {
		id := s.stored.Child(j.Job)
		if id == "" || r.active[work.ChildID(s.stored.Start.Work.ID, j.Job)] != nil || r.full() {
			continue
		}
		child, err := r.session(ctx, id)
		if child != nil && err == nil {
			err = r.review(ctx, child)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
