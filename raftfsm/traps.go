package raftfsm

import (
	"context"
	"sync"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/event/pairing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/stream"
	"github.com/futago/futago/raftfsm/command"
)

// PauseIntake makes a leader refuse or accept traps.
func (n *Node) PauseIntake(paused bool) { n.paused.Store(paused) }

// SieveBatches has a leader pass each batch to sieve, which may mark copies as discarded.
func (n *Node) SieveBatches(sieve func(*command.TrapBatch)) { n.sieve.Store(&sieve) }

// SubmitBatch gives a batch to this member's Raft, which must lead. Batches
// submitted by one goroutine are proposed in that order. Unlike Propose it does not
// repeat: the sender resumes from the high-water mark that the next answer names.
//
// The mutex keeps the order in which the compactor sees batches the same as their
// order in the log, on which its choice of bodies to leave out rests.
func (n *Node) SubmitBatch(b *command.TrapBatch) *stream.Future {
	if n.paused.Load() && len(b.Copies) > 0 {
		return stream.Failed(futago.Errorf(futago.CodeStorageFull, "manager %s is low on disk space, so traps wait in the spool", n.member))
	}
	n.pace(b)
	if sieve := n.sieve.Load(); sieve != nil {
		(*sieve)(b)
	}
	f := stream.NewFuture()
	n.compactMu.Lock()
	defer n.compactMu.Unlock()
	n.omitBodies(b)
	data, err := command.Encode(b)
	if err != nil {
		f.Complete(command.BatchResult{}, err)
		return f
	}
	n.submitLocal(data, func(lf *localFuture) {
		if lf.err != nil {
			f.Complete(command.BatchResult{}, lf.err)
			return
		}
		f.Complete(lf.res.Batch, lf.res.Err())
	})
	return f
}

// omitBodies replaces the bodies that are expected to pair with their claims.
func (n *Node) omitBodies(b *command.TrapBatch) {
	pairing.AddClaims(b)
	n.compactor.Compact(n.raft.CurrentTerm(), b)
	pairing.Frame(b)
}

// serveTraps answers the hosts' trap streams until ctx ends or the link closes.
func (n *Node) serveTraps(ctx context.Context) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		c, err := n.link.Accept(ctx, link.Traps)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		wg.Go(func() { stream.Serve(ctx, c, n.acceptBatch) })
	}
}

func (n *Node) acceptBatch(data []byte) *stream.Future {
	if !n.acting.Load() {
		e := futago.Errorf(futago.CodeNotLeader, "member %s is not the leader", n.member)
		e.Leader, _ = n.Leader()
		return stream.Failed(e)
	}
	e, err := command.Decode(data)
	if err != nil {
		return stream.Failed(err)
	}
	b, ok := e.(*command.TrapBatch)
	if !ok {
		return stream.Failed(futago.Errorf(futago.CodeInvalid, "the trap stream takes trap batches, not %s", e.EntryType()))
	}
	defer command.Recycle(b) // the log gets its own encoding
	return n.SubmitBatch(b)
}
