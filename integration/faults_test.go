package integration_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
)

// nemesis does harm to a cluster, by a seed, and undoes it: one fault after
// another and some at once, mostly with one receiver at least always up.
type nemesis struct {
	r   *rig.Rig
	rng *rand.Rand
	up  *generate.Presence
	// pair is the time within which copies pair. What makes a receiver read late
	// lasts no longer than some of it.
	pair  time.Duration
	disks map[string]*lab.FaultyDisk // of the managers; nil without
	more  []act                      // beside those for every cluster

	mu    sync.Mutex // guards what follows
	log   []string
	done  []*incident
	downs map[string]int // how often each receiver went down
	// dead is since when a host's links were dead, until it was certainly up
	// again: a sender's TCP that repeats into a second outage notices nothing of
	// the time in between.
	dead map[string]time.Time
}

// incident is a fault that was done.
type incident struct {
	act
	host     string
	from, to time.Time // to is zero while it lasts
}

// harm is what a fault takes away.
type harm int

const (
	// receiver: a host may miss traps meanwhile, so that no other such fault may run.
	receiver harm = 1 << iota
	// machine: the processes or the disk of one host.
	machine
	links  // between the managers, or to the third vote
	third  // the third vote's process
	others // what other hosts do
	people // what operators do
	agents // their processes and links
)

// act is one fault. It returns what undoes it.
type act struct {
	name  string
	harms harm
	// limit, when set, is how long it may last at most in every ten seconds of the
	// time within which copies pair: messages over connections are stamped when they
	// are read, so a receiver that gets one later (TCP repeats after up to the double
	// of an outage) would rightly count it twice.
	limit time.Duration
	// causes are those that a switch may have which this fault brings about.
	causes []futago.Cause
	do     func(n *nemesis, host string) (undo func())
}

// settle is how long a link or a receiver may take to work again.
const settle = 500 * time.Millisecond

// run harms until the time is over, then heals everything.
func (n *nemesis) run(ctx context.Context) {
	for ctx.Err() == nil {
		first := n.pick(nil)
		undo := n.begin(first)
		var undo2 func()
		if n.rng.IntN(3) == 0 {
			n.sleep(ctx, 0, 1500*time.Millisecond)
			undo2 = n.begin(n.pick(first))
		}
		// Mostly short; sometimes longer than the time within which copies pair, or than
		// anything that anybody waits for.
		if n.rng.IntN(6) == 0 {
			n.sleep(ctx, min(n.pair, 20*time.Second), min(n.pair+6*time.Second, 31*time.Second))
		} else {
			n.sleep(ctx, 100*time.Millisecond, 4*time.Second)
		}
		if undo2 != nil && n.rng.IntN(2) == 0 {
			undo2()
			undo2 = nil
			n.sleep(ctx, 0, time.Second)
		}
		undo()
		if undo2 != nil {
			n.sleep(ctx, 0, time.Second)
			undo2()
		}
		n.sleep(ctx, 300*time.Millisecond, 3*time.Second)
	}
}

// pick chooses a fault and a host for it that may go with another one.
func (n *nemesis) pick(beside *incident) *incident {
	all := slices.Concat(acts, n.more)
	if n.disks != nil {
		all = append(all, diskActs...)
	}
	// Faults of the leader are the interesting ones.
	leader := n.r.Leader()
	for {
		i := &incident{act: all[n.rng.IntN(len(all))], host: "a"}
		if n.rng.IntN(2) == 0 {
			i.host = "b"
		}
		if n.rng.IntN(2) == 0 && leader != "" {
			i.host = leader
		}
		if beside == nil || !i.clashes(beside) {
			return i
		}
	}
}

// clashes reports whether two faults harm the same thing.
func (i *incident) clashes(o *incident) bool {
	both := i.harms & o.harms
	if i.host != o.host {
		both &^= machine
	}
	return both != 0 || i.name == o.name
}

func (n *nemesis) begin(i *incident) func() {
	n.note("%s (%s)", i.name, i.host)
	i.from = time.Now()
	n.mu.Lock()
	n.done = append(n.done, i)
	n.mu.Unlock()
	undo := i.do(n, i.host)
	once := sync.OnceFunc(func() {
		undo()
		n.note("end of %s (%s)", i.name, i.host)
		n.mu.Lock()
		i.to = time.Now()
		n.mu.Unlock()
	})
	if i.limit > 0 {
		time.AfterFunc(time.Duration(float64(i.limit)*n.pair.Seconds()/10), once)
	}
	return once
}

func (n *nemesis) start(hosts ...string) {
	for _, h := range hosts {
		n.r.Start(h)
	}
	for _, h := range hosts {
		n.ready(h)
	}
}

// ready waits until a host's receivers listen, and says that they do.
func (n *nemesis) ready(host string) {
	n.r.Ready(host)
	n.reachable(host)
}

func (n *nemesis) down(hosts ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, h := range hosts {
		n.downs[h]++
		n.up.Down(memberOn(h), time.Now())
	}
}

func (n *nemesis) linksDead(host string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.dead[host].IsZero() {
		n.dead[host] = time.Now()
	}
}

// reachable says that a host can be reached again: at once, or, if its links were
// dead, once a sender's TCP must have noticed. It goes on writing into a connection
// that nobody has any more until its next repetition, which is at most as far away as
// it has been without an answer.
func (n *nemesis) reachable(host string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	off, dead := n.dead[host]
	if !dead {
		n.up.Up(memberOn(host), time.Now())
		return
	}
	at := n.downs[host]
	time.AfterFunc(time.Since(off)+settle, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.downs[host] == at {
			delete(n.dead, host)
			n.up.Up(memberOn(host), time.Now())
		}
	})
}

func (n *nemesis) must(err error) {
	n.r.TB.Helper()
	if err != nil {
		n.r.TB.Fatalf("nemesis: %v", err)
	}
}

func (n *nemesis) note(format string, args ...any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.log = append(n.log, time.Now().UTC().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

// story is what was done, line by line.
func (n *nemesis) story() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return strings.Join(n.log, "\n")
}

// pause waits a random time up to most, also when no more faults are made.
func (n *nemesis) pause(most time.Duration) { n.sleep(context.Background(), 0, most) }

// sleep waits a random time between the two.
func (n *nemesis) sleep(ctx context.Context, least, most time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(least + time.Duration(n.rng.Int64N(int64(most-least)))):
	}
}
