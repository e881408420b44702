package jobalerts

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/text/shorten"
)

const jobFailed = ledger.JobFailed

var jobPriority = map[futago.JobStatus]alert.Priority{futago.JobWarning: alert.Warning, futago.JobAbnormal: alert.Critical}

// failure is a job's end that is notified.
type failure struct {
	job    futago.JobID
	status futago.JobStatus
	at     time.Time
	fact   *futago.Fact
}

// subject returns the subject of a record's alert.
func subject(x *work.Record, name, key string) alert.Subject {
	s := alert.Subject{Source: alert.FromSystem, Name: name, Key: key, Work: x.ID}
	if x.Alerts.Shared {
		s.Work = ""
	}
	return s
}

func failedSubject(x *work.Record) alert.Subject { return ledger.FailedSubject(x) }

// resetAlerts forgets what a record's ended alerts have left, before it gets another.
func resetAlerts(x *work.Record) {
	if x.Alerts.Priority == "" && len(x.Alerts.Results) == 0 {
		x.Alerts = work.Alerts{NotStarted: x.Alerts.NotStarted, StartOwner: x.Alerts.StartOwner}
	}
}

// sharing returns the other records that keep one of a record's job-result alerts open.
func (r *round) sharing(x *work.Record, s alert.Subject) []*work.Record {
	if s.Work != "" {
		return nil
	}
	return r.where(func(o *work.Record) bool { return o != x && holds(o, s) })
}

// failures raises a session's new failures. A session is notified once, and again if it gets
// worse or fails after a repair. Other failures only update the alert.
func (r *round) failures(ctx context.Context, s *session, x *work.Record, before, note *sessionNote) error {
	note.Failed = map[futago.JobID]time.Time{}
	for id, at := range before.Failed {
		if j := s.job(id); j != nil && j.repeated && !before.Over {
			note.Failed[id] = at // the net's next attempt is no news
		}
	}
	causes := slices.DeleteFunc(s.causes(s.whole), (*job).kept)
	// It was repaired before it could be read. A session also ends abnormal if it leaves jobs in doubt.
	if len(causes) == 0 && s.reported != nil && !before.Told && !x.Doubted() {
		note.Told = true
		if s.reported.job != s.whole.Job {
			note.Failed[s.reported.job] = s.reported.at
		}
		return r.raise(ctx, s, x, []failure{*s.reported}, true)
	}
	var list []failure
	standing, fresh, again := 0, 0, false
	for _, j := range causes {
		at, told := before.Failed[j.Job]
		if rank := jobPriority[j.Status].Rank(); told && (at.Equal(j.EndedAt) || j.repeated && !before.Over) {
			standing = max(standing, rank)
		} else {
			fresh, again = max(fresh, rank), again || told || before.Over
		}
		note.Failed[j.Job] = j.EndedAt
		list = append(list, failure{j.Job, j.Status, j.EndedAt, s.describe(j)})
	}
	if fresh == 0 {
		return nil
	}
	note.Told = true
	// What is new comes first, because a message names only a few.
	slices.SortStableFunc(list, func(a, b failure) int {
		if old := before.Failed[a.job].Equal(a.at); old != before.Failed[b.job].Equal(b.at) {
			return map[bool]int{true: 1, false: -1}[old]
		}
		return jobPriority[b.status].Rank() - jobPriority[a.status].Rank()
	})
	return r.raise(ctx, s, x, list, again || fresh > standing)
}

// raise notifies the failures of a session in the alert of its work.
func (r *round) raise(ctx context.Context, s *session, x *work.Record, list []failure, again bool) error {
	var facts []*futago.Fact
	worst, detail := x.Worst(), ""
	for i, f := range list {
		facts = append(facts, f.fact)
		if jobPriority[f.status].Rank() > jobPriority[worst].Rank() {
			worst = f.status
		}
		j := s.job(f.job)
		if j == nil || i >= maxNamed {
			continue
		}
		cause, output, err := r.evidence(ctx, s, j)
		if err != nil {
			return err
		}
		if cause != nil {
			facts[i] = jobfact.Because.New(facts[i], cause)
		}
		detail += output
	}
	problems, nodes, err := r.problemsOf(ctx, s, x, list)
	if err != nil {
		return err
	}
	resetAlerts(x)
	news := r.join(x, problems)
	x.Alerts.Nodes = union(nil, nodes)
	said := fit(fact.All(few(facts)...), alert.MaxText)
	x.Alerts.Failure, x.Alerts.FailureFact, x.Alerts.Session = fact.Text(said), said, s.id
	x.Alerts.Priority = string(jobPriority[worst])
	x.Alerts.Message = ownMessage(x)
	g := r.groupOf(failedSubject(x), x)
	signal := g.failedSignal()
	switch {
	case x.Alerts.Inner != "": // the nested work has said it
		r.correct(signal)
		return nil
	case g.count > 1 && !x.Alerts.Shared:
		again = news
	}
	signal.Kind, signal.Event, signal.Detail = occurrence(again), s.event, strings.TrimSpace(detail)
	signal.Renews = news
	r.size += len(detail)
	r.alerts.Send(signal)
	return nil
}

// failedSignal says what has failed, which work it is, what is left and how to go on. If it is
// too long, the failure is cut.
func (g *group) failedSignal() alert.Signal {
	x := g.speaker
	rest, failure := x.Rest(g.count, g.since, g.lacksFile, g.outer), cmp.Or(x.Remembered(), workfact.Failed.New(x.Unit))
	if x.Caution() == nil {
		rest = fact.All(g.caution, rest)
	}
	if x.Alerts.Failure != "" && x.Remembered() == nil {
		room := alert.MaxText - len("; "+fact.Text(rest)+alert.SessionPointer+x.Alerts.Session)
		failure = fit(cmp.Or(x.Alerts.FailureFact, fact.Sentence(x.Alerts.Failure)), max(room, 0))
	}
	signal := signalOf(x, failedSubject(x), g.priority, fact.All(failure, rest), cmp.Or(x.Alerts.Session, x.Latest))
	signal.Unit = signal.Key
	signal.Affects = g.affects
	return signal
}

// ownMessage returns what job-failed would say of one record alone. It shows whether that has changed.
func ownMessage(x *work.Record) string { return (&group{speaker: x}).failedSignal().Message }

func signalOf(x *work.Record, s alert.Subject, p alert.Priority, f *futago.Fact, session string) alert.Signal {
	return about(session, alert.Signal{Subject: s, Priority: p, Unit: string(x.Unit)}.Saying(f))
}

const (
	// minCut is the length below which an argument is a name, which stays whole.
	minCut  = 128
	cutStep = 16
)

// fit returns a fact whose English takes at most room bytes. It cuts the longest arguments, and
// if that is not enough the text itself, which then stays English.
func fit(f *futago.Fact, room int) *futago.Fact {
	for limit := fact.MaxArg; len(fact.Text(f)) > room; limit -= cutStep {
		if limit < minCut {
			return fact.Output(clip(fact.Text(f), room))
		}
		f = fact.EditArgs(f, func(value string) string {
			if len(value) <= limit {
				return value
			}
			return clip(value, limit-len("…")) + "…"
		})
	}
	return f
}

func clip(text string, limit int) string {
	return shorten.To(text, limit)
}

// followFailure makes job-failed say what a record does: it is open exactly while the work is unfinished.
func (r *round) followFailure(x *work.Record) {
	before := alert.Priority(x.Alerts.Priority)
	failing := slices.ContainsFunc(x.Jobs, func(j work.JobRecord) bool { return j.Failed() })
	switch {
	case !x.Unfinished() && before != "":
		r.endFailure(x)
		return
	case !x.Unfinished(), before == "" && !failing: // a missed start has job-not-started
		return
	case before == "":
		resetAlerts(x)
		r.join(x, nil)
	}
	if !slices.ContainsFunc(x.Jobs, func(j work.JobRecord) bool { return j.Failed() && j.Session == x.Alerts.Session }) {
		x.Alerts.Failure, x.Alerts.FailureFact = "", nil // it was repaired
	}
	priority, message := cmp.Or(jobPriority[x.Worst()], before), ownMessage(x)
	if priority != before || message != x.Alerts.Message {
		x.Alerts.Priority = string(priority)
		x.Alerts.Message = message
		r.correct(r.groupOf(failedSubject(x), x).failedSignal())
	}
}

// correct updates an alert, which is notified only if its priority changes.
func (r *round) correct(signal alert.Signal) {
	if r.alerts.Get(signal.Subject).Priority == signal.Priority {
		signal.Kind = alert.Refresh
	}
	r.alerts.Send(signal)
}

// endFailure takes a record out of its job-failed alert.
func (r *round) endFailure(x *work.Record) {
	s := failedSubject(x)
	was := x.Alerts
	x.Alerts = work.Alerts{Session: was.Session, NotStarted: was.NotStarted, StartOwner: was.StartOwner, Results: was.Results, Shared: was.Shared, Unproven: was.Unproven}
	r.leave(x, s, (*group).failedSignal)
}

// endSignal closes an alert with its last work. That is a recovery only if none of its work was given up.
func endSignal(x *work.Record, s alert.Subject) alert.Signal {
	why := x.Waivers()
	switch {
	case x.Superseded() && x.Waiver.Recovery:
		return signalOf(x, s, alert.OK, why, x.Waiver.Session)
	case why != nil || x.Alerts.Unproven || x.Unfinished():
		return signalOf(x, s, alert.Removed, fact.All(cmp.Or(why, workfact.Unproven.New(x.Unit)), x.Subject()), x.Latest)
	}
	return signalOf(x, s, alert.OK, fact.All(workfact.Complete.New(x.Unit), x.Subject()), x.Last().Session)
}
