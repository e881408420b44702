package ledger

import (
	"context"
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// legacyRecordOf returns the record of a listed session from before cluster version 4. Work that
// was finished before the upgrade has no stored one, so the sessions of its day make it.
func (l Ledger) legacyRecordOf(ctx context.Context, h *futago.SessionHead) (*work.Record, error) {
	s, err := l.Session(ctx, h.ID)
	if s == nil || err != nil {
		return nil, err
	}
	r, err := l.Stored(ctx, s.Start.Work.ID)
	if r != nil || err != nil {
		return r, err
	}
	heads, err := Sessions(ctx, l.Replica, futago.SessionQuery{Unit: h.Unit, Day: h.Day, From: h.StartedAt})
	r = work.New(&s.Start)
	r.Add(s)
	for i := len(heads) - 1; i >= 0 && err == nil && r.Troubled; i-- {
		other := &heads[i]
		if other.Trigger.Kind != "manual" && other.Trigger.Run == "" && !other.Trigger.Due.Equal(h.Trigger.Due) {
			continue // those releases counted no other triggered run
		}
		s, err = l.Session(ctx, other.ID)
		if s != nil && err == nil {
			r.Add(s)
		}
	}
	return r, err
}

// waitingFiles has a row for the next file of each trigger and node, which its agent keeps below
// cluster version 6. It is no work yet, so it has no ID.
func (l Ledger) waitingFiles(ctx context.Context) (list []work.UnfinishedWork, _ error) {
	backlogs, err := work.Backlogs.Scan(ctx, l.Records(), record.Range{})
	for _, b := range backlogs {
		t, err := l.Store.Trigger(ctx, b.Trigger)
		if ignoreNotFound(err) != nil {
			return nil, err
		}
		if t.File != nil && !t.Disabled {
			list = append(list, work.UnfinishedWork{
				Unit: t.Start.Unit, Day: b.Since.Format(time.DateOnly), Due: b.Since, State: "waiting", Jobs: []work.JobRecord{},
				Cause: futago.JobTrigger{Kind: "file", By: t.Name}, Inputs: map[string]string{"trigger.path": b.Path},
				Obstacle: workfact.FilesWait.New(b.Facility, b.Why),
			})
		}
	}
	return list, err
}
