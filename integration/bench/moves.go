package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// wideResult is one job on many nodes, in milliseconds from the request that starts its
// session.
type wideResult struct {
	Nodes  int     `json:"nodes"`
	First  float64 `json:"first_start_ms"`
	Last   float64 `json:"last_start_ms"`
	Ended  float64 `json:"ended_ms"`  // the last result was committed
	Closed float64 `json:"closed_ms"` // the session was seen to have ended
}

const (
	wideScope  futago.FacilityID = "WIDE"
	heldScope  futago.FacilityID = "HELD" // all nodes whose agents' polls are held
	wideUnit   futago.JobID      = "wide"
	wideNodes                    = 1000
	wideRounds                   = 5
)

// wide starts a job on many nodes several times, and once on nearly all.
func (s *agentSuite) wide(ctx context.Context) error {
	held := len(s.nodes[simagent.Held])
	if err := s.startWide(ctx, wideScope, min(wideNodes, held), wideRounds); err != nil {
		return err
	}
	return s.startWide(ctx, heldScope, held, 1)
}

func (s *agentSuite) startWide(ctx context.Context, scope futago.FacilityID, nodes, rounds int) error {
	u := futago.JobUnit{Job: futago.Job{ID: wideUnit, Jobs: []futago.Job{{ID: "all", On: string(scope), Run: &futago.JobCommand{Command: "true"}}}}}
	if err := s.api.Do(ctx, http.MethodPut, client.JobsPath+"/"+string(wideUnit), newKey(), u, nil); err != nil {
		return err
	}
	for range rounds {
		if _, err := s.crowd.take(); err != nil {
			return err
		}
		r := &wideResult{Nodes: nodes}
		began := time.Now()
		since := func(t time.Time) float64 { return float64(t.Sub(began).Microseconds()) / 1000 }
		var started httpapi.StartedSession
		if err := s.api.Do(ctx, http.MethodPost, client.SessionsPath, newKey(), httpapi.NewSession{Unit: wideUnit}, &started); err != nil {
			return err
		}
		ran, err := s.gather(ctx, r.Nodes)
		if err != nil {
			return err
		}
		for i, x := range ran {
			if x.Problem != "" {
				return fmt.Errorf("%s: %s", x.Run, x.Problem)
			}
			if i == 0 {
				r.First = since(x.Granted)
			}
			r.First, r.Last, r.Ended = min(r.First, since(x.Granted)), max(r.Last, since(x.Granted)), max(r.Ended, since(x.Ended))
		}
		err = eventually(ctx, 10*time.Second, func() error {
			p, err := s.api.Sessions(ctx, futago.SessionQuery{Unit: wideUnit, Open: true})
			if err == nil && len(p.Sessions) > 0 {
				err = fmt.Errorf("session %s is open still", started.ID)
			}
			return err
		})
		if err != nil {
			return err
		}
		r.Closed = since(time.Now())
		s.out.Runs += len(ran)
		s.out.Wide = append(s.out.Wide, r)
		if err := sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	return nil
}

// moveResult is the return of all agents to another leader.
type moveResult struct {
	Name string `json:"name"`
	// Back is when those agents whose polls are held were back. The others come with their
	// next poll.
	Back report.Times `json:"back"`
	// Before and Meanwhile are writes of another client, one after the other, until all agents
	// were back; it repeats one that fails, and the longest has the switch in it.
	Before    report.Times `json:"writes_before"`
	Meanwhile report.Times `json:"writes_meanwhile"`
	// CPU is the processor time that the return took, in seconds: that of the host which led
	// before, of the one that leads now, and of all agents.
	CPU [3]float64 `json:"cpu_seconds"`
	// Longest are the longest of Meanwhile, the longest first, in milliseconds.
	Longest []float64 `json:"longest_ms"`
}

// beforeMove is how long is written before a switch, for comparison.
const beforeMove = 5 * time.Second

// move returns a step in which the leadership goes to the other manager.
func (s *agentSuite) move(name string, how func(context.Context, *node) error) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := s.awaitFull(ctx, time.Minute); err != nil {
			return err
		}
		leader, err := s.leader(ctx)
		if err != nil {
			return err
		}
		r := &moveResult{Name: name}
		w, err := s.startWriter(ctx, leader)
		if err != nil {
			return err
		}
		defer w.stop()
		if err := sleep(ctx, beforeMove); err != nil {
			return err
		}
		r.Before = report.Summarise(w.take())
		use, began := s.startUse(ctx), time.Now()
		if err := how(ctx, leader); err != nil {
			return err
		}
		back, err := s.awaitAgents(ctx, began, simagent.Held)
		if err != nil {
			return err
		}
		before, now, agents := use()
		for i, cores := range []float64{before, now, agents} {
			r.CPU[i] = max(0, cores*time.Since(began).Seconds())
		}
		took := w.take()
		r.Back, r.Meanwhile = report.Summarise(back), report.Summarise(took)
		slices.SortFunc(took, func(a, b time.Duration) int { return int(b - a) })
		for _, d := range took[:min(len(took), 5)] {
			r.Longest = append(r.Longest, float64(d.Microseconds())/1000)
		}
		s.out.Moves = append(s.out.Moves, r)
		return nil
	}
}

// writer makes one change after the other. It asks the manager that will lead, which sends it
// on to the leader, and repeats each change until it is acknowledged.
type writer struct {
	cancel context.CancelFunc
	wg     sync.WaitGroup
	mu     sync.Mutex // guards took
	took   []time.Duration
}

// writePause is between two changes.
const writePause = 5 * time.Millisecond

func (s *agentSuite) startWriter(ctx context.Context, leader *node) (*writer, error) {
	n := s.testCluster.nodes[0]
	if n == leader {
		n = s.testCluster.nodes[1]
	}
	api, err := s.remote(ctx, n)
	if err != nil {
		return nil, err
	}
	w := &writer{}
	ctx, w.cancel = context.WithCancel(ctx)
	w.wg.Go(func() {
		defer api.Close()
		for ctx.Err() == nil {
			began, key := time.Now(), newKey()
			for ctx.Err() == nil && api.Do(ctx, http.MethodPost, "/api/v1/tokens", key, benchToken, nil) != nil {
				_ = sleep(ctx, writePause)
			}
			if ctx.Err() != nil {
				return
			}
			w.mu.Lock()
			w.took = append(w.took, time.Since(began))
			w.mu.Unlock()
			_ = sleep(ctx, writePause)
		}
	})
	return w, nil
}

// take returns how long each change took since the last call.
func (w *writer) take() []time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	took := w.took
	w.took = nil
	return took
}

func (w *writer) stop() {
	w.cancel()
	w.wg.Wait()
}
