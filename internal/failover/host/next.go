package host

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// mode is how a group's worker relates to its order.
type mode int

const (
	// following: it starts, watches and stops the group as ordered.
	following mode = iota
	// broken: it has given up, and waits for the leader or the next retry.
	broken
	// expired: it has stopped the group, or is stopping it, because the lease ended.
	expired
	// onHold: it only reports, because an operator holds the group.
	onHold
)

// state is what a group's worker remembers between two actions.
type state struct {
	mode mode
	// revision is that of the definition on which a broken group failed, and retryAt its next retry.
	revision uint64
	retryAt  time.Time
	// lapsed is the grant whose lease expired. A hold keeps it until the release.
	lapsed uint64
}

// observed is everything that a decision depends on, apart from the order and the time.
type observed struct {
	state state

	// held means that the group is to be left alone, and leased that it may run here now.
	held, leased bool
	// ordered means that the leader has answered this process, so the order is not merely the journal's.
	ordered bool
	// startDelay is how long a promise, or another group, still forbids a start.
	startDelay time.Duration

	// alive means that a resource may run, and grant is the one under which it started.
	alive bool
	grant uint64
	// missing means that a resource of the order has not been started.
	missing bool
	// stale means that a resource is half stopped, or runs with another definition.
	stale bool
	// down means that a resource has ended or could not start.
	down bool
	// suspended means that DRBD holds the I/O of the group's mirror.
	suspended bool
	// operated means that an operator has restarted a resource, and operating that this is still in progress.
	operated, operating bool
	ended               []endedResource

	// failing is the monitor that has failed since the last decision, or nil.
	failing *futago.GroupMonitor
	// fit means that every monitor with Always has passed.
	fit bool
	// restarts counts by monitor or resource. The counts lapse some time after lastRestart.
	restarts    map[string]int
	lastRestart time.Time
	// reported is the group's phase and failure, as the leader knows them.
	reported futago.GroupOnHost
}

// endedResource is a started resource that has ended or crashed.
type endedResource struct {
	name  string
	since time.Time
	// monitored means that its own monitor fails for the same reason.
	monitored bool
}

// verb is a kind of action.
type verb string

const (
	doHold    verb = "hold"
	doRelease verb = "release"

	doStop     verb = "stop"
	doStandBy  verb = "stand by"
	doAnnounce verb = "announce the expiry"

	doWait          verb = "wait"
	doAwaitMirror   verb = "await the mirror"
	doAwaitOperator verb = "await the operator"

	doReplace verb = "replace"
	doStart   verb = "start"
	doWatch   verb = "watch"
	doRestart verb = "restart"
	doGiveUp  verb = "give up"

	doAwaitRetry verb = "await the retry"
	doSkipRetry  verb = "skip the retry"
	doRetry      verb = "retry"
)

// action is the one thing that a group's worker does next.
type action struct {
	verb verb
	// state is the worker's from this decision on. A failure makes it broken only once it is confirmed.
	state state
	// wake is when to decide again at the latest, if it is not zero.
	wake time.Time

	// monitor or resource is what has failed, for doRestart and doGiveUp. counter counts the restart.
	monitor  *futago.GroupMonitor
	resource string
	counter  string
	// excused names the resources whose crash is not the worker's to handle.
	excused []string
}

// postponesFailure reports whether a failed monitor is left for the next decision. Any other action
// handles the failure, or makes it irrelevant.
func (a *action) postponesFailure() bool {
	return a.verb == doRelease || a.verb == doAnnounce || a.verb == doReplace
}

// next decides what a group's worker does. It is pure, and the earlier rule wins.
func next(order *futago.GroupOrder, seen *observed, now time.Time) action {
	s := seen.state
	switch {
	case seen.held:
		return action{verb: doHold, state: state{mode: onHold, lapsed: s.lapsed}}
	case s.mode == onHold:
		return action{verb: doRelease, state: s.atRest()}
	case !order.Run || !seen.leased:
		return withoutLease(order, seen)
	case s.mode == expired && s.lapsed == order.Grant:
		return action{verb: doAnnounce}
	case s.mode == expired:
		s = state{mode: following}
	}
	switch {
	case seen.alive && seen.grant != order.Grant:
		return action{verb: doStop}
	case staysBroken(order, seen):
		return whileBroken(order, seen, now)
	case seen.alive && seen.suspended:
		return action{verb: doAwaitMirror, state: s}
	case seen.stale:
		return action{verb: doReplace, state: s}
	case seen.operated:
		return action{verb: doAwaitOperator, state: s}
	case seen.failing != nil && watches(&order.Group, seen.failing.Name):
		m := seen.failing
		return action{verb: seen.recovery(m.Name, m.Restarts, now), state: s, monitor: m, counter: m.Name}
	}
	a := action{state: s}
	a.resource, a.excused, a.wake = firstEnded(order, seen.ended, now)
	switch {
	case a.resource != "":
		limits := groupdef.OfEnded(&order.Group, a.resource)
		a.counter = cmp.Or(limits.Monitor, "+"+a.resource) // no monitor's name has a plus sign
		a.verb = seen.recovery(a.counter, limits.Restarts, now)
	case !seen.alive && seen.startDelay > 0:
		a.verb, a.wake = doWait, now.Add(seen.startDelay)
	case !seen.missing:
		a.verb, a.state = doWatch, state{}
	case !seen.ordered: // by now the other host may have the group
		a.verb, a.state = doWait, state{}
	default:
		a.verb, a.state = doStart, state{}
	}
	return a
}

// atRest is the state after a stop or a hold. Both end a failure, but an expiry has yet to be announced.
func (s state) atRest() state {
	if s.lapsed == 0 {
		return state{}
	}
	return state{mode: expired, lapsed: s.lapsed}
}

// withoutLease decides for a group that must not run here.
func withoutLease(order *futago.GroupOrder, seen *observed) action {
	switch {
	case !seen.alive:
		return action{verb: doStandBy, state: seen.state.atRest()}
	case order.Run:
		return action{verb: doStop, state: state{mode: expired, lapsed: order.Grant}}
	}
	return action{verb: doStop, state: seen.state.atRest()}
}

// staysBroken reports whether the worker has given up on this very order. A new grant, a new
// definition and a pause of the failed monitor each call for another attempt.
func staysBroken(order *futago.GroupOrder, seen *observed) bool {
	sameOrder := seen.grant == order.Grant && seen.state.revision == order.Group.Revision
	paused := seen.reported.Monitor != "" && !watches(&order.Group, seen.reported.Monitor)
	return seen.state.mode == broken && sameOrder && !paused
}

// whileBroken retries a broken group with backoff. The first pause lets the leader move it instead.
func whileBroken(order *futago.GroupOrder, seen *observed, now time.Time) action {
	s := seen.state
	recovered := !seen.down && seen.reported.Monitor == ""
	switch {
	case now.Before(s.retryAt):
		return action{verb: doAwaitRetry, state: s, wake: s.retryAt}
	case recovered:
		return action{verb: doRetry}
	case !seen.down || !retriable(&order.Group, &seen.reported):
		return action{verb: doAwaitRetry, state: s}
	case seen.fit:
		return action{verb: doRetry}
	}
	s.retryAt = now.Add(groupdef.Pause(seen.reported.Retries + 1))
	return action{verb: doSkipRetry, state: s}
}

// retriable reports whether a failure has no final action that takes the place of retries.
func retriable(def *futago.Group, failure *futago.GroupOnHost) bool {
	return groupdef.OfFailure(def, failure).Final == futago.FinalNone
}

// recovery returns doRestart while a counter is below its limit, and then doGiveUp.
func (seen *observed) recovery(counter string, limit int, now time.Time) verb {
	used := seen.restarts[counter]
	if calmSince(seen.lastRestart, now) {
		used = 0
	}
	if used < limit {
		return doRestart
	}
	return doGiveUp
}

// calmSince reports whether a restart is so long ago that restarts are counted from zero again.
func calmSince(restart, now time.Time) bool { return now.Sub(restart) > futago.GroupCalm }

// monitorsFirst is the head start of monitors that are notified of an exit, because they know its cause.
const monitorsFirst = 300 * time.Millisecond

// firstEnded returns the first resource whose failure is the worker's to handle now, or "". Of those
// before it, it returns the ones that never will be, and when the monitors' head start on the others ends.
func firstEnded(order *futago.GroupOrder, ended []endedResource, now time.Time) (name string, excused []string, wake time.Time) {
	notified := slices.ContainsFunc(order.Group.Monitors, func(m futago.GroupMonitor) bool { return m.Process != nil || m.GuestProbe != nil })
	for _, r := range ended {
		due := r.since.Add(monitorsFirst)
		switch {
		case r.monitored || slices.Contains(order.Unwatched, r.name):
			excused = append(excused, r.name)
		case notified && now.Before(due):
			wake = earliest(wake, due)
		default:
			return r.name, excused, wake
		}
	}
	return "", excused, wake
}

// earliest returns the earlier of two times, of which a zero one means never.
func earliest(x, y time.Time) time.Time {
	if x.IsZero() || !y.IsZero() && y.Before(x) {
		return y
	}
	return x
}

// watches reports whether an ordered definition has a monitor, which it does not while that is paused.
func watches(def *futago.Group, monitor string) bool {
	return slices.ContainsFunc(def.Monitors, func(m futago.GroupMonitor) bool { return m.Name == monitor })
}
