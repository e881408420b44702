package placement

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// World is all that a leader knows of one pair of hosts. One is made for each time that a manager is elected.
// Times are the leader's, with a monotonic reading. It is not safe for concurrent use.
type World struct {
	// Leader is this manager, and Elected when it was elected, or later.
	Leader  futago.MemberID
	Elected time.Time
	// Lease is for how long an answer lets a host run groups, the same on all members.
	Lease time.Duration

	// What the log has.
	Groups []futago.Group
	States []futago.GroupState
	Hosts  []futago.GroupHostState

	// Answers tells whether hosts answer otherwise, of those of which that is known. It only
	// decides whether a silent host is fenced.
	Answers map[futago.MemberID]bool

	heard map[futago.MemberID]Heard
	// absent are the grants under which hosts did not have a group when this leader first
	// heard the present process of theirs.
	absent map[string]uint64

	waitingMoves map[string]waitingMove // by group, see noteWaitingMoves

	// missed is when each host was first found overdue while the other one reported.
	missed map[futago.MemberID]time.Time

	pair groupdef.Pair // see ChangePair

	// Fencing says which hosts can be fenced, and which are confirmed off.
	Fencing map[futago.MemberID]FenceState
	// Quorum says which members the leader depends on.
	Quorum groupdef.Quorum
	// Conditions are those of the hosts, and MovesPerHour is how often a network fault may move a group.
	Conditions   map[futago.MemberID]groupdef.Host
	MovesPerHour int

	// UndoesMoves says that the log can record [futago.GroupState.StopFails].
	UndoesMoves bool

	// Takeover is the forced takeover that this manager has made, if any. Its log may then lack
	// grants, holds and exemptions of the other host. It must be known before the first orders.
	Takeover groupdef.Takeover

	// See NoteFenceVote.
	fenceVote, hadFenceVote bool
	voteLeft                time.Time
}

// Heard is what a leader knows of a host.
type Heard struct {
	futago.GroupReport
	// At is when the youngest report came in, and Since from when on none was missing.
	At, Since time.Time
}

// Hear takes in a host's report. It must be called before the report is answered: a host that
// was heard may have got an answer.
func (w *World) Hear(r futago.GroupReport, at time.Time) {
	if w.heard == nil {
		w.heard, w.absent = map[futago.MemberID]Heard{}, map[string]uint64{}
		w.missed = map[futago.MemberID]time.Time{}
		w.waitingMoves = map[string]waitingMove{}
	}
	before := w.heard[r.Host]
	if at.Before(before.At) {
		return // one that was overtaken
	}
	since := before.Since
	if before.At.IsZero() || at.Sub(before.At) > w.longestGap() {
		since = at
	}
	r.Groups = slices.Clone(r.Groups)
	for i, o := range r.Groups {
		r.Groups[i] = groupfact.OfReport(o)
	}
	w.heard[r.Host] = Heard{r, at, since}
	delete(w.missed, r.Host)
	other := w.other(r.Host)
	if w.missed[other].IsZero() && at.Sub(w.last(other)) > w.Lease/2 {
		w.missed[other] = at
	}
	if before.At.IsZero() {
		w.noteWaitingMoves(r.Host, at)
	}
	if r.Instance == before.Instance {
		return
	}
	for _, s := range w.States {
		if s.Host == r.Host && !live(w.on(r.Host, s.Group)) {
			w.absent[s.Group] = s.Grant
		}
	}
}

// Heard returns the last report of a host; its At is zero when this leader has heard none.
func (w *World) Heard(h futago.MemberID) Heard { return w.heard[h] }

// last is the youngest moment at which an answer to a host may have been asked for. An
// earlier leader's were asked for before this one was elected.
func (w *World) last(h futago.MemberID) time.Time {
	if at := w.heard[h].At; at.After(w.Elected) {
		return at
	}
	return w.Elected
}

// silentFrom is when the host has to begin to stop its groups unless it is heard again.
func (w *World) silentFrom(h futago.MemberID) time.Time {
	if w.off(h) {
		return w.last(h)
	}
	return w.last(h).Add(w.Lease)
}

// goneFrom is when a host that is not heard again is certain to have stopped a group, or to
// have been reset. Only the lease of a group that overlaps has to end. Clocks differ by less than a thousandth.
func (w *World) goneFrom(s *futago.GroupState) time.Time {
	d := w.longestRun(s)
	if s.Overlaps {
		d -= s.Within.D()
	}
	return w.last(s.Host).Add(d + d/1000 + clockMargin)
}

// clockMargin is for the resolution of timers.
const clockMargin = 50 * time.Millisecond

// well reports whether a host reports.
func (w *World) well(h futago.MemberID, now time.Time) bool {
	return !w.heard[h].At.IsZero() && now.Before(w.silentFrom(h))
}

// Misses reports whether a host that has the right to run a group does not report.
func (w *World) Misses(now time.Time) bool {
	return slices.ContainsFunc(w.States, func(s futago.GroupState) bool { return s.Host != "" && !w.well(s.Host, now) })
}

// silence says that a host does not report, and what is known of that.
func (w *World) silence(h futago.MemberID) *futago.Fact {
	var state *futago.Fact
	switch answers, known := w.Answers[h]; {
	case w.off(h):
		state = groupfact.PoweredOff.New()
	case answers:
		state = groupfact.Reachable.New()
	case known:
		state = groupfact.Unreachable.New()
	}
	return groupfact.Silent.New(h, state)
}

// on is what a host says of a group, the zero value for nothing.
func (w *World) on(h futago.MemberID, group string) futago.GroupOnHost {
	list := w.heard[h].Groups
	if i := slices.IndexFunc(list, func(o futago.GroupOnHost) bool { return o.Group == group }); i >= 0 {
		return list[i]
	}
	return futago.GroupOnHost{}
}

// live reports whether something of a group may run on its host.
func live(o futago.GroupOnHost) bool { return o.Phase != "" && o.Phase != futago.GroupStopped }

// awaitsPerson reports whether a group that a person has to start would start by itself: its
// host has come back without it. A right that this leader has given is a new one.
func (w *World) awaitsPerson(g *futago.Group, s *futago.GroupState) bool {
	// Both nodes of a pair can reboot under one leader.
	mayHaveRebooted := s.Since.Before(w.Elected) || !w.pair.OfManagers()
	return g.Manual && s.Host != "" && !s.Leaving && mayHaveRebooted && w.absent[s.Group] == s.Grant
}

func (w *World) state(name string) *futago.GroupState {
	for i := range w.States {
		if w.States[i].Group == name {
			return &w.States[i]
		}
	}
	return nil
}

func (w *World) host(h futago.MemberID) futago.GroupHostState {
	for _, x := range w.Hosts {
		if x.Host == h {
			return x
		}
	}
	return futago.GroupHostState{Host: h}
}

// apart are the groups that must not run where g does, whichever of the two says so.
func (w *World) apart(g *futago.Group) (names []string) {
	for i := range w.Groups {
		o := &w.Groups[i]
		if o.Name != g.Name && (slices.Contains(g.Apart, o.Name) || slices.Contains(o.Apart, g.Name)) {
			names = append(names, o.Name)
		}
	}
	return names
}
