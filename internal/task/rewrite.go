package task

import (
	"context"

	"github.com/futago/futago/internal/replica/record"
)

// Rewrite commits the documents that convert returns, in as many batches of a sequence as they need.
// It fails with CodeConflict if another task writes in that sequence meanwhile, and so overwrites nothing.
func (m Migrating) Rewrite(ctx context.Context, sequence string, convert func(context.Context, record.Reader) ([]record.Doc, error)) error {
	log := m.Env.RecordLog(m.Replica)
	b, err := record.Begin(ctx, log, sequence)
	if err != nil {
		return err
	}
	docs, err := convert(ctx, log)
	for ; err == nil && len(docs) > 0; b.Step++ {
		n := fitting(docs)
		b.Writes, docs = docs[:n], docs[n:]
		err = log.Write(ctx, b)
	}
	return err
}

// fitting returns how many of the first documents one batch takes.
func fitting(docs []record.Doc) int {
	size := 0
	for i, d := range docs {
		size += len(d.Name) + len(d.Value)
		if i == record.MaxWrites || i > 0 && size > record.MaxBytes {
			return i
		}
	}
	return len(docs)
}
