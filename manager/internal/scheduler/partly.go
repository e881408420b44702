package scheduler

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/store"
)

func runSucceeded(r *futago.SessionRun) bool {
	return r.Status == futago.JobNormal || r.Status == futago.JobWarning
}

// didWork reports whether anything has succeeded since a time, in a session or those within it.
func didWork(ctx context.Context, db *store.Store, id string, since time.Time) (did bool, _ error) {
	if id == "" {
		return false, nil
	}
	s, err := readSession(ctx, db, id)
	for i := 0; s != nil && err == nil && !did && i < len(s.Runs); i++ {
		if r := &s.Runs[i]; r.Child != "" {
			did, err = didWork(ctx, db, r.Child, since)
		} else {
			did = runSucceeded(r) && r.EndedAt.After(since)
		}
	}
	return did, err
}

// partlyDone returns the jobs that have not succeeded, but have on a node or in part of their nested session.
func partlyDone(ctx context.Context, db *store.Store, s *batch.Session, since time.Time) (list []futago.JobID, _ error) {
	states := s.States()
	for i := range s.Runs {
		r := &s.Runs[i]
		if j := states[r.Job]; j == nil || batch.Succeeded(j) {
			continue
		}
		did, err := didWork(ctx, db, r.Child, since)
		if err != nil {
			return nil, err
		}
		if did || runSucceeded(r) && r.EndedAt.After(since) {
			list = append(list, r.Job)
			delete(states, r.Job)
		}
	}
	return list, nil
}

// refusePartly keeps s from starting a job of which another attempt has done a part.
func refusePartly(ctx context.Context, db *store.Store, s, other *batch.Session) error {
	if other == nil {
		return nil
	}
	list, err := partlyDone(ctx, db, other, s.Start.StartedAt)
	mine := s.States()
	for _, id := range list {
		// A job with a child or with nodes of its own is resumed, and compared in detail.
		if j := mine[id]; j != nil && owed(j) && s.Child(id) == "" && (j.StartedAt.IsZero() || other.Child(id) != "") {
			return partRunsAgain(id, other.Start.ID, s.Start.ID)
		}
	}
	return err
}

func partRunsAgain(job futago.JobID, done, session string) error {
	return futago.Errorf(futago.CodeConflict, "session %s has done a part of %s, and session %s would repeat it", done, job, session).
		WithAction("finish it with futago session resume %s; once all of it has run, leave it out with futago session skip %s %s", done, session, job)
}

// repeatedNode is repeatedJob for a job that has succeeded on only some of its nodes.
func repeatedNode(s, other *batch.Session) *futago.SessionRun {
	if other == nil {
		return nil
	}
	type place struct {
		job  futago.JobID
		node futago.FacilityID
	}
	mine, done := s.States(), map[place]bool{}
	for i := range s.Runs {
		done[place{s.Runs[i].Job, s.Runs[i].Node}] = runSucceeded(&s.Runs[i])
	}
	for i := range other.Runs {
		r := &other.Runs[i]
		if j := mine[r.Job]; j != nil && owed(j) && r.Node != "" && runSucceeded(r) && !done[place{r.Job, r.Node}] && r.EndedAt.After(s.Start.StartedAt) {
			return r
		}
	}
	return nil
}
