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
)

const (
	redundancy = "redundancy"
	// redundancyGrace lets a manager restart without an alert.
	redundancyGrace = 15 * time.Second
)

// redundancy reports a cluster that has not been fully redundant for a while.
func (w *watch) redundancy(st futago.ClusterStatus, now time.Time) {
	// The recovery may not have been sent yet, so a new fault reopens the alert at once.
	relapse := now.Sub(w.recovered) < 2*redundancyGrace
	lost := st.Redundancy == futago.RedundancyNoSpare && w.PeerLost != nil && w.PeerLost()
	urgent := relapse || lost
	switch {
	case st.Redundancy == futago.RedundancyFull:
		w.degraded = time.Time{}
		if len(w.alerts.Open(redundancy)) > 0 {
			w.recovered = now
		}
		w.alerts.Reconcile(redundancy, alertfact.RedundancyFull.New())
	case clusterfact.First(&st, clusterfact.SingleHost) != nil && clusterfact.First(&st, clusterfact.CheckFails) == nil:
		w.degraded = time.Time{}
		w.alerts.Reconcile(redundancy, clusterfact.SingleHost.New())
	case len(st.Maintenance) > 0 || (w.degraded.IsZero() && !urgent):
		w.degraded = now
	case urgent || now.Sub(w.degraded) >= redundancyGrace:
		p := alert.Critical
		if st.Redundancy == futago.RedundancySurvivesOne {
			p = alert.Warning
		}
		// The findings give advice, which must not outlast its cause.
		w.alerts.Update(alert.System(redundancy, "", p, alertfact.Redundancy.New(st.Redundancy, clusterfact.Of(&st))))
	}
}

// failovers reports unplanned moves of the leadership.
func (w *watch) failovers(ctx context.Context) error {
	switches, err := w.replica.Store.Switches(ctx, 0, 5)
	for _, s := range slices.Backward(switches) {
		if s.Term > w.cursor.Term && s.Cause != futago.CausePlanned && s.Cause != futago.CauseStarted {
			w.occurred("failover", failoverKey(s), alert.Again, failover(s))
		}
		w.cursor.Term = max(w.cursor.Term, s.Term)
	}
	return err
}

// failoverKey keeps drills apart from real failovers, so that neither is taken for a repeat of the other.
func failoverKey(s futago.Switch) string {
	if s.Drill {
		return "drill"
	}
	return ""
}

// failover gives the cause and the time until the new leader could commit. The floating address may not have moved yet.
func failover(s futago.Switch) *futago.Fact {
	brief := futago.Switch{From: s.From, To: s.To, Cause: s.Cause, Detail: s.Detail}
	var drill *futago.Fact
	if s.Drill {
		brief.Detail, drill = "", alertfact.Drill.New()
	}
	// A manager that started during the outage has measured only its election.
	partial := s.Cause == futago.CauseSilent && s.Detect == 0
	ready := ""
	if total := s.Writes().D().Round(time.Millisecond); total > 0 && !partial {
		ready = total.String()
	}
	return alertfact.Failover.New(s.From, s.To, drill, fact.Sentence(brief.String()), ready)
}
