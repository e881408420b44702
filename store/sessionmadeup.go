package store

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago"
	nightly "github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/store/internal/litedb"
)

// markMadeUp names the successful make-up run of each failed session, with one query for each unit.
func markMadeUp(ctx context.Context, c *litedb.Conn, list []futago.SessionHead) error {
	failed := map[futago.JobID][]*futago.SessionHead{}
	for i := range list {
		if h := &list[i]; h.Whole.State == futago.JobEnded && h.Whole.Status != futago.JobNormal {
			failed[h.Unit] = append(failed[h.Unit], h)
		}
	}
	for unit, heads := range failed {
		kind := `"kind":"manual"`
		if slices.ContainsFunc(heads, func(h *futago.SessionHead) bool { return h.Trigger.Run != "" || nightly.ListedWork(h).ForDay() }) {
			kind = `"kind":`
		}
		from, to := heads[len(heads)-1].StartedAt, heads[0].Whole.EndedAt.Add(nightly.MakeUpWindow)
		err := c.Query(ctx, func(row litedb.Row) error { return markMadeUpBy(ctx, c, row, heads) },
			sessionsListed+`WHERE s.unit = ? AND s.ended BETWEEN ? AND ? AND instr(s.doc, ?) AND `+sessionResults["succeeded"],
			string(unit), from.UnixNano(), to.UnixNano(), kind)
		if err != nil {
			return err
		}
	}
	return nil
}

func markMadeUpBy(ctx context.Context, c *litedb.Conn, row litedb.Row, failed []*futago.SessionHead) error {
	r, err := readSession(c.Path(), row, false)
	if err != nil {
		return err
	}
	start, err := r.start(c.Path())
	if err != nil {
		return err
	}
	start.Unit.ID = futago.JobID(r.unit)
	later := futago.SessionHead{SessionStart: start.Head(r.number)}
	later.Whole, err = parseDoc[futago.SessionJob](c.Path(), classSessionJob, row[7:])
	work := nightly.ListedWork(&later)
	for _, h := range failed {
		if err == nil && h.MadeUpBy == "" && h.Day == later.Day && later.Whole.EndedAt.After(h.StartedAt) && work.Overlaps(nightly.ListedWork(h)) {
			var done bool
			done, err = repairs(ctx, c, later.ID, h.ID)
			if done {
				h.MadeUpBy = later.ID
			}
		}
	}
	return err
}

// repairs reports whether each job that failed in one session has since ended normally in another, or was not needed there.
func repairs(ctx context.Context, c *litedb.Conn, laterID, failedID string) (bool, error) {
	a, foundLater, errLater := getSession(ctx, c, laterID)
	b, foundFailed, errFailed := getSession(ctx, c, failedID)
	if err := cmp.Or(errLater, errFailed); err != nil || !foundLater || !foundFailed {
		return false, err
	}
	later, failed := nightly.Session(a), nightly.Session(b)
	states := later.States()
	if whole := states[nightly.WorkOf(&failed.Start).Whole]; whole == nil || !nightly.Succeeded(whole) {
		return false, nil
	}
	for i := range failed.Jobs {
		was := &failed.Jobs[i]
		j := states[was.Job]
		if omits(&later, was, j) {
			return false, nil
		}
		if j == nil || j.Reason == futago.JobUnmet || was.Status == futago.JobNormal || was.Status == "" || was.Reason == futago.JobSkipped {
			continue
		}
		if j.Reason != futago.JobRan || j.Status != futago.JobNormal || j.EndedAt.Before(was.EndedAt) {
			return false, nil
		}
		if child := failed.Child(j.Job); child != "" {
			if done, err := repairs(ctx, c, later.Child(j.Job), child); !done {
				return false, err
			}
		}
	}
	return len(later.Runs) > 0 && !dropsNode(&later, &failed), nil
}

// omits reports whether a later session has skipped a job that had no turn, other than by its calendar.
func omits(later *nightly.Session, was, j *futago.SessionJob) bool {
	if j == nil || j.Reason != futago.JobSkipped || !was.StartedAt.IsZero() || was.WasSkip || was.Reason == futago.JobSkipped {
		return false
	}
	def := nightly.Find(&later.Start.Unit.Job, j.Job)
	return def != nil && (def.Skip || def.Calendar == "")
}

// dropsNode reports whether a later session ran a job without a node on which it had failed.
func dropsNode(later, failed *nightly.Session) bool {
	nodes := map[futago.JobID]map[futago.FacilityID]bool{}
	for _, r := range later.Runs {
		if nodes[r.Job] == nil {
			nodes[r.Job] = map[futago.FacilityID]bool{}
		}
		nodes[r.Job][r.Node] = true
	}
	return slices.ContainsFunc(failed.Runs, func(r futago.SessionRun) bool {
		return r.Status == futago.JobAbnormal && nodes[r.Job] != nil && !nodes[r.Job][r.Node]
	})
}
