package task

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/raftfsm/command"
)

// Records reads the replica's documents.
func (r *Replica) Records() record.Reader { return r.Store.Records() }

// RecordLog reads the replica's documents and writes them in this manager's name.
func (e Env) RecordLog(r *Replica) record.Log { return recordLog{r.Records(), e, r} }

type recordLog struct {
	record.Reader
	env     Env
	replica *Replica
}

func (l recordLog) Write(ctx context.Context, b record.Batch) error {
	if err := b.Check(); err != nil {
		return err
	}
	return l.env.Propose(ctx, l.replica, NewID(), command.Of(entry.WriteRecords(b)))
}

// Announce records from when a history will be complete. It precedes the deletion.
func (e Env) Announce(ctx context.Context, r *Replica, d retention.Deletion) error {
	now := e.Now()
	if d.Through.After(now) { // a wrong clock dated the entries
		d.Through = now
	}
	log := e.RecordLog(r)
	for ; ; Sleep(ctx, MinWait) {
		b, err := record.Begin(ctx, log, "horizons")
		if err != nil {
			return err
		}
		err = d.Record(ctx, log, &b)
		if err != nil || len(b.Writes) == 0 {
			return err
		}
		err = log.Write(ctx, b)
		if futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
	}
}
