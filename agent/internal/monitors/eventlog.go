package monitors

import (
	"context"
	"encoding/json"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/futago/futago/agent/internal/hostchecks"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/eventlog"
)

// ownEventLog returns the checker of one of this host's event logs.
func (m *Monitors) ownEventLog(a *monitoring.Assignment) monitoring.Checker {
	return func(ctx context.Context) monitoring.Result {
		r, err := eventlog.Check(ctx, a.Check.EventLog, hostchecks.Wevtutil, a.Timeout.D(), eventCursor{a, m.outbox})
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		return r
	}
}

// eventCursor keeps the position in an event log in the outbox.
type eventCursor struct {
	a      *monitoring.Assignment
	outbox *outbox
}

func (k eventCursor) With(_ context.Context, read func(eventlog.Bookmark) error) error {
	if k.a.Request != "" {
		return nil
	}
	var at eventlog.Bookmark
	if err := k.outbox.db.View(func(tx *bolt.Tx) error { return get(tx.Bucket(offsetsBucket), []byte(nameOf(k.a)+bookmarkSuffix), &at) }); err != nil {
		return err
	}
	return read(at)
}

func (k eventCursor) Commit(at eventlog.Bookmark, records []monitoring.Line) error {
	if k.outbox.size.Load() >= maxBacklog {
		return futago.Errorf(futago.CodeInvalid, "reading is paused until the agent's outbox has been delivered") // no data, not a failure
	}
	now, entries := time.Now().UTC(), []monitoring.Entry{}
	for i := range records {
		entries = append(entries, monitoring.Entry{At: now, Line: &records[i]})
	}
	doc, err := json.Marshal(at)
	if err == nil {
		err = k.outbox.add(k.a, nil, append(entries, monitoring.Entry{At: now, Bookmark: doc})...)
	}
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "the agent cannot store the records").Wrap(err)
	}
	return nil
}
