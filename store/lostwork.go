package store

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
)

const revertDetail = "the managers have gone back in time"

// runDetail is why a run is indeterminate.
func (l *Loss) runDetail() string {
	if l.Restored() {
		return "the managers were restored from a backup taken while it was in progress"
	}
	if l.Abandoned {
		return "it was in progress while the other manager had a history of its own"
	}
	return "it was in progress when the history that a forced takeover has lost began"
}

// lostAt returns the time after which a job's end is one that only this history has.
func lostAt(gap lost.Gap) time.Time {
	if gap.Abandoned {
		return gap.Until
	}
	return gap.From
}

func (tx *Tx) loseSessions(l *Loss) error {
	var at time.Time
	if l.Version >= clusterversion.V7 {
		at = lostAt(l.Gap)
	}
	return tx.EachOpenSession(func(v Session) error {
		if !l.Knows(v.Start.StartedAt) {
			return nil
		}
		return tx.holdSession(&v, at, l.runDetail())
	})
}

// holdSession holds a session, and makes its runs indeterminate.
func (tx *Tx) holdSession(v *Session, lostAt time.Time, detail string) (err error) {
	for _, j := range v.Jobs {
		if j.Job == cmp.Or(v.Start.Job, v.Start.Unit.ID) {
			j.Held, j.Lost = true, lostAt
			err = errors.Join(err, tx.PutSessionJob(j))
		}
	}
	for _, r := range v.Runs {
		ordered := r.Node != "" || r.Start != nil && r.Child == ""
		if r.State == futago.JobRunning && r.End == "" && ordered {
			r.End, r.Detail = futago.RunIndeterminate, detail+", and the jobs after it may have run too"
			err = errors.Join(err, tx.PutSessionRun(r))
		}
	}
	return err
}

func (tx *Tx) loseRuns(l *Loss) error {
	return tx.giveUpRuns(l, l.runDetail(), func(r *futago.Run) bool { return l.Knows(r.Batch.OrderedAt) })
}

// giveUpRuns ends the open runs that match as indeterminate.
func (tx *Tx) giveUpRuns(l *Loss, detail string, matches func(*futago.Run) bool) error {
	names, err := tx.runNames("WHERE " + openRun + " ORDER BY r.number")
	for _, name := range names {
		r, _, readErr := tx.Run(name)
		if readErr == nil && !matches(&r) {
			continue
		}
		r.State, r.EndedAt = futago.RunStateIndeterminate, l.From
		r.Result = &futago.RunResult{Run: name, Facility: r.Facility, Request: r.Request, End: futago.RunIndeterminate, Detail: detail}
		err = errors.Join(err, readErr, l.PutRun(&r))
	}
	return err
}

// MarkHeldSessions gives the sessions that a gap has held the mark of cluster version 7.
func (tx *Tx) MarkHeldSessions(gap lost.Gap) error {
	return tx.EachOpenSession(func(v Session) (err error) {
		for _, j := range v.Jobs {
			isWhole := j.Job == cmp.Or(v.Start.Job, v.Start.Unit.ID)
			if isWhole && j.Held && !v.Start.StartedAt.After(lostAt(gap)) {
				j.Lost = lostAt(gap)
				err = errors.Join(err, tx.PutSessionJob(j))
			}
		}
		return err
	})
}

// Reverts returns the periods that agents have shown to be missing.
func (tx *Tx) Reverts() ([]work.Revert, error) {
	return listDocs[work.Revert](context.Background(), tx.c, string(work.Reverts))
}

// LoseUnits records a reverted period for some units, and holds their sessions that were open or due in it.
func (tx *Tx) LoseUnits(l Loss, units []futago.JobID, now time.Time) error {
	name := work.RestoreName(l.From)
	revert, known, err := getDoc[work.Revert](context.Background(), tx.c, string(work.Reverts), name)
	if err != nil {
		return err
	}
	if !known {
		revert.Period = futago.Period{From: l.From, Until: l.Until}
		err = tx.loseMessages(&l)
	}
	if revert.Units == nil {
		revert.Units = map[futago.JobID]time.Time{}
	}
	units = slices.DeleteFunc(slices.Clone(units), func(id futago.JobID) bool { return !revert.Units[id].IsZero() })
	for _, id := range units {
		revert.Units[id] = now
	}
	held := map[string]bool{}
	errSessions := tx.EachOpenSession(func(v Session) error {
		wasOpenOrDue := !v.Start.StartedAt.After(revert.From) || revert.MayHaveRun(v.Start.Work, v.Start.Trigger)
		if !wasOpenOrDue || !slices.Contains(units, v.Start.Unit.ID) {
			return nil
		}
		held[v.Start.ID] = true
		return tx.holdSession(&v, now, revertDetail)
	})
	errRuns := tx.giveUpRuns(&l, revertDetail, func(r *futago.Run) bool { return held[r.Batch.Order.Session] })
	return errors.Join(err, errSessions, errRuns, putDoc(tx.c, string(work.Reverts), name, revert))
}
