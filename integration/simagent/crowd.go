package simagent

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/agent/runs"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Manner is how an agent hears of orders.
type Manner string

// The manners.
const (
	Held  Manner = "held"  // its polls are held until there is one
	Woken Manner = "woken" // it polls now and then, and at once after a datagram
	Plain Manner = "plain" // it polls now and then
)

// Node is the node that agent number i of a [Crowd] serves. Its address is one of this host.
func Node(i int) futago.Node {
	return futago.Node{
		ID: futago.FacilityID(fmt.Sprintf("n%05d", i)), Platform: futago.PlatformLinux,
		Addresses: []netip.Addr{netip.AddrFrom4([4]byte{127, 100, byte(i >> 8), byte(i)})},
	}
}

// Ran is what became of an order, by the clock of this host.
type Ran struct {
	Run                 string
	Got, Granted, Ended time.Time
	Problem             string // why it did not end
}

// Crowd is many agents in one process. They use the way to the managers that real ones do,
// and report each run as ended once it was granted.
type Crowd struct {
	mu   sync.Mutex  // guards what follows
	came []time.Time // by agent: since when managers answer it without a failure
	ran  []Ran

	enrolling chan struct{} // one element for each agent that does
}

// enrolling is how many agents enrol at the same time. Real ones have processors of their own. Here
// thousands would wait for each other until all of their time-outs have passed, and do the same again.
// enrolTries is how often each asks managers that do not serve now.
const (
	enrolling  = 64
	enrolTries = 20
)

// Run enrols an agent for each element of manners by one token, and has them serve until
// ctx ends.
func (c *Crowd) Run(ctx context.Context, token string, manners []Manner) error {
	c.mu.Lock()
	c.came = make([]time.Time, len(manners))
	c.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	c.enrolling = make(chan struct{}, enrolling)
	for i, manner := range manners {
		c.enrolling <- struct{}{}
		wg.Go(func() {
			m, err := c.member(ctx, token, i, manner)
			<-c.enrolling
			if err != nil {
				cancel(fmt.Errorf("agent %d: %w", i, err))
				return
			}
			m.serve(ctx)
		})
	}
	wg.Wait()
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// Came returns since when each agent has been answered without a failure, the zero time for one
// that is away.
func (c *Crowd) Came() []time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]time.Time(nil), c.came...)
}

// Take returns what ran since the last call.
func (c *Crowd) Take() []Ran {
	c.mu.Lock()
	defer c.mu.Unlock()
	ran := c.ran
	c.ran = nil
	return ran
}

// member is one agent of a crowd.
type member struct {
	crowd    *Crowd
	number   int
	node     futago.Node
	manner   Manner
	cfg      config.Agent
	instance string
	up       *uplink.Uplink
	door     *net.UDPConn // nil for those that are not woken
	awake    chan struct{}
	manager  string              // who gave the last orders
	ordered  map[string]struct{} // runs that were begun
	fresh    []chan struct{}     // each is closed when a run of the last poll is over
	runs     sync.WaitGroup
}

func (c *Crowd) member(ctx context.Context, token string, i int, manner Manner) (*member, error) {
	m := &member{crowd: c, number: i, node: Node(i), manner: manner, instance: rand.Text(), awake: make(chan struct{}, 1), ordered: map[string]struct{}{}}
	a, err := Enrol(ctx, token, string(m.node.ID))
	for tries := 1; err != nil; tries++ { // somebody else's haste must not end the crowd
		if !uplink.Passing(err) && futago.CodeOf(err) != "" || tries == enrolTries || ctx.Err() != nil {
			return nil, err
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
		a, err = Enrol(ctx, token, string(m.node.ID))
	}
	a.Close()
	m.cfg = config.DefaultAgent()
	if manner != Held {
		m.cfg.Hold = 0
	}
	m.up = uplink.New(uplink.Options{Managers: a.Managers, TLS: a.TLS(), Idle: m.cfg.Idle()})
	if manner == Woken {
		if m.door, err = net.ListenUDP("udp", &net.UDPAddr{IP: m.node.Addresses[0].AsSlice(), Port: futago.DefaultAwakePort}); err != nil {
			return nil, err
		}
		m.runs.Go(m.listen)
	}
	return m, nil
}

func (m *member) serve(ctx context.Context) {
	polls.Run(ctx, polls.Options{Agent: m, Managers: m.up, Hold: m.cfg.Hold.D(), Interval: m.cfg.Interval.D(), Awake: m.awake})
	if m.door != nil {
		m.door.Close()
	}
	m.runs.Wait()
	m.up.Close()
}

// listen ends when the door is closed.
func (m *member) listen() {
	var b [16]byte
	for {
		if _, err := m.door.Read(b[:]); err != nil {
			return
		}
		select {
		case m.awake <- struct{}{}:
		default:
		}
	}
}

// Say implements [polls.Agent].
func (m *member) Say(context.Context, func()) futago.AgentPoll {
	p := futago.AgentPoll{
		Instance: m.instance, Version: "simulated", Platform: m.node.Platform, Now: time.Now(), HostNames: []string{string(m.node.ID)},
		Addresses: m.node.Addresses, Interval: m.cfg.Interval,
	}
	if m.manner == Woken {
		p.AwakePort = futago.DefaultAwakePort
	}
	return p
}

// Take implements [polls.Agent]: it begins what is ordered.
func (m *member) Take(ctx context.Context, manager string, _ *futago.AgentPoll, in *polls.Answer) polls.Taken {
	if m.manager != manager {
		m.manager = manager
		m.crowd.note(m.number, time.Now())
	}
	m.up.SetSpread(in.Spread.D())
	got, taken := time.Now(), polls.Known
	m.fresh = nil
	for _, raw := range in.Topics {
		var t futago.Topic
		if err := json.Unmarshal(raw, &t); err != nil || t.Run == nil {
			continue
		}
		run := t.Run.Run
		if _, known := m.ordered[run]; known {
			continue
		}
		m.ordered[run], taken = struct{}{}, polls.New
		over := make(chan struct{})
		m.fresh = append(m.fresh, over)
		m.runs.Go(func() {
			defer close(over)
			m.run(ctx, Ran{Run: run, Got: got})
		})
	}
	return taken
}

// Fail implements [polls.Agent].
func (m *member) Fail(_ error, alone bool) {
	m.manager = ""
	if alone {
		m.crowd.note(m.number, time.Time{})
	}
}

func (c *Crowd) note(agent int, came time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.came[agent] = came
}

// Settle implements [polls.Agent], as [runs.Runs.Settle] does.
func (m *member) Settle(ctx context.Context) {
	late := time.After(runs.Patience)
	for _, over := range m.fresh {
		select {
		case <-over:
		case <-late:
			return
		case <-ctx.Done():
			return
		}
	}
}

// run asks for the start, and reports the end at once.
func (m *member) run(ctx context.Context, r Ran) {
	var g futago.RunGrant
	s := futago.RunStart{Run: r.Run, Facility: m.node.ID, Request: rand.Text(), Instance: m.instance, At: time.Now()}
	err := m.up.Send(ctx, "/agent/v1/runs/start", s, &g)
	if err == nil && !g.Granted {
		err = errors.New(g.Reason)
	}
	if err == nil {
		r.Granted = time.Now()
		err = m.up.Send(ctx, "/agent/v1/runs/end", futago.RunResult{
			Run: r.Run, Facility: m.node.ID, Request: s.Request, End: futago.RunExited, StartedAt: r.Granted, EndedAt: time.Now(),
		}, nil)
		r.Ended = time.Now()
	}
	if err != nil {
		r.Problem = err.Error()
	}
	m.crowd.mu.Lock()
	defer m.crowd.mu.Unlock()
	m.crowd.ran = append(m.crowd.ran, r)
}
