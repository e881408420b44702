// Package listener is the action layer of guest probes on a hypervisor host. It connects to
// the host's guests, keeps their wanted probes loaded, and passes their records to failover
// group monitors and to the leader. It trusts nothing that a guest sends.
package listener

import (
	"context"
	"crypto/rand"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/loglimit"
	"github.com/futago/futago/internal/host/sleep"
)

const (
	// interval is that of scans for guests, heartbeats, and reports without events.
	interval      = time.Second
	reportTimeout = 10 * time.Second
	// maxQueued events wait for the leader. Only errors may use the second half.
	maxQueued = 10_000
)

// Options configure a Listener.
type Options struct {
	Hypervisor guest.Hypervisor
	// Report makes one attempt to reach the leader.
	Report func(context.Context, guest.Report) (guest.Reply, error)
	Logger *slog.Logger
}

// Listener serves the guests of one host. It is safe for concurrent use.
type Listener struct {
	o        Options
	life     context.Context
	tasks    sync.WaitGroup
	news     chan struct{}
	scanning sync.Mutex // taken before mu

	mu       sync.Mutex // guards the rest, and the state of sessions and watches
	sessions map[string]*session
	plans    map[string]*plan // kept while the guest's sockets exist, so a restart needs no leader
	watches  map[*Watch]bool
	queue    []guest.Event
}

// plan is a guest.Plan with the names of its probes by revision.
type plan struct {
	guest.Plan
	names map[string]string
}

// Start runs a listener until ctx is done. Without guests it sends nothing.
func Start(ctx context.Context, o Options) *Listener {
	l := &Listener{o: o, life: ctx, news: make(chan struct{}, 1), sessions: map[string]*session{}, plans: map[string]*plan{}, watches: map[*Watch]bool{}}
	l.tasks.Go(func() {
		for l.scan(); sleep.For(ctx, interval); {
			l.scan()
		}
		l.scanning.Lock() // a monitor's scan may still be adding a task
		defer l.scanning.Unlock()
	})
	l.tasks.Go(func() { l.report(ctx) })
	return l
}

// Wait returns when the listener has stopped. The probes stay loaded.
func (l *Listener) Wait() { l.tasks.Wait() }

func (l *Listener) scan() {
	l.scanning.Lock()
	defer l.scanning.Unlock()
	names := l.o.Hypervisor.Guests()
	l.mu.Lock()
	maps.DeleteFunc(l.plans, func(name string, _ *plan) bool { return l.sessions[name] == nil && !slices.Contains(names, name) })
	names = slices.DeleteFunc(names, func(name string) bool { return l.sessions[name] != nil })
	free := guest.MaxGuests - len(l.sessions)
	if len(l.sessions) > 0 || len(l.queue) > 0 {
		signal(l.news)
	}
	l.mu.Unlock()
	for _, name := range names {
		if free == 0 || l.life.Err() != nil {
			return
		}
		stream, channel, err := l.o.Hypervisor.Connect(l.life, name)
		if err != nil { // a stopped machine leaves its sockets behind
			l.o.Logger.Debug("cannot connect to a guest", "guest", name, "err", err)
			continue
		}
		s := newSession(l, name, channel)
		l.mu.Lock()
		l.sessions[name] = s
		l.mu.Unlock()
		free--
		signal(l.news)
		l.tasks.Go(func() { s.run(l.life, stream) })
	}
}

// enqueue reports whether the event was queued for the leader. The caller holds mu.
func (l *Listener) enqueue(name string, r guest.Record) bool {
	if len(l.queue) >= maxQueued || len(l.queue) >= maxQueued/2 && r.Severity > futago.SeverityError {
		return false
	}
	l.queue = append(l.queue, guest.Event{Record: r, Guest: name, At: time.Now().UTC()})
	signal(l.news)
	return true
}

// report repeats each batch of events under the same number until the leader has stored it.
func (l *Listener) report(ctx context.Context) {
	r, repeated := guest.Report{Stream: rand.Text()}, loglimit.New(time.Now)
	for {
		select {
		case <-l.news:
		case <-ctx.Done():
			return
		}
		l.fill(&r)
		attempt, cancel := context.WithTimeout(ctx, reportTimeout)
		reply, err := l.o.Report(attempt, r)
		cancel()
		if err != nil && ctx.Err() == nil {
			if left, due := repeated.Due(err.Error()); due {
				l.o.Logger.Warn("cannot report guest probes", "err", err, "repeated", left)
			}
		}
		if err == nil {
			l.accept(&r, reply)
		}
		if err != nil || reply.Hold {
			sleep.For(ctx, interval/2)
		}
	}
}

func (l *Listener) fill(r *guest.Report) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(r.Events) == 0 {
		r.Events = slices.Clone(l.queue[:min(len(l.queue), guest.MaxEvents)])
		r.Number++
	}
	r.Guests = nil
	for _, s := range l.sessions {
		r.Guests = append(r.Guests, s.status())
	}
}

func (l *Listener) accept(r *guest.Report, reply guest.Reply) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !reply.Hold {
		l.queue, r.Events = slices.Delete(l.queue, 0, len(r.Events)), nil
	}
	if len(l.queue) > 0 {
		signal(l.news)
	}
	for _, p := range reply.Plans {
		if s := l.sessions[p.Guest]; s != nil {
			names := map[string]string{}
			for i := range p.Probes {
				names[p.Probes[i].Revision()] = p.Probes[i].Name
			}
			l.plans[p.Guest] = &plan{p, names}
			clear(s.quotas)
			signal(s.wake)
		}
	}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
