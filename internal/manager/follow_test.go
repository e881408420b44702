package manager_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// writer is an agent whose command writes numbers until it is told to end.
type writer struct {
	*simagent.Agent
	at    netip.Addr
	run   string
	text  []byte
	order string // by which it sends its output
	sent  uint64
	end   atomic.Bool
}

// write does so, and reports the end.
func (w *writer) write(ctx context.Context) error {
	for !w.end.Load() {
		w.text = fmt.Appendf(w.text, "%d\n", len(w.text))
		o, err := w.Poll(ctx, w.at, 50*time.Millisecond)
		if err != nil {
			if ctx.Err() != nil {
				return err
			}
			continue // the managers are at their switch
		}
		for _, t := range o.Topics {
			if t.Follow != nil && t.Number != w.order {
				w.order, w.sent = t.Number, t.Follow.From.Stdout
			}
		}
		if w.order == "" {
			continue
		}
		part := futago.OutputPart{Run: w.run, Stream: futago.Stdout, Offset: w.sent, Data: w.text[w.sent:], Order: w.order}
		if w.Call(ctx, "/agent/v1/runs/output", []futago.OutputPart{part}, nil) == nil {
			w.sent = uint64(len(w.text))
		}
	}
	// What nobody was sent live is in the result.
	w.text = append(w.text, "the end"...)
	return w.Call(ctx, "/agent/v1/runs/end", futago.RunResult{
		Run: w.run, Facility: "web1", Request: "r", End: futago.RunExited, Stdout: futago.Output{Size: uint64(len(w.text)), Tail: w.text},
	}, nil)
}

// TestFollowRun_OverASwitch has both managers asked for the output of a run while leadership
// goes over: neither loses a byte, and none comes twice.
func TestFollowRun_OverASwitch(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	ctx := t.Context()
	leader := s.leader(futago.MemberA)
	at := netip.MustParseAddr("192.0.2.1")
	s.must(s.putNode(leader, futago.Node{ID: "web1", Platform: futago.PlatformLinux, HostNames: []string{"web1"}, Addresses: []netip.Addr{at}}))
	a, err := simagent.Enrol(ctx, s.agentToken(leader, map[string]any{}), "web1")
	s.must(err)
	defer a.Close()
	w := &writer{Agent: a, at: at, run: s.order(leader, httpapi.NewRuns{Nodes: []futago.FacilityID{"web1"}, Command: "x"}) + ":web1"}

	type heard struct {
		bytes.Buffer
		states []string
		begun  chan struct{} // closed when the reader has heard something
		length atomic.Int64
		done   chan error
	}
	readers := map[futago.MemberID]*heard{}
	for id := range s.running {
		h := &heard{done: make(chan error, 1), begun: make(chan struct{})}
		readers[id] = h
		go func() {
			h.done <- s.client(id, func(c *client.Client) error {
				return c.FollowRun(ctx, w.run, futago.OutputPlace{}, func(n futago.RunNews) error {
					if n.Part == nil {
						if h.states = append(h.states, string(n.State)); len(h.states) == 1 {
							close(h.begun)
						}
						return nil
					}
					if n.Part.Offset != uint64(h.Len()) {
						return fmt.Errorf("a part at %d, after %d bytes", n.Part.Offset, h.Len())
					}
					h.Write(n.Part.Data)
					h.length.Store(int64(h.Len()))
					return nil
				})
			})
		}()
	}
	for _, h := range readers {
		select {
		case <-h.begun:
		case err := <-h.done:
			t.Fatal(err)
		}
	}
	more := func(what string) {
		t.Helper()
		for id, h := range readers {
			from := h.length.Load()
			s.require(fmt.Sprintf("output %s at manager %s", what, id), func() error {
				if h.length.Load() > from {
					return nil
				}
				return errors.New("nothing comes")
			})
		}
	}
	_, err = a.Poll(ctx, at, 0)
	s.must(err)
	var g futago.RunGrant
	s.must(a.Call(ctx, "/agent/v1/runs/start", futago.RunStart{Run: w.run, Facility: "web1", Request: "r", Instance: a.ID}, &g))
	written := make(chan error, 1)
	go func() { written <- w.write(ctx) }()
	more("before the switch")
	s.must(s.client(leader, func(c *client.Client) error { return c.Do(ctx, http.MethodPost, "/api/v1/switch", newKey(), nil, nil) }))
	s.eventually("the other manager leads", func() error {
		if now := s.leader(leader); now == leader {
			return errors.New("it does not")
		}
		return nil
	})
	more("after the switch")
	w.end.Store(true)
	s.must(<-written)
	for id, h := range readers {
		if err := <-h.done; err != nil || !bytes.Equal(h.Bytes(), w.text) {
			t.Errorf("manager %s told %q of %q, %v", id, h.String(), w.text, err)
		}
		if all := strings.Join(h.states, " "); !strings.HasPrefix(all, "ordered granted") || !strings.HasSuffix(all, "granted ended") {
			t.Errorf("manager %s told the states %s", id, all)
		}
	}
}
