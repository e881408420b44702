package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/sampler"
	"github.com/futago/futago/internal/futago"
)

// trapRate is how many numbered traps go to both managers in a second.
const trapRate = 200

// traps are those of one round.
type traps struct {
	g      *generate.Generator
	run    uint32
	cancel context.CancelFunc
	done   chan error
	once   sync.Once
	err    error
}

func startTraps(t *testing.T, r *rig.Rig, run uint32) *traps {
	t.Helper()
	g, err := generate.New(generate.Config{
		Plan:    generate.Plan{Seed: uint64(run), Rate: trapRate, Duration: 5 * time.Minute, Mix: generate.EvenMix(generate.SyslogBSD)},
		Targets: []generate.Target{r.Target("a"), r.Target("b")}, Network: r.Lab.Host("d1"), Run: run,
	})
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	s := &traps{g: g, run: run, cancel: cancel, done: make(chan error, 1)}
	go func() { s.done <- g.Run(ctx) }()
	return s
}

// stop returns when the last trap is sent.
func (s *traps) stop() error {
	s.once.Do(func() {
		s.cancel()
		if err := <-s.done; !errors.Is(err, context.Canceled) {
			s.err = fmt.Errorf("the traps ended early: %w", err)
		}
	})
	return s.err
}

// judge compares what was sent with what a manager has recorded after the event
// with the id after, and returns the id of the newest.
func (s *traps) judge(t *testing.T, p *pair, r *round, host string, undone time.Time) {
	t.Helper()
	received := map[uint32][]futago.MemberID{}
	c := p.Client("a")
	defer c.Close()
	for {
		page, err := c.Events(t.Context(), futago.EventQuery{Ascending: true, After: p.seen, Limit: futago.MaxPage})
		must(t, err)
		for _, e := range page.Events {
			p.seen = e.ID
			run, n, ok := generate.FindMark([]byte(e.Trap.Message))
			if !ok || run != s.run {
				continue
			}
			for _, receipt := range e.Receipts {
				received[n] = append(received[n], receipt.Member)
			}
		}
		if len(page.Events) == 0 && page.Complete {
			break
		}
	}
	var heard []time.Time // by the host of the fault
	for _, c := range s.g.Journal().Copies() {
		if string(c.Member) != host {
			r.Traps++
			if len(received[c.Number]) == 0 {
				r.Lost++
			}
		} else if slices.Contains(received[c.Number], c.Member) {
			heard = append(heard, time.Unix(0, c.At))
		}
	}
	r.Deaf = milliseconds(sampler.Silence(heard, r.At, undone))
	if r.Lost > 0 {
		t.Errorf("%d of %d traps are recorded nowhere", r.Lost, r.Traps)
	}
}
