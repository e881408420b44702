package monitors

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// A check with an interval above shortInterval is repeated when a fresh result is needed.
	shortInterval = 15 * time.Second
	maxRechecks   = 200 // for each sweep
)

// demand is the need for the result of a check that starts after a time.
type demand struct {
	since time.Time
	// next is when the check may be repeated out of turn.
	next time.Time
	// alerts are withheld until the result.
	alerts []alert.Subject
}

// inheritDemand is called when an instance replaces another. The leader checks a changed one
// at once, but an agent does not know of changes such as a threshold's.
func (in *instance) inheritDemand(old *instance) {
	if in.assignment != nil && (old.demand != nil || old.assignment == nil || old.definition != in.definition || old.assignment.Revision != in.assignment.Revision) {
		in.demand = &demand{since: time.Now(), next: time.Now().Add(sweepInterval)}
	}
}

// demandResults notes the alerts that await a check, and repeats slow checks. The caller holds mu.
func (e *Engine) demandResults(c *config, stale map[*instance][]alert.Subject, waiting map[*instance]bool) {
	now, left := time.Now(), maxRechecks
	for _, in := range c.instances {
		e.pollForEvents(c, in)
		alerts := stale[in]
		// The parents' checks may miss a short outage, which must not be notified as if it lasted.
		aging := waiting[in] && in.demand == nil && now.Sub(in.awaited) > shortInterval
		if aging || alerts != nil && (in.demand == nil || in.demand.alerts == nil) {
			in.demand = &demand{since: now}
		}
		if d := in.demand; d != nil {
			d.alerts = alerts
			if left > 0 && !now.Before(d.next) && e.repeat(c, in) {
				d.next, left = now.Add(in.recheckLimit()+shortInterval), left-1
			}
		}
	}
}

// repeat starts a check out of turn, if that is possible and worthwhile.
func (e *Engine) repeat(c *config, in *instance) bool {
	switch {
	case in.policy.Interval() <= shortInterval || !c.operates(in.policy.Calendar, e.env.Now()):
		return false
	case in.assignment == nil:
		return in.schedule.Advance()
	case in.policy.Log != nil || in.policy.EventLog != nil: // only the scheduled check has the position
		return false
	}
	agent := in.node
	if in.via != "" {
		agent = e.relay.current()[in.via].node
	}
	if !e.o.Agents.Presence(agent).Capable {
		return false
	}
	go e.recheck(c, in)
	return true
}

func (in *instance) recheckLimit() time.Duration { return 2*in.policy.TimeLimit() + agentDelay }

// recheck has an agent or relay perform a check now.
func (e *Engine) recheck(c *config, in *instance) {
	ctx, cancel := context.WithTimeout(e.term, in.recheckLimit())
	defer cancel()
	agent, err := in.node, error(nil)
	if in.via != "" {
		if agent, err = e.awaitRelay(ctx, c, in.via); err != nil {
			return
		}
	}
	at := e.wall(time.Now())
	entry, err := e.await(ctx, agent, *in.assignment)
	if current := e.config.Load().find(in.target); err == nil && current != nil && current.assignment != nil && current.assignment.Revision == in.assignment.Revision {
		e.observeRecheck(current, at, current.variableSecrets.Result(current.definition.masker().Result(entry.Result)))
	}
}

// observeRecheck evaluates an agent's answer. That bypasses the agent's outbox and has the leader's time, so it is
// in no order with the scheduled results. Prometheus refuses a series out of order, so the history gets it only if it must.
func (e *Engine) observeRecheck(in *instance, at time.Time, r monitoring.Result) {
	r = e.selected(in, e.ofAgent(in, r))
	r = e.verifyIdentity(in, at, r, true)
	if e.historyNeeds(in, at, r) {
		e.recordAndJudge(in, at, r, true)
		return
	}
	r = slices.Clone(r)
	for i := range r {
		r[i].Samples = nil
	}
	e.judge(in, at, r, true)
}

// historyNeeds reports whether the history cannot wait for the next scheduled result.
func (e *Engine) historyNeeds(in *instance, at time.Time, r monitoring.Result) bool {
	missedScrape := in.storesSeries() && e.queries.MayHaveMissed(in.policy)
	up, known := in.policy.Up(r)
	e.mu.Lock()
	defer e.mu.Unlock()
	if in.storesSeries() {
		// Rules wait for first and missed scrapes. Only storing a scrape shows whether its samples still exceed a limit.
		first := !in.inherited && len(in.sources) == 0
		if first || missedScrape || len(in.state.Open()) > 0 {
			return true
		}
	}
	wasUp, _ := in.state.LastUp()
	doubted := !in.doubted.IsZero() // the history has a failure that the state has not
	changesAvailability := known && (doubted || (up == 1) != wasUp)
	return changesAvailability && at.After(in.at)
}

// satisfy releases the alerts that awaited a result, after its changes were queued. The caller holds mu.
func (e *Engine) satisfy(in *instance, at time.Time, r monitoring.Result) {
	d := in.demand
	if d == nil {
		return
	}
	pending := len(r) > 0 && !slices.ContainsFunc(r, func(i monitoring.Item) bool { return i.Outcome != monitoring.Pending })
	// Neither an agent's slow clock nor a check that stays pending withholds an alert for ever.
	if (pending || at.Before(e.wall(d.since))) && time.Since(d.since) < in.patience() {
		return
	}
	for _, subject := range d.alerts {
		e.signals = append(e.signals, alert.Signal{Subject: subject, Kind: alert.Confirm, Explainers: in.explainersOf(subject.Key, subject.Concern)})
		e.notify()
	}
	in.demand = nil
}
