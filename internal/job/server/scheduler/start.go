package scheduler

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// Request is an operator's request on one replica.
type Request struct {
	Replica *task.Replica
	// ID is that of its first proposal. A repeated request names the same sessions.
	ID   command.ID
	User string
	// Survives reports whether a process of a session is known to run, although the log has given it up. It may be nil.
	Survives func(session string) bool
}

// StartByHand prepares a session for the present, or one for each requested day. Each waits for
// the one before. The caller proposes them in order, with the IDs in their headers.
func (s *Scheduler) StartByHand(ctx context.Context, r Request, req batch.BusinessDays) (out batch.StartedDays, proposals []*command.StartSession, _ error) {
	if req.Again && req.Missing {
		return out, nil, futago.Errorf(futago.CodeInvalid, "again and missing exclude each other")
	}
	starts, err := ManualStarts(ctx, r.Replica, req, s.env.Now())
	if err != nil {
		return out, nil, err
	}
	previous, known := "", newKnownWork(ctx, ledger.Ledger{Replica: r.Replica}, &req)
	for _, start := range starts {
		day := batch.StartedDay{Day: start.Day, Note: start.Note}
		js, err := s.prepareDay(ctx, r, &start, known, &day)
		if err != nil {
			return batch.StartedDays{}, nil, err
		}
		if day.Repeats && !req.Again && !req.DryRun {
			return batch.StartedDays{}, nil, workfact.DayIsDone.Error(futago.CodeInvalid, day.Day)
		}
		if js != nil && !req.DryRun {
			js.After, previous = previous, js.ID
			day.Session, out.ID = js.ID, cmp.Or(out.ID, js.ID)
			proposals = append(proposals, &command.StartSession{ID: r.ID, Session: *js})
			next := sha256.Sum256(r.ID[:])
			r.ID = command.ID(next[:])
		}
		if js != nil && req.DryRun && len(starts) == 1 {
			day.Steps, _ = Plan(ctx, r.Replica, *js) // a session that has no plan can still start
		}
		out.Days = append(out.Days, day)
	}
	return out, proposals, nil
}

// prepareDay returns the session of a start, or nil if it is left out, and completes its notes.
func (s *Scheduler) prepareDay(ctx context.Context, r Request, start *Manual, known *knownWork, day *batch.StartedDay) (*futago.JobSession, error) {
	if start.LeftOut {
		return nil, nil //nolint:nilnil // as documented
	}
	start.Cause.By = r.User
	js, err := s.prepare(ctx, r.Replica, r.ID, start.JobStart, start.Cause, "")
	if err != nil {
		return nil, err
	}
	skipped, err := SkipJobs(&js, known.req.Skip, r.User)
	if err != nil {
		return nil, err
	}
	day.Note += skipped + start.Mark(&js)
	if len(js.Closed) > 0 {
		day.Note += fmt.Sprintf("; closed calendars: %v", js.Closed)
	}
	runs := true
	if known.req.Day == "" {
		err = noteSameInputs(ctx, known.Ledger, &js, day)
	} else {
		runs, err = attach(ctx, known, &js, start, day)
	}
	if runs && err == nil && known.req.Day != "" {
		err = attachFileOfDay(ctx, r, &js)
	}
	if !runs || err != nil {
		return nil, err
	}
	return &js, nil
}

// attachFileOfDay checks and attaches the file of a session with --day that is an attempt at stored work.
func attachFileOfDay(ctx context.Context, r Request, js *futago.JobSession) error {
	l := ledger.Ledger{Replica: r.Replica}
	of, err := l.Stored(ctx, js.Work.ID)
	if of == nil || err != nil {
		return err
	}
	file, err := readFile(ctx, l, of, false)
	js.Work.File = file.check
	return cmp.Or(err, file.refuseOther(), openCalendars(ctx, l, js, file.work))
}

// sameInputs returns the unit's unfinished work that has a session's inputs, the oldest first.
func sameInputs(ctx context.Context, l ledger.Ledger, js *futago.JobSession) ([]*ledger.Entry, error) {
	list, err := l.Unfinished(ctx, js.Unit.ID)
	inputs := work.Inputs(js)
	return slices.DeleteFunc(list, func(e *ledger.Entry) bool { return !maps.Equal(e.Inputs, inputs) || len(e.Runnable()) == 0 }), err
}

// noteSameInputs names the unfinished work that a plain start could continue instead. What the
// start completes counts for that work. Of exact work, which is that day's or a file's, it can stand for only one piece.
func noteSameInputs(ctx context.Context, l ledger.Ledger, js *futago.JobSession, day *batch.StartedDay) error {
	list, err := sameInputs(ctx, l, js)
	var exact []string
	for _, e := range list {
		file, err := l.FileState(ctx, e.Record)
		if err != nil {
			return err
		}
		if file == ledger.FileReplaced { // the start works on the later file
			continue
		}
		if e.Exact && (e.Day == js.Day || e.OfFile() || work.Dated(e.Inputs)) && e.Start == "" {
			exact = append(exact, e.ID)
		}
		if len(e.Open) == 0 {
			day.Unfinished = e.ID
		}
	}
	if len(exact) == 1 {
		js.Work.Helps = exact[0]
	}
	return err
}

// attach makes a session with --day an attempt at its work. It reports false if the day is left out.
func attach(ctx context.Context, known *knownWork, js *futago.JobSession, start *Manual, day *batch.StartedDay) (runs bool, _ error) {
	l, req := known.Ledger, known.req
	e, rival, err := known.workOfDay(ctx, js, start)
	if rival != nil {
		return true, noteRival(rival, js, req, day)
	}
	if err != nil {
		return false, err
	}
	past, err := known.past(ctx, js, start)
	if err != nil {
		return false, err
	}
	if e == nil || (past.doneIn != "" && !e.Troubled && len(e.Open) == 0) {
		return past.note(req, day), nil
	}
	finished, err := finishedWhole(ctx, l, e, js.Job)
	if err != nil {
		return false, err
	}
	notes := []*futago.Fact{marks(e.Record, js)}
	err = refuseOpen(e, "")
	if err != nil {
		return false, err
	}
	next := *js
	plan, refusal := continueIn(e, &next, l.Replica)
	top := batch.Find(&js.Unit.Job, js.Job)
	unfinished := e.Troubled && slices.ContainsFunc(e.Runnable(), func(j work.JobRecord) bool { return !j.Net && batch.Find(top, j.Job) != nil })
	job, _ := e.Within(func(id futago.JobID) bool { return runsJob(js, id) }).Progress()
	switch {
	case req.Missing && e.Waiver != nil && !e.Superseded():
		day.Note = fact.Text(workfact.LeftWaived.New(e.ID))
		return false, nil
	case req.Missing && (finished || len(plan.Runs)+len(plan.Unknown) == 0):
		day.Note = fact.Text(workfact.LeftOut.New())
		return false, nil
	case e.Doubted() && !req.Again:
		return false, refuseDoubted(e)
	case req.Missing || (unfinished && !req.Again):
		*js, day.Continues = next, e.ID
		notes = append(notes, continues(e.Record, plan), redoes(plan), e.Caution())
		err = cmp.Or(refusal, refuseOverlap(ctx, l, e), refuseUndone(ctx, l, e))
	default:
		e.Repeat(js)
		day.Repeats = job != ""
	}
	said := fact.All(notes...)
	if said != nil {
		day.Note += "; " + fact.Text(said)
	}
	return true, err
}

// runsJob reports whether a session has a job, and skips neither it nor a net around it.
func runsJob(js *futago.JobSession, id futago.JobID) bool {
	top := batch.Find(&js.Unit.Job, js.Job)
	skipped := batch.First(top, func(j *futago.Job) bool { return j.Skip && batch.Find(j, id) != nil })
	return batch.Find(top, id) != nil && skipped == nil
}

// marks gives a session the plan's skips and holds of its work, and says so.
func marks(r *work.Record, js *futago.JobSession) *futago.Fact {
	var notes []*futago.Fact
	skipped, held := r.Mark(js)
	if skipped != nil {
		notes = append(notes, workfact.Planned.New(work.Names(skipped)))
	}
	if held != nil {
		notes = append(notes, workfact.Held.New(work.Names(held)))
	}
	return fact.All(notes...)
}

func continues(r *work.Record, plan work.Plan) *futago.Fact {
	return workfact.Continues.New(r.ID, work.Names(plan.Runs), work.Names(plan.Kept))
}

// Missed returns the record of a start that a trigger did not make, or is not known to have made.
func (s *Scheduler) Missed(ctx context.Context, replica *task.Replica, start futago.JobStart, miss work.Miss, state work.State) (*work.Record, error) {
	return s.MissedAt(ctx, replica, start, miss, state, s.env.Now().UTC())
}

// MissedAt is [Scheduler.Missed] for a start at an earlier time.
func (s *Scheduler) MissedAt(ctx context.Context, replica *task.Replica, start futago.JobStart, miss work.Miss, state work.State, at time.Time) (*work.Record, error) {
	u, err := replica.ZonedUnit(ctx, start.Unit)
	if err != nil {
		return nil, err
	}
	js := futago.JobSession{ID: sessionID(task.NewID()), Unit: u, Job: start.Job, Trigger: miss.Cause, StartedAt: at}
	home, errZone := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	js.Given, err = s.seal(&u, start.Variables)
	if err != nil || errZone != nil {
		return nil, cmp.Or(err, errZone)
	}
	js.Day = js.Due().In(home).Format(time.DateOnly)
	js.Work, err = ledger.Ledger{Replica: replica}.Identify(ctx, &js)
	if err != nil {
		return nil, err
	}
	return work.NewMissed(&js, state, miss.Obstacle), nil
}
