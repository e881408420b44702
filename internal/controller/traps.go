package controller

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/internal/intake/stream"
	"github.com/futago/futago/raftfsm/command"
)

// sender brings this host's traps to whichever manager leads, the one on this host or
// the other. Who leads it hears from managers, controllers and refusals.
type sender struct {
	dial    func(ctx context.Context, to futago.MemberID) (net.Conn, error)
	timeout time.Duration // for an answer
	changed func()        // another one leads

	mu     sync.Mutex // guards what follows
	leader futago.MemberID
	client *stream.Client // to the leader
}

func newSender(d *link.Dialer, t config.Timers, first futago.MemberID, changed func()) *sender {
	s := &sender{
		dial:    func(ctx context.Context, to futago.MemberID) (net.Conn, error) { return d.Dial(ctx, to, link.Traps) },
		timeout: max(4*t.Heartbeat, 2*time.Second),
		changed: changed,
	}
	s.follow(first)
	return s
}

// follow turns to another leader. What is under way to the one before is given up, for
// that one may be silent for ever; the log knows what it has already. The caller holds
// mu, but at the beginning.
func (s *sender) follow(m futago.MemberID) {
	if s.client != nil {
		s.client.Close()
	}
	s.leader = m
	s.client = stream.NewClient(stream.Options{
		Dial: func(ctx context.Context) (net.Conn, error) { return s.dial(ctx, m) }, Timeout: s.timeout,
	})
}

// Close ends what is under way.
func (s *sender) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.client.Close()
	return nil
}

// leads says that m leads now.
func (s *sender) leads(m futago.MemberID) {
	s.mu.Lock()
	news := m != "" && m != s.leader
	if news {
		s.follow(m)
	}
	s.mu.Unlock()
	if news {
		s.changed()
	}
}

// submit implements [forward.Options.Submit].
func (s *sender) submit(ctx context.Context, b *command.TrapBatch) forward.Pending {
	s.mu.Lock()
	to, client := s.leader, s.client
	s.mu.Unlock()
	buffer, _ := batchBuffers.Get().(*[]byte)
	defer batchBuffers.Put(buffer)
	data, err := command.EncodeBatch(*buffer, b)
	if err != nil {
		return stream.Failed(err)
	}
	*buffer = data
	command.Recycle(b)
	return &sent{client.Submit(ctx, data), s, to}
}

// batchBuffers has the memory of encoded batches, which is free again once they are written.
var batchBuffers = sync.Pool{New: func() any { return new([]byte) }}

// sent is a batch under way to a member.
type sent struct {
	*stream.Future
	s  *sender
	to futago.MemberID
}

// Wait implements [forward.Pending]. It learns from a refusal.
func (p *sent) Wait(ctx context.Context) (command.BatchResult, error) {
	res, err := p.Future.Wait(ctx)
	switch futago.CodeOf(err) {
	case futago.CodeNotLeader:
		if e, ok := errors.AsType[*futago.Error](err); ok && e.Leader != "" {
			p.s.leads(e.Leader)
			break
		}
		p.s.tryOther(p.to)
	case futago.CodeUnavailable:
		p.s.tryOther(p.to)
	default:
	}
	return res, err
}

// tryOther turns to the other manager after a failure of one, unless somebody has said
// meanwhile who leads.
func (s *sender) tryOther(failed futago.MemberID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leader != failed {
		return
	}
	next := failed.Peer()
	if next == "" {
		next = futago.MemberA // the third member has led for a moment
	}
	s.follow(next)
}
