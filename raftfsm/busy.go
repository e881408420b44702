package raftfsm

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Busy is what this member does that may hang with its disk: when it began, zero
// for nothing.
type Busy struct {
	// Writing is the oldest write of the log under way, Applying the change of the
	// database. Neither lasts longer than one transaction, however much there is to do;
	// taking over a snapshot counts for neither. Applying restarts with each step of progress.
	Writing  time.Time
	Applying time.Time
}

// Busy returns what is under way now. It never waits.
func (n *Node) Busy() Busy {
	steps := n.machine.Progress()
	return Busy{Writing: n.logs.writing.since(), Applying: n.fsm.progress.since(n.fsm.applying.since(), steps)}
}

// touchKey is where Touch writes in the log's file. The library knows nothing of it.
var touchKey = []byte("FutagoTouch")

// Touch writes a few bytes into the log's file and flushes them. The disk of a
// leader with nothing to do may hang without anybody noticing: heartbeats do not
// touch it. While the write hangs, [Busy] shows it, and Touch returns when ctx ends.
// A write that fails ends this member, as any other.
func (n *Node) Touch(ctx context.Context) error {
	select {
	case n.touching <- struct{}{}: // one at a time: one that hangs is enough
	case <-ctx.Done():
		return ctx.Err()
	}
	n.gate.RLock()
	if n.closing {
		n.gate.RUnlock()
		<-n.touching
		return errClosed
	}
	done := make(chan error, 1)
	n.pending.Go(func() {
		defer func() { <-n.touching }()
		done <- n.logs.SetUint64(touchKey, uint64(time.Now().UnixNano()))
	})
	n.gate.RUnlock()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// spells are the calls of one kind that are under way.
type spells struct {
	mu    sync.Mutex
	began []time.Time // in order
}

// note notes a call that begins now; end is called when it has ended, and returns how
// long it took.
func (s *spells) note() (end func() time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := time.Now()
	s.began = append(s.began, at)
	return func() time.Duration {
		s.mu.Lock()
		defer s.mu.Unlock()
		i := slices.Index(s.began, at)
		s.began = slices.Delete(s.began, i, i+1)
		return time.Since(at)
	}
}

// since returns when the oldest one began, zero for none.
func (s *spells) since() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.began) == 0 {
		return time.Time{}
	}
	return s.began[0]
}

// piece is how much of a long work is done at a time, so that it takes about as long
// as it should.
type piece struct {
	size, least, most int
	aim               time.Duration
}

// took adapts the size to how long one piece has taken.
func (p *piece) took(d time.Duration) {
	switch {
	case d > p.aim:
		p.size = max(p.size/2, p.least)
	case d < p.aim/2:
		p.size = min(2*p.size, p.most)
	}
}
