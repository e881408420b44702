package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"syscall"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// ordersResult is a stream of orders, each on a node of its own. Times count from when the
// client had to send the order.
type ordersResult struct {
	Name string  `json:"name"`
	Goal string  `json:"goal,omitempty"`
	Rate float64 `json:"per_second"`
	N    int     `json:"orders"`
	// Confirmed is until the client heard that the order is in the log, Got until the agent
	// had it, Granted until it might start, and Ended until its result was committed.
	Confirmed report.Times `json:"confirmed"`
	Got       report.Times `json:"got"`
	Granted   report.Times `json:"granted"`
	Ended     report.Times `json:"ended"`
	// Took is from the first order to the last result, in seconds.
	Took    float64 `json:"took_seconds"`
	CPU     float64 `json:"cpu_cores"` // of the leader's host, meanwhile
	Standby float64 `json:"cpu_cores_standby"`
	Crowd   float64 `json:"cpu_cores_agents"` // of all of them
	Missing int     `json:"missing"`
	Problem string  `json:"problem,omitempty"`
}

// ordersPatience is how long orders may take after the last one was sent: longer than the
// agents' interval.
const ordersPatience = 45 * time.Second

// orders returns a step that sends orders at a steady rate, whatever becomes of the earlier ones.
func (s *agentSuite) orders(r ordersResult, manner simagent.Manner) func(context.Context) error {
	return func(ctx context.Context) error {
		if s.o.rate > 0 && r.Rate > 20 {
			r.N, r.Rate = int(float64(r.N)*s.o.rate/r.Rate), s.o.rate
		}
		s.out.Orders = append(s.out.Orders, &r)
		if _, err := s.crowd.take(); err != nil {
			return err
		}
		use := s.startUse(ctx)
		began := time.Now()
		due, err := s.send(ctx, &r, s.nodes[manner])
		if err != nil {
			return err
		}
		ran, err := s.gather(ctx, len(due))
		if err != nil {
			r.Problem = err.Error()
		}
		r.CPU, r.Standby, r.Crowd = use()
		r.summarise(ran, due, began)
		r.Missing = r.N - r.Ended.N
		s.out.Runs += r.Ended.N
		return nil
	}
}

// startUse returns a function that tells how many cores the hosts have used since.
func (s *agentSuite) startUse(ctx context.Context) func() (leader, standby, agents float64) {
	procs := []*process{s.testCluster.nodes[0].proc, s.testCluster.nodes[1].proc, s.crowd.proc}
	if l, err := s.leader(ctx); err == nil && l == s.testCluster.nodes[1] {
		procs[0], procs[1] = procs[1], procs[0]
	}
	began, before := time.Now(), [3]time.Duration{}
	for i, p := range procs {
		before[i] = treeCPU(p.cmd.Process.Pid)
	}
	return func() (leader, standby, agents float64) {
		var cores [3]float64
		for i, p := range procs {
			cores[i] = (treeCPU(p.cmd.Process.Pid) - before[i]).Seconds() / time.Since(began).Seconds()
		}
		return cores[0], cores[1], cores[2]
	}
}

// send returns when each run that was ordered was due.
func (s *agentSuite) send(ctx context.Context, r *ordersResult, nodes []futago.FacilityID) (due map[string]time.Time, err error) {
	if len(nodes) == 0 {
		return nil, errors.New("there are no such agents")
	}
	var mu sync.Mutex // guards what follows
	due = make(map[string]time.Time, r.N)
	var confirmed []time.Duration
	var wg sync.WaitGroup
	defer wg.Wait()
	began, order := time.Now(), rand.Perm(len(nodes))
	for i := range r.N {
		at := began.Add(time.Duration((float64(i) + rand.Float64()) / r.Rate * float64(time.Second)))
		if err := sleep(ctx, time.Until(at)); err != nil {
			return nil, err
		}
		wg.Go(func() {
			node := nodes[order[i%len(nodes)]]
			var out httpapi.OrderedRuns
			err := s.api.Do(ctx, http.MethodPost, client.RunsPath, newKey(), httpapi.NewRuns{Nodes: []futago.FacilityID{node}, Command: "true"}, &out)
			took := time.Since(at)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				r.Problem = err.Error()
				return
			}
			due[out.Batch+":"+string(node)] = at
			confirmed = append(confirmed, took)
		})
	}
	wg.Wait()
	r.Confirmed = report.Summarise(confirmed)
	return due, nil
}

// gather waits for the ends of runs.
func (s *agentSuite) gather(ctx context.Context, runs int) (ran []simagent.Ran, err error) {
	err = eventually(ctx, ordersPatience, func() error {
		more, err := s.crowd.take()
		if err != nil {
			return err
		}
		if ran = append(ran, more...); len(ran) < runs {
			return fmt.Errorf("%d of %d runs have ended", len(ran), runs)
		}
		return nil
	})
	return ran, err
}

func (r *ordersResult) summarise(ran []simagent.Ran, due map[string]time.Time, began time.Time) {
	var got, granted, ended []time.Duration
	last := began
	for _, x := range ran {
		at, ours := due[x.Run]
		if x.Problem != "" || !ours {
			r.Problem = x.Run + ": " + x.Problem
			continue
		}
		got, granted, ended = append(got, x.Got.Sub(at)), append(granted, x.Granted.Sub(at)), append(ended, x.Ended.Sub(at))
		if x.Ended.After(last) {
			last = x.Ended
		}
	}
	r.Got, r.Granted, r.Ended, r.Took = report.Summarise(got), report.Summarise(granted), report.Summarise(ended), last.Sub(began).Seconds()
}

func kill(pid int) error { return syscall.Kill(pid, syscall.SIGKILL) }
