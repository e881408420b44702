package jobalerts

import (
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/work"
)

// startSubject returns the subject of a missed start's alert. Its key is the trigger.
func startSubject(x *work.Record) alert.Subject {
	return alert.Subject{Source: alert.FromSystem, Name: jobNotStarted, Key: x.Cause.By, Work: x.ID}
}

// followStart keeps the job-not-started alert of a missed start open exactly while its work is unfinished.
func (r *round) followStart(x *work.Record) {
	before := x.Alerts.NotStarted
	if x.Start == "" || !x.Unfinished() {
		x.Alerts.NotStarted = ""
		if before != "" {
			r.alerts.Send(endSignal(x, startSubject(x), x.Waivers()))
		}
		return
	}
	signal := startSignal(x)
	if before != "" {
		signal.Kind = alert.Refresh
	}
	if signal.Message != before {
		x.Alerts.NotStarted = signal.Message
		r.alerts.Send(signal)
	}
}

// startSignal says which start was missed and why, what is left and how to go on. If it is too long, the cause is cut.
func startSignal(x *work.Record) alert.Signal {
	due := x.Due.Format("2006-01-02 15:04 MST")
	missed := owed.Missed.New(x.Unit, due, x.Obstacle)
	if x.Start == work.Unknown {
		missed = owed.Restored.New(x.Unit, due)
	}
	rest := x.Rest()
	room := alert.MaxText - len("; "+fact.Text(rest))
	return signalOf(x, startSubject(x), alert.Critical, fact.All(fit(missed, max(room, 0)), rest), "")
}
