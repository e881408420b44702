package raftfsm

import (
	"sync"

	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
)

const (
	// packWindow is how many entries may be in flight before proposals wait to share the
	// next: one each for the leader's log, the standby's log and apply.
	packWindow = 3
	// packBytes and packParts keep a pack within the smallest transaction of apply.
	packBytes = 32 << 10
	packParts = 64
)

// packer joins concurrent proposals into one entry. A proposal never waits for others to
// arrive, only for an entry in flight to finish. Each waiting proposal has a waiting caller,
// so the callers' own limits bound the queue.
type packer struct {
	// submit hands an entry to Raft, and calls then with its outcome.
	submit func(data []byte, then func(*localFuture)) *localFuture

	mu       sync.Mutex // guards what follows
	inFlight int
	waiting  []waitingProposal
}

type waitingProposal struct {
	data   []byte
	future *localFuture
}

// submitProposal is submitLocal for an entry whose order among others does not matter.
func (n *Node) submitProposal(data []byte) *localFuture {
	if len(data) > packBytes/8 || !machine.Packable(command.Type(data[0])) {
		return n.submitLocal(data, nil)
	}
	return n.packer.add(data)
}

func (p *packer) add(data []byte) *localFuture {
	f := &localFuture{done: make(chan struct{})}
	p.mu.Lock()
	p.waiting = append(p.waiting, waitingProposal{data, f})
	p.mu.Unlock()
	p.send()
	return f
}

// take returns the proposals of the next entry, or none if the window is full. A full pack
// does not wait, so the window does not limit throughput.
func (p *packer) take() []waitingProposal {
	p.mu.Lock()
	defer p.mu.Unlock()
	n, size := 0, 0
	for n < min(len(p.waiting), packParts) && size+len(p.waiting[n].data) <= packBytes {
		size += len(p.waiting[n].data)
		n++
	}
	if n == 0 || p.inFlight >= packWindow && n == len(p.waiting) {
		return nil
	}
	taken := p.waiting[:n:n]
	p.waiting = p.waiting[n:]
	p.inFlight++
	return taken
}

func (p *packer) send() {
	parts := p.take()
	if parts == nil {
		return
	}
	finish := func(outcome *localFuture) {
		for i, w := range parts {
			w.future.res, w.future.err = outcome.res, outcome.err
			if len(parts) > 1 && outcome.err == nil {
				w.future.res = outcome.res.Part(i)
			}
			close(w.future.done)
		}
		p.mu.Lock()
		p.inFlight--
		more := len(p.waiting) > 0
		p.mu.Unlock()
		if more {
			go p.send() // submit may have called this function with a lock held
		}
	}
	data, err := encodePack(parts)
	if err != nil {
		finish(&localFuture{err: err})
		return
	}
	p.submit(data, finish)
}

func encodePack(parts []waitingProposal) ([]byte, error) {
	if len(parts) == 1 {
		return parts[0].data, nil
	}
	var pack entry.Pack
	for _, w := range parts {
		pack.Parts = append(pack.Parts, w.data)
	}
	return command.Encode(command.Of(pack))
}
