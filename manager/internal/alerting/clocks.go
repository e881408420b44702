package alerting

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	managerclock "github.com/futago/futago/manager/internal/clock"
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

func direction(offset time.Duration) string {
	amount := offset.Abs().Round(time.Second).String()
	if days := offset.Abs().Round(time.Hour) / (24 * time.Hour); days > 1 {
		amount = fmt.Sprintf("%d days", days)
	}
	if offset < 0 {
		return amount + " behind"
	}
	return amount + " ahead of"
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
		return w.open[s.Subject] == "" && now.Sub(since) < clockGrace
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
		s := system(clockSkew, key, alert.Warning, fmt.Sprintf("the clock of member %s is %s that of manager %s: synchronise both with NTP", ms.Member, direction(offset), w.Env.Member))
		switch {
		case ms.Member == w.Env.Member:
			continue
		case !ms.Reachable: // nothing new is known
			s.Priority, s.Message = w.open[s.Subject], ""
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
			problems = append(problems, system(clockJump, "", alert.Critical, doubt))
		}
	}
	problems = w.lasting(problems, now)
	for name, recovery := range map[string]string{clockSkew: "the clocks agree", clockJump: "the leader's clock is confirmed"} {
		w.reconcile(name, recovery, slices.DeleteFunc(slices.Clone(problems), func(s alert.Signal) bool { return s.Name != name })...)
	}
}

// agentClocks reports agents whose clocks are wrong. An alert stays open while its agent is away.
func (w *watch) agentClocks(ctx context.Context) error {
	if w.AgentClocks == nil {
		return nil
	}
	offsets, away := w.AgentClocks(), false
	var problems []alert.Signal
	for s, p := range w.open {
		if offset, connected := offsets[s.Key]; s.Name == agentClock && (!connected || offset != 0) {
			problems, away = append(problems, alert.Signal{Subject: s, Priority: p}), away || !connected
		}
	}
	if away {
		enrolled, err := w.replica.Store.Agents(ctx)
		if err != nil {
			return err
		}
		w.retire(agentClock, "the agent was removed", func(name string) bool {
			return slices.ContainsFunc(enrolled, func(a futago.Agent) bool { return a.Name == name })
		})
		problems = slices.DeleteFunc(problems, func(s alert.Signal) bool { return w.open[s.Subject] == "" })
	}
	for name, offset := range offsets {
		if offset == 0 {
			continue
		}
		s := system(agentClock, name, alert.Warning,
			fmt.Sprintf("the clock of agent %s is %s the leader's: synchronise it with NTP; the times of its results are corrected meanwhile", name, direction(offset)))
		if w.open[s.Subject] != "" {
			w.report(s)
		} else if len(problems) < maxAgentClocks {
			problems = append(problems, s)
		}
	}
	w.reconcile(agentClock, "the agent's clock agrees with the leader's", problems...)
	return nil
}
