package host

import (
	"reflect"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestNext(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	soon, earlier := now.Add(time.Second), now.Add(-time.Second)
	check := &futago.GroupMonitor{Name: "check", Restarts: 2}
	lapsed := state{mode: expired, lapsed: 7}
	waiting := state{mode: broken, revision: 3, retryAt: soon}
	overdue := state{mode: broken, revision: 3, retryAt: earlier}

	// Each case changes a group that runs, healthy, under grant 7 and revision 3.
	type change func(*futago.GroupOrder, *observed)
	in := func(s state) change { return func(_ *futago.GroupOrder, o *observed) { o.state = s } }
	var (
		toStop     change = func(o *futago.GroupOrder, _ *observed) { o.Run = false }
		newGrant   change = func(o *futago.GroupOrder, _ *observed) { o.Grant++ }
		redefined  change = func(o *futago.GroupOrder, _ *observed) { o.Group.Revision++ }
		paused     change = func(o *futago.GroupOrder, _ *observed) { o.Group.Monitors = nil }
		unwatched  change = func(o *futago.GroupOrder, _ *observed) { o.Unwatched = []string{"web"} }
		finalStop  change = func(o *futago.GroupOrder, _ *observed) { o.Group.Resources[0].Final = futago.FinalStop }
		notified   change = func(o *futago.GroupOrder, _ *observed) { o.Group.Monitors[0].GuestProbe = &futago.MonitorGuestProbe{} }
		held       change = func(_ *futago.GroupOrder, o *observed) { o.held = true }
		noLease    change = func(_ *futago.GroupOrder, o *observed) { o.leased = false }
		unheard    change = func(_ *futago.GroupOrder, o *observed) { o.ordered = false }
		promised   change = func(_ *futago.GroupOrder, o *observed) { o.startDelay = time.Second }
		stopped    change = func(_ *futago.GroupOrder, o *observed) { o.alive, o.missing, o.down = false, true, true }
		partly     change = func(_ *futago.GroupOrder, o *observed) { o.missing, o.down = true, true }
		stale      change = func(_ *futago.GroupOrder, o *observed) { o.stale = true }
		suspended  change = func(_ *futago.GroupOrder, o *observed) { o.suspended = true }
		operated   change = func(_ *futago.GroupOrder, o *observed) { o.operated = true }
		failing    change = func(_ *futago.GroupOrder, o *observed) { o.failing = check }
		unfit      change = func(_ *futago.GroupOrder, o *observed) { o.fit = false }
		usedUp     change = func(_ *futago.GroupOrder, o *observed) { o.restarts = map[string]int{"check": 2} }
		calm       change = func(_ *futago.GroupOrder, o *observed) { o.lastRestart = earlier.Add(-futago.GroupCalm) }
		ended      change = func(_ *futago.GroupOrder, o *observed) { o.ended = []endedResource{{name: "web", since: now}} }
		monitored  change = func(_ *futago.GroupOrder, o *observed) { o.ended[0].monitored = true }
		longAgo    change = func(_ *futago.GroupOrder, o *observed) { o.ended[0].since = earlier }
		byMonitor  change = func(_ *futago.GroupOrder, o *observed) { o.reported.Monitor = "check" }
		byResource change = func(_ *futago.GroupOrder, o *observed) { o.reported.Resource = "web" }
	)
	restartsWeb := action{verb: doRestart, resource: "web", counter: "check"}
	for _, c := range []struct {
		name    string
		changes []change
		want    action
	}{
		{"healthy", nil, action{verb: doWatch}},
		{"granted", []change{stopped}, action{verb: doStart}},
		{"partly started", []change{partly}, action{verb: doStart}},
		{"a promise delays the start", []change{stopped, promised}, action{verb: doWait, wake: soon}},
		{"a promise does not delay a restart", []change{partly, promised}, action{verb: doStart}},
		{"the journal's order starts nothing", []change{partly, unheard}, action{verb: doWait}},
		{"the journal's order keeps what runs", []change{unheard}, action{verb: doWatch}},
		{"no start without a lease", []change{stopped, noLease}, action{verb: doStandBy}},
		{"no start without an order", []change{stopped, toStop}, action{verb: doStandBy}},

		{"ordered to stop", []change{toStop, suspended, failing}, action{verb: doStop}},
		{"a new grant restarts", []change{newGrant, in(waiting)}, action{verb: doStop}},
		{"the lease expires", []change{noLease, in(waiting)}, action{verb: doStop, state: lapsed}},
		{"the expiry outlasts the stop", []change{in(lapsed), noLease, stopped}, action{verb: doStandBy, state: lapsed}},
		{"the lease returns", []change{in(lapsed), stopped}, action{verb: doAnnounce}},
		{"a new grant ends the expiry", []change{in(lapsed), stopped, newGrant}, action{verb: doStart}},

		{"held", []change{held, noLease, toStop, failing, in(waiting)}, action{verb: doHold, state: state{mode: onHold}}},
		{"released", []change{in(state{mode: onHold}), failing}, action{verb: doRelease}},
		{"held after an expiry", []change{held, in(lapsed)}, action{verb: doHold, state: state{mode: onHold, lapsed: 7}}},
		{"released after an expiry", []change{in(state{mode: onHold, lapsed: 7})}, action{verb: doRelease, state: lapsed}},

		{"suspended I/O prevents restarts", []change{suspended, stale, operated, failing, ended}, action{verb: doAwaitMirror}},
		{"suspended I/O prevents no first start", []change{suspended, stopped}, action{verb: doStart}},
		{"a stale resource comes before failures", []change{stale, operated, failing, ended}, action{verb: doReplace}},
		{"an operator's restart is no failure", []change{operated, failing, ended}, action{verb: doAwaitOperator}},

		{"a monitor fails", []change{failing, ended}, action{verb: doRestart, monitor: check, counter: "check"}},
		{"a monitor has no restart left", []change{failing, usedUp}, action{verb: doGiveUp, monitor: check, counter: "check"}},
		{"old restarts do not count", []change{failing, usedUp, calm}, action{verb: doRestart, monitor: check, counter: "check"}},
		{"a paused monitor fails", []change{failing, paused}, action{verb: doWatch}},

		{"a resource ends", []change{ended}, restartsWeb},
		{"a resource ends without a monitor", []change{ended, paused}, action{verb: doRestart, resource: "web", counter: "+web"}},
		{"a resource has no restart left", []change{ended, usedUp}, action{verb: doGiveUp, resource: "web", counter: "check"}},
		{"an unwatched resource ends", []change{ended, unwatched}, action{verb: doWatch, excused: []string{"web"}}},
		{"its own monitor handles it", []change{ended, monitored}, action{verb: doWatch, excused: []string{"web"}}},
		{"monitors have a head start", []change{ended, notified}, action{verb: doWatch, wake: now.Add(monitorsFirst)}},
		{"the head start ends", []change{ended, notified, longAgo}, restartsWeb},

		{"broken", []change{in(waiting), suspended, stale, failing}, action{verb: doAwaitRetry, state: waiting, wake: soon}},
		{"broken, and ordered to stop", []change{in(waiting), toStop}, action{verb: doStop}},
		{"broken, with a new grant", []change{in(waiting), stopped, newGrant}, action{verb: doStart}},
		{"broken, with a new definition", []change{in(waiting), stopped, redefined}, action{verb: doStart}},
		{"broken by a monitor that is paused", []change{in(waiting), byMonitor, paused}, action{verb: doWatch}},
		{"a retry is due", []change{in(overdue), stopped, byResource}, action{verb: doRetry}},
		{"the resource has recovered", []change{in(overdue), byResource, unfit, finalStop}, action{verb: doRetry}},
		{"nothing to retry", []change{in(overdue), byMonitor}, action{verb: doAwaitRetry, state: overdue}},
		{"a final action replaces retries", []change{in(overdue), stopped, byResource, finalStop}, action{verb: doAwaitRetry, state: overdue}},
		{
			"an unfit host backs off",
			[]change{in(overdue), stopped, byResource, unfit},
			action{verb: doSkipRetry, state: state{mode: broken, revision: 3, retryAt: now.Add(2 * time.Second)}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			order := run(7, futago.Group{Revision: 3, Resources: []futago.GroupResource{{Name: "web"}}, Monitors: []futago.GroupMonitor{*check}})
			seen := observed{leased: true, ordered: true, alive: true, grant: 7, fit: true, lastRestart: earlier}
			for _, change := range c.changes {
				change(&order, &seen)
			}
			got := next(&order, &seen, now)
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("got  %+v\nwant %+v", got, c.want)
			}
		})
	}
}

// Whatever else is observed, a group that may not run here is stopped, and nothing else is done to it.
func TestNext_StartsOnlyUnderALease(t *testing.T) {
	now := time.Now()
	for _, s := range []state{{}, {mode: broken}, {mode: expired, lapsed: 1}} {
		for bits := range 1 << 12 {
			bit := func(n int) bool { return bits>>n&1 == 1 }
			order := futago.GroupOrder{Grant: 1, Run: bit(0)}
			seen := observed{
				state: s, leased: bit(1), ordered: bit(2), alive: bit(3), missing: bit(4), stale: bit(5),
				down: bit(6), suspended: bit(7), operated: bit(8), fit: bit(9), grant: 1,
			}
			if bit(10) {
				seen.grant = 0
			}
			if bit(11) {
				seen.startDelay = time.Second
			}
			got := next(&order, &seen, now).verb
			permitted := order.Run && seen.leased
			promised := !seen.alive && seen.startDelay > 0
			otherGrant := seen.alive && seen.grant != order.Grant
			switch {
			case !permitted && seen.alive && got != doStop, !permitted && !seen.alive && got != doStandBy:
				t.Fatalf("%s without a lease: %+v", got, seen)
			case got == doStart && (promised || otherGrant || !seen.ordered):
				t.Fatalf("a forbidden start: %+v", seen)
			}
		}
	}
}
