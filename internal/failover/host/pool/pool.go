// Package pool checks the real servers of one virtual service, and decides which of them
// belong in the kernel's table with which weight. It does not touch the kernel.
package pool

import (
	"context"
	"log/slog"
	"net/netip"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

const (
	// settleTime lets a handshake that preceded a drain become an active connection.
	settleTime = time.Second
	// leaveTime bounds how long a removed server keeps its connections.
	leaveTime = time.Hour

	// AwaitChecks waits firstResults at most, and stragglers more once one server is healthy.
	firstResults = time.Second
	stragglers   = 100 * time.Millisecond
)

// Options configure a pool.
type Options struct {
	Group, Resource string
	// Changed is called when a health check changes its state. It must not block.
	Changed func()
	Logger  *slog.Logger
}

// Entry is a real server in the kernel's table.
type Entry struct {
	Weight, Connections int
}

// Pool is safe for concurrent use.
type Pool struct {
	o Options

	mu      sync.Mutex
	def     futago.GroupVirtualService
	servers map[netip.AddrPort]*server
}

// server is what a pool remembers of a real server.
type server struct {
	checker *checker // nil without a health check
	// trusted keeps traffic flowing to it until its checker has a result.
	trusted bool
	exit    int64
	// drained and removed are when that happened, or zero.
	drained, removed time.Time
}

// New returns an empty pool.
func New(o Options) *Pool { return &Pool{o: o, servers: map[netip.AddrPort]*server{}} }

// Close stops all checks.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.servers {
		s.stopChecks()
	}
}

func (s *server) stopChecks() {
	if s.checker != nil {
		s.checker.stop()
		s.checker = nil
	}
}

// health returns the state of a server, ignoring a drain.
func (s *server) health() (state lb.State, detail string) {
	if s.checker == nil {
		return lb.Unchecked, ""
	}
	switch c := s.checker.Statuses()[0]; {
	case c.State == futago.CheckFailing:
		return lb.Unhealthy, lb.Clip(c.Detail)
	case c.State == futago.CheckOK, s.trusted:
		return lb.Healthy, ""
	default:
		return lb.Checking, lb.Clip(c.Detail)
	}
}

// Plan adopts a definition with its defaults and the leader's orders. Given the current table,
// it returns every server with its state and its intended entry. A drained server is returned
// as [lb.Draining]; see [Pool.Settled].
func (p *Pool) Plan(def *futago.GroupVirtualService, orders lb.Pool, table map[netip.AddrPort]Entry, now time.Time) (plan []lb.Server) {
	p.mu.Lock()
	defer p.mu.Unlock()
	otherCheck := !reflect.DeepEqual(def.Check, p.def.Check)
	p.def = *def
	planned := map[netip.AddrPort]bool{}
	add := func(at netip.AddrPort, weight int) {
		if planned[at] {
			return
		}
		planned[at] = true
		s := p.track(at, orders, table[at], otherCheck, now)
		e := lb.Server{Address: at}
		e.State, e.Detail = s.health()
		e.InTable = e.State != lb.Unhealthy || def.Check.Quiesce
		if !s.drained.IsZero() {
			e.State = lb.Draining
			// A UDP flow never closes, and moves only when its server leaves the table.
			e.InTable = e.InTable && (def.Protocol != "udp" || now.Sub(s.drained) < settleTime)
		}
		if e.State == lb.Healthy || e.State == lb.Unchecked {
			e.Weight = weight
		}
		// dh would hash connections to a server with weight 0, and then refuse them.
		e.InTable = e.InTable && (def.Scheduler != "dh" || e.Weight == weight)
		plan = append(plan, e)
	}
	for _, s := range def.RealServers {
		add(lb.AddressOf(s), *s.Weight)
	}
	if def.Scope != "" {
		for _, at := range orders.Members {
			add(at, 1)
		}
	}
	standby := netip.AddrPort{}
	if f := def.Fallback; f != nil && !planned[lb.AddressOf(*f)] {
		standby = lb.AddressOf(*f)
		// While a first result is pending, the fallback stays as it is.
		active := table[standby].Weight > 0
		if !slices.ContainsFunc(plan, func(s lb.Server) bool { return s.Weight > 0 || s.State == lb.Checking && !active }) {
			plan = append(plan, lb.Server{Address: standby, State: lb.Fallback, InTable: true, Weight: *f.Weight})
		} else {
			plan = append(plan, lb.Server{Address: standby, State: lb.Standby, InTable: p.lingers(standby, table, now)})
		}
		planned[standby] = plan[len(plan)-1].State == lb.Standby
	}
	return append(plan, p.retire(planned, standby, table, now)...)
}

// track starts, restarts and triggers the checks of a server that belongs to the service.
func (p *Pool) track(at netip.AddrPort, orders lb.Pool, e Entry, otherCheck bool, now time.Time) *server {
	s := p.servers[at]
	if s == nil || !s.removed.IsZero() {
		s = &server{exit: orders.Exits[at]}
		p.servers[at] = s
	}
	drained := slices.Contains(orders.Drained, at)
	// An enabled server was probably just restarted, so its last result proves nothing.
	if enabled := !drained && !s.drained.IsZero(); enabled || otherCheck {
		s.stopChecks()
	}
	switch {
	case !drained:
		s.drained = time.Time{}
	case s.drained.IsZero():
		s.drained = now
	}
	if s.checker == nil && p.def.Check.Type != "" {
		s.checker, s.trusted = p.startChecker(p.checkOf(&p.def, at)), e.Weight > 0
	}
	if exit := orders.Exits[at]; exit != 0 && exit != s.exit && s.checker != nil {
		s.exit = exit
		go s.checker.confirm()
	}
	return s
}

// lingers reports whether a server that is no longer wanted stays in the table with weight 0.
// It is removed only once it was seen with that weight, so no connection can arrive in between.
func (p *Pool) lingers(at netip.AddrPort, table map[netip.AddrPort]Entry, now time.Time) bool {
	s := p.servers[at]
	if s == nil || s.removed.IsZero() {
		if s != nil {
			s.stopChecks()
		}
		s = &server{removed: now}
		p.servers[at] = s
	}
	e := table[at]
	return (e.Weight > 0 || e.Connections > 0) && now.Sub(s.removed) < leaveTime && p.def.Scheduler != "dh"
}

// retire returns the unplanned servers that stay in the table, and forgets the others.
func (p *Pool) retire(planned map[netip.AddrPort]bool, fallback netip.AddrPort, table map[netip.AddrPort]Entry, now time.Time) (leaving []lb.Server) {
	for at := range table {
		if !planned[at] && at != fallback && p.lingers(at, table, now) {
			planned[at] = true
			leaving = append(leaving, lb.Server{Address: at, State: lb.Leaving, InTable: true})
		}
	}
	for at, s := range p.servers {
		if !planned[at] {
			s.stopChecks()
			delete(p.servers, at)
		}
	}
	slices.SortFunc(leaving, func(a, b lb.Server) int { return a.Address.Compare(b.Address) })
	return leaving
}

// Settled reports whether a server was drained long enough ago that its count of active
// connections can only fall.
func (p *Pool) Settled(at netip.AddrPort, now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.servers[at]
	return s != nil && !s.drained.IsZero() && now.Sub(s.drained) >= settleTime
}

// AwaitChecks waits briefly for the first results. It returns false if there are no checks.
func (p *Pool) AwaitChecks(ctx context.Context) bool {
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for wait, start := firstResults, time.Now(); ; {
		states := p.states()
		if states[lb.Healthy] {
			wait = min(wait, time.Since(start)+stragglers)
		}
		if !states[lb.Checking] || time.Since(start) >= wait {
			return len(states) > 0
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return true
		}
	}
}

// states returns the states that checked servers are in.
func (p *Pool) states() map[lb.State]bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	states := map[lb.State]bool{}
	for _, s := range p.servers {
		if s.checker != nil {
			state, _ := s.health()
			states[state] = true
		}
	}
	return states
}
