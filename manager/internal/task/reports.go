package task

import (
	"cmp"
	"context"
	"strconv"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/record"
)

// maxRescan bounds the events that a new leader reads again.
const maxRescan = 100_000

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

// Reports returns a reader's position. History from before its first start is not read.
func (r *Replica) Reports(ctx context.Context, reader string) (*Reports, error) {
	own, found, err := classReportCursor.Get(ctx, r.Records(), reader)
	if err != nil {
		return nil, err
	}
	shared, foundShared, err := sharedCursor(ctx, r)
	c := &Reports{replica: r, reader: reader, at: max(own, shared), stored: own, unsaved: !found}
	if !found && !foundShared {
		c.at = max(r.Machine.Applied().NextEvent, 1) - 1
	}
	return c, err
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
			c.unsaved = c.unsaved || earlierReleaseMayLead(c.replica)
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
