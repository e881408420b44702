package task

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// maxRescan bounds the events that a new leader reads again.
const maxRescan = 100_000

// firstReach is how far back a reader without a cursor begins. A new cluster runs jobs and groups a
// moment before its readers start, while one from the first release has years of failures that are over.
const firstReach = time.Minute

// classReportCursor holds, for each reader, the ID of the last event that it has dealt with.
const classReportCursor record.Class[uint64] = "report cursor"

// The readers of [Reports].
const (
	JobReports   = "jobs"
	GroupReports = "groups"
)

// Reports is a leader task's position in the internal events. The task commits [Reports.Cursor]
// together with what it has decided, so a failover neither loses nor repeats an event.
type Reports struct {
	replica *Replica
	reader  string
	at      uint64
	stored  uint64
	unsaved bool // the cursor must be stored although nothing was decided
}

// Reports returns a reader's position. At its first start, it reads no more history than [firstReach].
func (r *Replica) Reports(ctx context.Context, reader string) (*Reports, error) {
	own, found, err := classReportCursor.Get(ctx, r.Records(), reader)
	if err != nil {
		return nil, err
	}
	c := &Reports{replica: r, reader: reader, at: own, stored: own, unsaved: !found}
	if !found {
		c.at, err = r.beforeRecentReports(ctx)
	}
	return c, err
}

// beforeRecentReports returns the ID that precedes the internal events of the log's last [firstReach].
func (r *Replica) beforeRecentReports(ctx context.Context) (uint64, error) {
	applied := r.Machine.Applied()
	page, err := r.Store.Events(ctx, futago.EventQuery{
		Kinds: []futago.Kind{futago.KindInternal}, From: time.Unix(0, applied.LogTime).Add(-firstReach), Ascending: true, Limit: 1,
	})
	first := max(applied.NextEvent, 1)
	if len(page.Events) > 0 {
		first = min(first, page.Events[0].ID)
	}
	return first - 1, err
}

// Read calls handle for the next page of internal events, except replayed ones, until that
// returns false or an error. preview, if not nil, gets the whole page first.
func (c *Reports) Read(ctx context.Context, preview func([]futago.Event), handle func(*futago.Event) (handled bool, _ error)) error {
	next := c.replica.Machine.Applied().NextEvent
	if c.at+1 >= next {
		return nil
	}
	page, err := c.replica.Store.Events(ctx, futago.EventQuery{
		Kinds: []futago.Kind{futago.KindInternal}, After: c.at, Before: next, Ascending: true, Limit: futago.MaxPage,
	})
	if err != nil {
		return err
	}
	if preview != nil {
		preview(page.Events)
	}
	for i := range page.Events {
		e := &page.Events[i]
		if e.Trap.Own != nil && e.Reason != futago.ReasonReplayed {
			if handled, err := handle(e); !handled || err != nil {
				return err
			}
		}
		c.at = e.ID
	}
	c.at = cmp.Or(page.Next, next-1)
	return nil
}

// Due reports whether the cursor must be committed even without a decision.
func (c *Reports) Due() bool { return c.unsaved || c.at-c.stored > maxRescan }

// Cursor returns the document that stores the position. The caller commits it.
func (c *Reports) Cursor() record.Doc {
	c.stored, c.unsaved = c.at, false
	return record.Doc{Class: string(classReportCursor), Name: c.reader, Value: strconv.AppendUint(nil, c.at, 10)}
}
