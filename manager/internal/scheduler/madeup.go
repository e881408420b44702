package scheduler

import (
	"cmp"
	"context"
	"maps"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/store"
)

// RefuseMadeUp keeps an ended session from being resumed if a make-up run does or has done its
// work. For a nested session, the outermost one decides.
func RefuseMadeUp(ctx context.Context, db *store.Store, s store.Session) error {
	for s.Start.Trigger.Run != "" {
		id, _, _ := strings.Cut(s.Start.Trigger.Run, "~")
		parent, err := db.Session(ctx, id)
		if err != nil && futago.CodeOf(err) == futago.CodeNotFound {
			return nil
		} else if err != nil {
			return err
		}
		s = parent
	}
	if open, err := db.SessionOpen(ctx, s.Start.ID); open || err != nil {
		return err
	}
	for _, q := range []futago.SessionQuery{{Open: true}, {Result: "succeeded"}} {
		q.Unit, q.Day, q.From, q.Limit = s.Start.Unit.ID, s.Start.Day, s.Start.StartedAt, futago.MaxPage
		page, err := db.Sessions(ctx, q)
		if err != nil {
			return err
		}
		for i := range page.Sessions {
			if later := &page.Sessions[i]; makesUp(later, &s) {
				return futago.Errorf(futago.CodeConflict, "session %s makes up this run, so a resume would run its jobs twice", later.ID).
					WithAction("close it with futago session end %s --value 0, or rerun a job with futago session start", s.Start.ID)
			}
		}
	}
	return nil
}

// makesUp reports whether a session of the same unit and day was started with --day for the same work.
func makesUp(later *futago.SessionHead, s *store.Session) bool {
	old, cause := s.Start.Head(s.Number), later.Trigger
	if later.Number <= old.Number || cause.Kind != "manual" || cause.Due.IsZero() || later.Whole.Reason == futago.JobSet {
		return false
	}
	sameRun := cause.Due.Equal(old.Trigger.Due) || old.Trigger.Kind == "manual" && old.Trigger.Due.IsZero()
	return sameRun && later.Whole.Job == cmp.Or(s.Start.Job, old.Unit) && maps.Equal(later.Given, old.Given) && cause.Values["path"] == old.Trigger.Values["path"]
}
