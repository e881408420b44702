package remote

import (
	"context"
	"sync/atomic"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// sessions has a document for each run from before its grant until its shell is deleted.
const sessions record.Class[session] = "remote run"

// session is what the next leader needs to continue a run, or to clean up after it.
type session struct {
	Protocol string `json:"protocol"`
	Request  string `json:"request"` // of the grant
	Shell    string `json:"shell,omitempty"`
	Command  string `json:"command,omitempty"` // over SSH, its process ID
	Script   string `json:"script,omitempty"`  // a temporary file on the node
	// Directory holds the output and status of a run over SSH that is detached from its session.
	Directory string `json:"directory,omitzero"`
	// Output is a checkpoint of stdout and stderr.
	Output [2]futago.Output `json:"output,omitzero"`
}

// maxBatch keeps a batch of checkpoints below record.MaxBytes.
const maxBatch = 100

// journal commits the writes of concurrent workers together.
type journal struct {
	log     record.Log
	writes  chan write
	writers atomic.Int64
}

type write struct {
	docs []record.Doc
	done chan error
}

// save deletes the document if s is nil.
func (j *journal) save(ctx context.Context, run string, s *session) error {
	var b record.Batch
	if s == nil {
		sessions.Delete(&b, run)
	} else if err := sessions.Put(&b, run, *s); err != nil {
		return err
	}
	done := make(chan error, 1)
	select {
	case j.writes <- write{b.Writes, done}:
		return <-done
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (j *journal) run(ctx context.Context) {
	for {
		select {
		case first := <-j.writes:
			j.commit(ctx, first)
		case <-ctx.Done():
			return
		}
	}
}

func (j *journal) commit(ctx context.Context, group ...write) {
	b, err := record.Begin(ctx, j.log, string(sessions))
	for i := 0; i < len(group); i++ {
		b.Writes = append(b.Writes, group[i].docs...)
		if len(group) < maxBatch {
			select {
			case w := <-j.writes:
				group = append(group, w)
			default:
			}
		}
	}
	if err == nil {
		err = j.log.Write(ctx, b)
	}
	for _, w := range group {
		w.done <- err
	}
}
