package catalog

import (
	"context"
	"errors"
	"fmt"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// SealCredentials seals the credentials that releases before 0.3.0 stored in clear in URLs, headers and the like.
var SealCredentials = task.Migration{Name: "embedded credentials", Version: clusterversion.Floor, Run: func(ctx context.Context, m task.Migrating) error {
	return editorOf(m).SealCredentials(ctx)
}}

// rewriteBatchBytes bounds one log entry of rewritten objects.
const rewriteBatchBytes = 256 << 10

func editorOf(m task.Migrating) Editor {
	return Editor{
		Request: new(resource.Request), Replica: m.Replica, Keys: m.Keys,
		Propose: func(ctx context.Context, id command.ID, p command.Proposal) error {
			return m.Env.Propose(ctx, m.Replica, id, p)
		},
	}
}

// SealCredentials rewrites the objects that have credentials in clear. A kind that fails holds up no other.
func (e Editor) SealCredentials(ctx context.Context) (failed error) {
	for _, kind := range kinds.All {
		if err := e.sealKind(ctx, kind); err != nil {
			failed = errors.Join(failed, fmt.Errorf("seal the credentials of %s: %w", kind.Describe().Plural, err))
		}
	}
	return failed
}

func (e Editor) sealKind(ctx context.Context, kind resource.Kind) error {
	b, err := record.Begin(ctx, e.Replica.Records(), record.Configuration)
	if err != nil {
		return err
	}
	docs, err := e.catalog().SealStored(ctx, kind)
	if err != nil {
		return err
	}
	return e.rewriteAll(ctx, b, docs)
}

// rewriteAll is [Editor.Rewrite] for any number of documents.
func (e Editor) rewriteAll(ctx context.Context, b record.Batch, docs []record.Doc) error {
	for len(docs) > 0 {
		n := batchLength(docs)
		b.Writes, docs = docs[:n], docs[n:]
		e.ID = task.NewID()
		if err := e.Rewrite(ctx, &b); err != nil {
			return err
		}
	}
	return nil
}

// batchLength returns how many of the documents the next log entry takes.
func batchLength(docs []record.Doc) int {
	n, size := 1, len(docs[0].Value)
	for ; n < min(len(docs), record.MaxWrites) && size+len(docs[n].Value) < rewriteBatchBytes; n++ {
		size += len(docs[n].Value)
	}
	return n
}
