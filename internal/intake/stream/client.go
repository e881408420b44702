package stream

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// Client is the sending end of the streams to one leader. It is safe for concurrent
// use.
type Client struct {
	o    Options
	life context.Context //nolint:containedctx // connections live from one call to the next
	end  context.CancelFunc

	mu   sync.Mutex // guards conn; held while a batch is written
	conn *conn
}

// Options of a Client.
type Options struct {
	// Dial connects to the leader.
	Dial func(ctx context.Context) (net.Conn, error)
	// Timeout is for a frame to be written, and for an answer.
	Timeout time.Duration
}

// NewClient returns a client, which connects when there is something to send.
func NewClient(o Options) *Client {
	c := &Client{o: o}
	c.life, c.end = context.WithCancel(context.Background())
	return c
}

// conn is one connection and the batches under way on it.
type conn struct {
	net     net.Conn
	timeout time.Duration
	done    chan struct{} // closed when reading ended and owed is settled

	mu     sync.Mutex // guards owed, broken and the read deadline
	owed   []*Future
	broken error
}

// Submit sends an encoded batch. ctx bounds the connecting. A failed connection completes everything
// under way on it as unknown; the next submit dials again.
func (t *Client) Submit(ctx context.Context, data []byte) *Future {
	f := NewFuture()
	t.mu.Lock()
	defer t.mu.Unlock()
	c, err := t.connect(ctx)
	if err != nil {
		f.Complete(command.BatchResult{}, futago.Errorf(futago.CodeUnavailable, "the leader is not reachable").Wrap(err))
		return f
	}
	if err := c.owe(f); err != nil {
		f.Complete(command.BatchResult{}, err)
		return f
	}
	_ = c.net.SetWriteDeadline(time.Now().Add(t.o.Timeout))
	if err := writeFrame(c.net, data); err != nil {
		_ = c.net.Close() // the reader completes f
	}
	return f
}

// connect returns the connection, dialling where there is none. The caller holds mu.
func (t *Client) connect(ctx context.Context) (*conn, error) {
	if t.conn != nil {
		select {
		case <-t.conn.done:
		default:
			return t.conn, nil
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(t.life, cancel)() //nolint:contextcheck // either ends it
	nc, err := t.o.Dial(ctx)
	if err != nil {
		return nil, err
	}
	t.conn = &conn{net: nc, timeout: t.o.Timeout, done: make(chan struct{})}
	go t.conn.read(context.AfterFunc(t.life, func() { _ = nc.Close() })) //nolint:contextcheck // ends with the connection, which outlives ctx
	return t.conn, nil
}

// Close ends the client, also a Submit that connects or writes. It does not wait:
// everything under way is soon completed as unknown.
func (t *Client) Close() { t.end() }

// owe notes that the other end owes an answer for f, within the time-out.
func (c *conn) owe(f *Future) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.broken != nil:
		return futago.Errorf(futago.CodeUnavailable, "the trap stream was interrupted").Wrap(c.broken)
	case len(c.owed) >= InFlight:
		return futago.Errorf(futago.CodeUnavailable, "%d batches are already in flight", len(c.owed))
	case len(c.owed) == 0:
		_ = c.net.SetReadDeadline(time.Now().Add(c.timeout))
	}
	c.owed = append(c.owed, f)
	return nil
}

// settle takes the oldest owed future; an idle connection has no deadline.
func (c *conn) settle() (*Future, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.owed) == 0 {
		return nil, errors.New("unexpected response")
	}
	f := c.owed[0]
	c.owed = c.owed[1:]
	deadline := time.Time{}
	if len(c.owed) > 0 {
		deadline = time.Now().Add(c.timeout)
	}
	return f, c.net.SetReadDeadline(deadline)
}

func (c *conn) read(release func() bool) {
	err := c.readAnswers(bufio.NewReader(c.net))
	release()
	_ = c.net.Close()
	c.mu.Lock()
	c.broken = err
	owed := c.owed
	c.owed = nil
	c.mu.Unlock()
	for _, f := range owed {
		f.Complete(command.BatchResult{}, unknown(err))
	}
	close(c.done)
}

func (c *conn) readAnswers(r io.Reader) error {
	for {
		b, err := readFrame(r, nil)
		if err != nil {
			return err
		}
		var a answer
		if err := json.Unmarshal(b, &a); err != nil {
			return err
		}
		f, err := c.settle()
		if f != nil {
			f.Complete(a.Result, a.Error.Err())
		}
		if err != nil {
			return err
		}
	}
}
