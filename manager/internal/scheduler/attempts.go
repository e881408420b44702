package scheduler

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/store"
)

// allSessions returns all sessions that a query and a function select, the newest first.
func allSessions(ctx context.Context, db *store.Store, q futago.SessionQuery, keep func(*futago.SessionHead) bool) (list []futago.SessionHead, _ error) {
	for q.Limit = futago.MaxPage; ; {
		page, err := db.Sessions(ctx, q)
		for i := range page.Sessions {
			if keep(&page.Sessions[i]) {
				list = append(list, page.Sessions[i])
			}
		}
		q.Before = page.Next
		if err != nil || page.Next == 0 {
			return list, err
		}
	}
}

// attempts returns the other sessions for some of the same work that were open since a time.
func attempts(ctx context.Context, db *store.Store, work *batch.Work, since time.Time) ([]futago.SessionHead, error) {
	return allSessions(ctx, db, futago.SessionQuery{Unit: work.Unit, Day: work.Day, From: since}, func(h *futago.SessionHead) bool {
		return work.Overlaps(batch.ListedWork(h))
	})
}

func stillOpen(h *futago.SessionHead) error {
	return futago.Errorf(futago.CodeConflict, "session %s is still open for the same run of %s", h.ID, h.Day).WithAction("wait for that session, or stop it")
}

// CheckDay refuses a session that is started with --day while another is open for the same run,
// also of a nested unit. It takes over the run's planned skips, and returns notes for the operator.
func CheckDay(ctx context.Context, db *store.Store, s *futago.JobSession) (notes string, _ error) {
	work := batch.WorkOf(s)
	if !work.ForDay() {
		return "", nil
	}
	others, err := attempts(ctx, db, work, time.Time{})
	if err != nil {
		return "", err
	}
	top := batch.Find(&s.Unit.Job, s.Job)
	nested, err := nestedMakeUps(ctx, db, top, work.Day, work.Trigger.Due, map[futago.JobID]bool{})
	if err != nil {
		return "", err
	}
	const maxTold = 5
	told := map[futago.JobID]bool{}
	tell := func(prefix string, id futago.JobID, session string) {
		if !told[id] && len(told) < maxTold {
			notes, told[id] = notes+"; "+prefix+string(id)+" has already succeeded in session "+session, true
		}
	}
	for _, h := range slices.Concat(others, nested) {
		own := h.Unit == work.Unit
		overlaps := !own || batch.Find(top, h.Whole.Job) != nil || batch.Find(batch.Find(&s.Unit.Job, h.Whole.Job), work.Whole) != nil
		if h.Whole.State != futago.JobEnded && overlaps {
			return "", stillOpen(&h)
		}
		earlier, err := readSession(ctx, db, h.ID)
		if err != nil {
			return "", err
		} else if earlier == nil {
			continue
		}
		def := &earlier.Start.Unit.Job
		if own {
			def, notes = top, notes+keepMarks(s, earlier)
		}
		for _, id := range repeats(def, earlier.States()) {
			tell("", id, h.ID)
		}
		partly, err := partlyDone(ctx, db, earlier, time.Time{})
		if err != nil {
			return "", err
		}
		for _, id := range partly {
			if batch.Find(def, id) != nil && !skips(def, id) {
				tell("part of ", id, h.ID)
			}
		}
	}
	waiting, err := stillWaiting(ctx, db, work, others)
	return notes + waiting, err
}

// stillWaiting names the next day of a range, if it waits for an attempt of which work is only a part.
func stillWaiting(ctx context.Context, db *store.Store, work *batch.Work, others []futago.SessionHead) (note string, _ error) {
	for _, failed := range others {
		if failed.Whole.Job == work.Whole || failed.Whole.Status != futago.JobAbnormal || !batch.ListedWork(&failed).ForDay() {
			continue
		}
		list, err := allSessions(ctx, db, futago.SessionQuery{Unit: work.Unit, From: failed.Whole.EndedAt}, func(h *futago.SessionHead) bool {
			return h.Whole.State == futago.JobWaiting
		})
		for i := 0; err == nil && i < len(list); i++ {
			var next *batch.Session
			next, err = readSession(ctx, db, list[i].ID)
			if next != nil && next.Start.After == failed.ID {
				note += "; " + list[i].Day + " keeps waiting: when this day is complete, use futago session start " + list[i].ID
			}
		}
		if err != nil {
			return "", err
		}
	}
	return note, nil
}

// repeats returns the outermost jobs that are to run, and of which all has succeeded in an earlier attempt.
func repeats(def *futago.Job, earlier map[futago.JobID]*futago.SessionJob) (list []futago.JobID) {
	skipped := func(j *futago.Job) bool {
		return j.Skip || earlier[j.ID] != nil && earlier[j.ID].Reason == futago.JobSkipped
	}
	if j := earlier[def.ID]; j != nil && batch.Succeeded(j) && batch.First(def, skipped) == nil {
		return []futago.JobID{def.ID}
	}
	for i := 0; !def.Skip && i < len(def.Jobs); i++ {
		list = append(list, repeats(&def.Jobs[i], earlier)...)
	}
	return list
}

// skips reports whether a job, or a net around it, is marked to be skipped.
func skips(top *futago.Job, id futago.JobID) bool {
	return batch.First(top, func(j *futago.Job) bool { return j.Skip && batch.Find(j, id) != nil }) != nil
}

// keepMarks takes over the planned skips and unreleased holds of the run's own session. After an edit of the unit, a skip
// may have been its own setting, so an operator decides.
func keepMarks(s *futago.JobSession, planned *batch.Session) (notes string) {
	if batch.WorkOf(&planned.Start).ForDay() { // --skip is for one session
		return ""
	}
	top := batch.Find(&s.Unit.Job, s.Job)
	batch.First(&planned.Start.Unit.Job, func(was *futago.Job) bool {
		if !was.Skip && !was.Hold {
			return false
		}
		switch j, state := batch.Find(top, was.ID), planned.Job(was.ID); {
		case j == nil || j == top || j.Skip || j.Hold:
		case !was.Skip && state.WasHeld:
			notes += holdAsPlanned(j)
		case !was.Skip || !state.WasSkip && state.Reason != futago.JobSkipped:
		case planned.Start.Unit.Revision == s.Unit.Revision:
			notes += skipAsPlanned(j)
		default:
			j.Hold, notes = true, notes+"; job "+string(j.ID)+" is held, because session "+planned.Start.ID+" was to skip it"
		}
		return false
	})
	return notes
}

// makeUps returns a unit's sessions that were started with --day for a due time.
func makeUps(ctx context.Context, db *store.Store, unit futago.JobID, day string, due time.Time) ([]futago.SessionHead, error) {
	return allSessions(ctx, db, futago.SessionQuery{Unit: unit, Day: day}, func(h *futago.SessionHead) bool {
		return batch.ListedWork(h).ForDay() && h.Trigger.Due.Equal(due)
	})
}

// nestedMakeUps is makeUps for the units that a net starts, at any depth.
func nestedMakeUps(ctx context.Context, db *store.Store, net *futago.Job, day string, due time.Time, seen map[futago.JobID]bool) (list []futago.SessionHead, _ error) {
	for {
		j := batch.First(net, func(j *futago.Job) bool { return j.Start != nil && !seen[j.Start.Unit] && !skips(net, j.ID) })
		if j == nil {
			return list, nil
		}
		seen[j.Start.Unit] = true
		u, err := db.JobUnit(ctx, j.Start.Unit)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
		own, errOwn := makeUps(ctx, db, j.Start.Unit, day, due)
		deeper, errDeeper := nestedMakeUps(ctx, db, &u.Job, day, due, seen)
		if err := cmp.Or(errOwn, errDeeper); err != nil {
			return nil, err
		}
		list = slices.Concat(list, own, deeper)
	}
}
