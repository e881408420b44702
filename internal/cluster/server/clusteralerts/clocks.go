package clusteralerts

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	managerclock "github.com/futago/futago/internal/manager/clock"
)

const (
	clockSkew  = "clock-skew"
	clockJump  = "clock-unconfirmed"
	agentClock = "agent-clock"

	// MaxSkew is how far the managers' clocks may be apart, because deduplication compares
	// arrival times on both.
	MaxSkew = 2 * time.Second
	// clockGrace lets NTP set the clock, and the other manager start, after a boot.
	clockGrace = 15 * time.Second
	// maxAgentClocks bounds the alerts if a whole site loses its time server.
	maxAgentClocks = 100
)

// AgentClocks returns the offset of each connected agent's clock by name, or zero if it is
// tolerable.
type AgentClocks func() map[string]time.Duration

func direction(offset time.Duration) *futago.Fact {
	amount := fact.Output(offset.Abs().Round(time.Second).String())
	if days := int64(offset.Abs().Round(time.Hour) / (24 * time.Hour)); days > 1 {
		amount = alertfact.Days.New(days)
	}
	if offset < 0 {
		return alertfact.Behind.New(amount)
	}
	return alertfact.Ahead.New(amount)
}

// lasting drops the problems that are neither open nor older than clockGrace.
func (w *watch) lasting(problems []alert.Signal, now time.Time) []alert.Signal {
	before := w.wrongClocks
	w.wrongClocks = map[alert.Subject]time.Time{}
	return slices.DeleteFunc(problems, func(s alert.Signal) bool {
		since, found := before[s.Subject]
		if !found {
			since = now
		}
		w.wrongClocks[s.Subject] = since
		return !w.alerts.IsOpen(s.Subject) && now.Sub(since) < clockGrace
	})
}

// clocks reports managers whose clocks disagree, and a leader whose clock is not confirmed.
func (w *watch) clocks(st futago.ClusterStatus, now time.Time) {
	if len(st.Members) == 0 { // the status could not be read
		return
	}
	var problems []alert.Signal
	// Either manager may lead, so the pair has one subject.
	for _, ms := range st.Members {
		key, offset := "", ms.ClockOffset.D()
		if ms.Member == futago.MemberW {
			key = string(ms.Member)
		}
		s := alert.System(clockSkew, key, alert.Warning, alertfact.ClockSkew.New(ms.Member, direction(offset), w.Env.Member))
		switch {
		case ms.Member == w.Env.Member:
			continue
		case !ms.Reachable: // nothing new is known
			s = w.unchanged(s.Subject)
		case offset.Abs() > managerclock.Tolerance:
			s.Priority = alert.Critical
		case offset.Abs() <= MaxSkew:
			s.Priority = ""
		}
		if s.Priority != "" {
			problems = append(problems, s)
		}
	}
	if w.Env.Clock != nil {
		if doubt := w.Env.Clock.Doubt(w.Env.Member); doubt != "" {
			problems = append(problems, alert.System(clockJump, "", alert.Critical, clusterfact.ClockUnconfirmed.New(w.Env.Member, fact.Sentence(doubt))))
		}
	}
	problems = w.lasting(problems, now)
	for name, recovery := range map[string]*futago.Fact{clockSkew: alertfact.ClocksAgree.New(), clockJump: alertfact.ClockConfirmed.New()} {
		w.alerts.Reconcile(name, recovery, slices.DeleteFunc(slices.Clone(problems), func(s alert.Signal) bool { return s.Name != name })...)
	}
}

// agentClocks reports agents whose clocks are wrong. An alert stays open while its agent is away.
func (w *watch) agentClocks(ctx context.Context) error {
	if w.AgentClocks == nil {
		return nil
	}
	offsets, away := w.AgentClocks(), false
	var problems []alert.Signal
	for _, s := range w.alerts.Open(agentClock) {
		if offset, connected := offsets[s.Key]; !connected || offset != 0 {
			problems, away = append(problems, w.unchanged(s)), away || !connected
		}
	}
	if away {
		enrolled, err := w.replica.Store.Agents(ctx)
		if err != nil {
			return err
		}
		w.alerts.RetireGone(agentClock, alertfact.AgentRemoved.New(), func(name string) bool {
			return slices.ContainsFunc(enrolled, func(a futago.Agent) bool { return a.Name == name })
		})
		problems = slices.DeleteFunc(problems, func(s alert.Signal) bool { return !w.alerts.IsOpen(s.Subject) })
	}
	for name, offset := range offsets {
		if offset == 0 {
			continue
		}
		s := alert.System(agentClock, name, alert.Warning, alertfact.AgentClock.New(name, direction(offset)))
		if w.alerts.IsOpen(s.Subject) {
			w.alerts.Set(s)
		} else if len(problems) < maxAgentClocks {
			problems = append(problems, s)
		}
	}
	w.alerts.Reconcile(agentClock, alertfact.AgentClockAgrees.New(), problems...)
	return nil
}
