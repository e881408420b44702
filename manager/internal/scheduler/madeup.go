package scheduler

import (
	"cmp"
	"context"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/batch"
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
	old := futago.SessionHead{SessionStart: s.Start.Head(s.Number), Whole: futago.SessionJob{Job: cmp.Or(s.Start.Job, s.Start.Unit.ID)}}
	for _, q := range []futago.SessionQuery{{Open: true}, {Result: "succeeded"}} {
		q.Unit, q.Day, q.From, q.Limit = s.Start.Unit.ID, s.Start.Day, s.Start.StartedAt, futago.MaxPage
		page, err := db.Sessions(ctx, q)
		if err != nil {
			return err
		}
		for i := range page.Sessions {
			if later := &page.Sessions[i]; batch.MakesUp(later, &old) {
				return futago.Errorf(futago.CodeConflict, "session %s makes up this run, so a resume would run its jobs twice", later.ID).
					WithAction("close it with futago session end %s --value 0, or rerun a job with futago session start", s.Start.ID)
			}
		}
	}
	return nil
}
