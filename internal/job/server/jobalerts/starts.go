package jobalerts

import (
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
)

// sameOutage is the time within which missed starts of several business days are one piece of news.
const sameOutage = 30 * time.Second

func startSubject(x *work.Record) alert.Subject { return ledger.StartSubject(x) }

// followStart keeps a missed start in a job-not-started alert exactly while its work is unfinished.
func (r *round) followStart(x *work.Record) {
	before := x.Alerts.NotStarted
	if x.Start == "" || !x.Unfinished() {
		x.Alerts.NotStarted = ""
		if before != "" {
			r.leave(x, startSubject(x), (*group).startSignal)
		}
		return
	}
	if before == "" && fact.Is(x.Obstacle, workfact.WasPaused) { // an operator has asked for that
		return
	}
	if before == "" && x.SpansLoss() { // job-unknown covers it, and job-failed a failure that an agent remembers
		return
	}
	news := before == "" && r.joinStart(x)
	x.Alerts.NotStarted = (&group{speaker: x}).startSignal().Message
	if x.Alerts.NotStarted == before {
		return
	}
	signal := r.groupOf(startSubject(x), x).startSignal()
	signal.Kind = occurrence(news)
	signal.Renews = news
	if before != "" {
		signal.Kind = alert.Refresh
	}
	r.alerts.Send(signal)
}

// joinStart gives a missed start the alert of its trigger's others, and reports whether its business day is news.
func (r *round) joinStart(x *work.Record) (news bool) {
	news = true
	x.Alerts.StartOwner = ""
	for _, o := range r.active {
		alike := o.Cause.By == x.Cause.By && o.Unit == x.Unit && o.Start == x.Start
		if alike && o.Alerts.NotStarted != "" {
			x.Alerts.StartOwner = max(x.Alerts.StartOwner, startSubject(o).Work)
			news = news && o.Day != x.Day && x.Since.Sub(o.Since).Abs() > sameOutage
		}
	}
	return news
}

// startSignal says which start was missed and why, what is left and how to go on. If it is too long, the cause is cut.
func (g *group) startSignal() alert.Signal {
	x := g.speaker
	due := x.Due.Format("2006-01-02 15:04 MST")
	missed, rest := workfact.Missed.New(x.Unit, due, x.Obstacle), x.Rest(g.count, g.since, g.lacksFile, "")
	switch {
	case x.LostFiles():
		missed, rest = workfact.Failed.New(x.Unit), workfact.LostFiles.New(x.Cause.By, x.ID)
	case x.Start == work.Unknown, x.Doubted():
		missed = workfact.Restored.New(x.Unit, due)
	}
	room := alert.MaxText - len("; "+fact.Text(rest))
	return signalOf(x, startSubject(x), alert.Critical, fact.All(fit(missed, max(room, 0)), rest), "")
}
