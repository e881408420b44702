package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// agentsResult is what thousands of agents took, and got.
type agentsResult struct {
	Agents int     `json:"agents"`
	Load   float64 `json:"load_average_before"`
	// Coming is how long it took until all were enrolled and there, in seconds.
	Coming float64         `json:"coming_seconds"`
	Idle   []idleResult    `json:"idle,omitempty"`
	Orders []*ordersResult `json:"orders,omitempty"`
	Wide   []*wideResult   `json:"wide,omitempty"`
	Moves  []*moveResult   `json:"moves,omitempty"`
	// Runs are all that ended, and Recorded those that each manager has as ended.
	Runs     int   `json:"runs"`
	Recorded []int `json:"recorded"`
}

// idleResult is what a manager's host takes while nothing happens but polls.
type idleResult struct {
	Member futago.MemberID `json:"member"`
	Leads  bool            `json:"leads"`
	CPU    float64         `json:"cpu_cores"`
	Memory memory          `json:"memory"`
}

// agentSuite is a cluster with agents.
type agentSuite struct {
	*testCluster
	o     *options
	crowd *crowd
	api   *client.Client    // to the first leader
	kinds []simagent.Manner // by agent
	nodes map[simagent.Manner][]futago.FacilityID
	out   agentsResult
}

// others are how many of a hundred agents do not have their polls held: so many of them
// are woken, so many are not.
const others = 5

func suiteAgents(ctx context.Context, o *options) (err error) {
	s := &agentSuite{o: o, nodes: map[simagent.Manner][]futago.FacilityID{}, out: agentsResult{Agents: o.agents, Load: report.LoadAverage()}}
	if s.testCluster, err = newCluster(ctx, o, filepath.Join(o.dir, "cluster")); err != nil {
		return err
	}
	defer s.stop()
	defer func() { s.crowd.stop() }()
	if err := s.populate(ctx); err != nil {
		return fmt.Errorf("bring the agents up: %w", err)
	}
	defer s.api.Close()
	for _, step := range []struct {
		name string
		run  func(context.Context) error
	}{
		{"idle", s.idle},
		{"held", s.orders(ordersResult{Name: "long polls", Goal: "to the agent p50 < 20 ms, p99 < 200 ms", Rate: 20, N: 400}, simagent.Held)},
		{"woken", s.orders(ordersResult{Name: "polls every 30 s, with datagrams", Goal: "to the agent < 100 ms", Rate: 20, N: 200}, simagent.Woken)},
		{"plain", s.orders(ordersResult{Name: "polls every 30 s, without", Rate: 20, N: 200}, simagent.Plain)},
		{"many", s.orders(ordersResult{Name: "long polls, many orders", Goal: "500/s, all of them", Rate: 500, N: 10_000}, simagent.Held)},
		{"wide", s.wide},
		{"switch", s.move("planned switch", s.handOver)},
		{"kill", s.move("leader killed", s.killLeader)},
	} {
		if o.loads != "" && !among(step.name, o.loads) {
			continue
		}
		if err := s.profiled(ctx, step.name, step.run); err != nil {
			return errors.Join(fmt.Errorf("%s: %w", step.name, err), save(ctx, o, "agents", &s.out)) // what there is took minutes
		}
	}
	return errors.Join(s.audit(ctx), save(ctx, o, "agents", &s.out))
}

// profileSeconds is how much of a step is profiled, unless -seconds says more.
const profileSeconds = 10

func (s *agentSuite) profiled(ctx context.Context, name string, run func(context.Context) error) error {
	seconds := max(profileSeconds, s.o.seconds)
	done := make(chan struct{})
	go func() {
		defer close(done)
		if s.o.profile != "" {
			s.profileAll(ctx, s.o.profile, load{Name: name, seconds: seconds})
		}
	}()
	err := run(ctx)
	<-done
	return err
}

// populate makes a node for each agent, and has all of them enrol.
func (s *agentSuite) populate(ctx context.Context) error {
	n, err := s.leader(ctx)
	if err != nil {
		return err
	}
	if s.api, err = s.remote(ctx, n); err != nil {
		return err
	}
	var r futago.Repository
	for i := range s.o.agents {
		manner := simagent.Held
		switch place := i % 100; {
		case place < others:
			manner = simagent.Woken
		case place < 2*others:
			manner = simagent.Plain
		}
		node := simagent.Node(i)
		r.Nodes, s.kinds = append(r.Nodes, node), append(s.kinds, manner)
		s.nodes[manner] = append(s.nodes[manner], node.ID)
	}
	held := s.nodes[simagent.Held]
	r.Scopes = []futago.Scope{{ID: wideScope, Nodes: held[:min(len(held), wideNodes)]}, {ID: heldScope, Nodes: held}}
	if err := s.api.Do(ctx, http.MethodPut, "/api/v1/repository", newKey(), r, nil); err != nil {
		return err
	}
	var t httpapi.JoinToken
	admits := httpapi.NewAgentToken{Agents: 2 * s.o.agents} // one whose answer is lost enrols again
	if err := s.api.Do(ctx, http.MethodPost, "/api/v1/agent-tokens", newKey(), admits, &t); err != nil {
		return err
	}
	if s.crowd, err = startCrowd(ctx, filepath.Join(s.root, "agents.log")); err != nil {
		return err
	}
	began := time.Now()
	if err := s.crowd.begin(t.Token, s.kinds); err != nil {
		return err
	}
	came, err := s.awaitAgents(ctx, began, simagent.Held, simagent.Woken, simagent.Plain)
	if err != nil {
		return err
	}
	s.out.Coming = slices.Max(came).Seconds()
	return nil
}

// awaitAgents returns how long after a time each agent of some kinds has come, once all are there.
func (s *agentSuite) awaitAgents(ctx context.Context, since time.Time, kinds ...simagent.Manner) (came []time.Duration, err error) {
	err = eventually(ctx, 5*time.Minute, func() error {
		at, err := s.crowd.came()
		if err != nil {
			return err
		}
		came = came[:0]
		away := 0
		for i, t := range at {
			switch {
			case !slices.Contains(kinds, s.kinds[i]):
			case t.After(since):
				came = append(came, t.Sub(since))
			default:
				away++
			}
		}
		if away > 0 || len(at) == 0 {
			return fmt.Errorf("%d agents are away, %d are there", away, len(came))
		}
		return nil
	})
	return came, err
}

// Times of a step in which nothing happens.
const (
	calm       = 5 * time.Second
	idleLength = 50 * time.Second // polls end evenly, also those of agents that have just come
)

func (s *agentSuite) idle(ctx context.Context) error {
	if err := sleep(ctx, calm); err != nil {
		return err
	}
	l, err := s.leader(ctx)
	if err != nil {
		return err
	}
	use := s.startUse(ctx)
	if err := sleep(ctx, idleLength); err != nil {
		return err
	}
	leader, standby, _ := use()
	for _, n := range s.testCluster.nodes {
		r := idleResult{Member: n.member, Leads: n == l, CPU: standby, Memory: treeMemory(n.proc.cmd.Process.Pid)}
		if r.Leads {
			r.CPU = leader
		}
		s.out.Idle = append(s.out.Idle, r)
	}
	return nil
}

// sleep returns early, with an error, when ctx ends.
func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// audit compares what the agents did with what both managers recorded.
func (s *agentSuite) audit(ctx context.Context) error {
	dbs, err := openDatabases(s.testCluster)
	if err != nil {
		return err
	}
	defer dbs.close()
	s.out.Recorded = make([]int, len(dbs))
	return eventually(ctx, 10*time.Second, func() error {
		for i, d := range dbs {
			const ended = 2 // see store.runStates
			if err := d.db.QueryRowContext(ctx, "SELECT count(*) FROM runs WHERE state = ?", ended).Scan(&s.out.Recorded[i]); err != nil {
				return err
			}
			if s.out.Recorded[i] != s.out.Runs {
				return fmt.Errorf("manager %s has %d runs that ended, and there were %d", s.testCluster.nodes[i].member, s.out.Recorded[i], s.out.Runs)
			}
		}
		return nil
	})
}

// killLeader kills the process of the leading manager. Its controller starts another.
func (s *agentSuite) killLeader(_ context.Context, leader *node) error {
	children := lab.Children(leader.proc.cmd.Process.Pid)
	if len(children) != 1 {
		return fmt.Errorf("the controller has %d children", len(children))
	}
	return kill(children[0])
}

func (s *agentSuite) handOver(ctx context.Context, leader *node) error {
	api, err := leader.api()
	if err != nil {
		return err
	}
	defer api.Close()
	return api.Do(ctx, http.MethodPost, "/api/v1/switch", newKey(), nil, nil)
}
