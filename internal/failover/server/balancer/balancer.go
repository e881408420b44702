// Package balancer is the leader's part of the load balancer. It resolves scopes and drains
// for the directors, gives agents their plans, and turns what both report into status, alerts
// and diagnoses. Health checks run on the director and do not depend on it.
package balancer

import (
	"context"
	"encoding/json"
	"maps"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/store"
)

const (
	pollInterval  = 100 * time.Millisecond
	idleInterval  = time.Second // without virtual services
	alertInterval = 500 * time.Millisecond
)

// Options connect a balancer to its manager.
type Options struct {
	Alerts alert.Sink
	Agents monitoring.Agents
	// Lease is how long a host's report counts.
	Lease time.Duration
	// Directors returns the addresses of the managers' hosts.
	Directors func() []netip.Addr
}

// Balancer belongs to one leadership term.
type Balancer struct {
	env   task.Env
	o     Options
	began time.Time

	loading sync.Mutex // orders reloads, and guards stamp; taken before mu
	stamp   stamp

	mu     sync.Mutex // guards the rest
	config *config    // nil until it is loaded
	hosts  map[futago.MemberID]heard

	pools     lb.Pools
	poolsJSON map[string]json.RawMessage // by pair, as far as they were asked for
	newPools  chan struct{}              // closed and replaced when pools change
	exits     map[lb.Target]int64

	roles       map[futago.FacilityID][]lb.Role // nil until they are known
	revisions   map[futago.FacilityID]string
	requests    map[string]int64 // the last diagnosis of each service
	inspections map[lb.Target]lb.Inspection
}

// stamp changes whenever the configuration may have.
type stamp struct {
	groups <-chan struct{}
	nodes  *store.RepositoryHead
	drains uint64
}

// heard is a host's last report.
type heard struct {
	lb.Director
	at time.Time
	// problems are what the host reports about groups and resources, by GROUP or GROUP/RESOURCE.
	problems map[string]string
}

// New creates the balancer of a leadership term.
func New(env task.Env, o Options) *Balancer {
	return &Balancer{
		env: env, o: o, began: time.Now(), hosts: map[futago.MemberID]heard{}, newPools: make(chan struct{}),
		exits: map[lb.Target]int64{}, requests: map[string]int64{}, inspections: map[lb.Target]lb.Inspection{},
	}
}

// Run follows the configuration until ctx is done.
func (b *Balancer) Run(ctx context.Context) { b.env.Loop(ctx, "load balancer", b.serve) }

func (b *Balancer) serve(ctx context.Context, replica *task.Replica) error {
	alerts, err := replica.Alerts(ctx, b.o.Alerts, alertNames...)
	if err != nil {
		return err
	}
	for due := time.Now(); ; {
		groups := replica.Machine.GroupsChanged()
		if err := b.Refresh(ctx, replica); err != nil {
			return err
		}
		if time.Now().After(due) {
			due = time.Now().Add(alertInterval)
			if err := b.sweep(ctx, replica, alerts); err != nil {
				return err
			}
		}
		pause := pollInterval
		if len(b.current().services) == 0 {
			pause = task.Beat(idleInterval)
		}
		select {
		case <-time.After(pause):
		case <-groups:
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

func (b *Balancer) sweep(ctx context.Context, replica *task.Replica, alerts *task.Alerts) error {
	b.replan()
	if err := alerts.Reread(ctx, replica); err != nil {
		return err
	}
	updateAlerts(alerts, b.Status())
	if err := alerts.Commit(ctx); err != nil {
		return err
	}
	if len(b.current().staleDrains) > 0 {
		return b.write(ctx, replica, pruneDrains)
	}
	return nil
}

func (b *Balancer) current() *config {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.config
}

// Refresh brings the pools up to date with the replica.
func (b *Balancer) Refresh(ctx context.Context, replica *task.Replica) error {
	b.loading.Lock()
	defer b.loading.Unlock()
	now := stamp{groups: replica.Machine.GroupsChanged(), nodes: replica.Machine.Repository()}
	if c := b.current(); c != nil && len(c.services)+len(c.staleDrains) == 0 && now.groups == b.stamp.groups {
		return nil // a cluster without virtual services pays no query
	}
	position, _, err := record.Positions.Get(ctx, replica.Records(), Sequence)
	now.drains = position.Step
	if err != nil || now == b.stamp {
		return err
	}
	c, err := load(ctx, replica)
	if err != nil {
		return err
	}
	b.stamp = now
	b.mu.Lock()
	defer b.mu.Unlock()
	b.config = c
	b.publish()
	return nil
}

func digest[T any](v T) string {
	doc, _ := json.Marshal(v) // these types always marshal
	return resource.Revision(doc)
}

// publish derives the pools, and wakes the hosts if they changed. The caller holds mu.
func (b *Balancer) publish() {
	pools, exits := lb.Pools{Services: map[string]lb.Pool{}}, map[lb.Target]int64{}
	for _, v := range b.config.services {
		p := lb.Pool{Exits: map[netip.AddrPort]int64{}}
		for _, s := range v.servers {
			if s.drain != nil { // its time makes the revision differ from that of an earlier drain
				p.Drained, p.Revision = append(p.Drained, s.address), p.Revision+s.drain.At.String()
			}
			if s.fromScope {
				p.Members = append(p.Members, s.address)
			}
			if t := (lb.Target{Service: v.name, Server: s.address}); b.exits[t] != 0 && len(exits) < lb.MaxServers {
				p.Exits[s.address], exits[t] = b.exits[t], b.exits[t]
			}
		}
		if len(p.Members)+len(p.Drained)+len(p.Exits) > 0 {
			p.Revision = digest(p) + v.pair.Name
			pools.Services[v.name] = p
		}
	}
	b.exits = exits
	if len(pools.Services) > 0 {
		pools.Revision = digest(pools)
	}
	changed := pools.Revision != b.pools.Revision
	b.pools = pools
	b.poolsJSON = map[string]json.RawMessage{}
	if changed {
		close(b.newPools)
		b.newPools = make(chan struct{})
	}
}

// Pools returns the pools for the orders of a pair's hosts.
func (b *Balancer) Pools(pair string) json.RawMessage {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.config == nil || b.poolsJSON[pair] != nil {
		return b.poolsJSON[pair]
	}
	own := lb.Pools{Revision: b.pools.Revision, Services: maps.Clone(b.pools.Services)}
	for _, v := range b.config.services {
		if v.pair.Name != pair {
			delete(own.Services, v.name)
		}
	}
	if own.Revision != "" && pair != "" { // a node that changes its pair needs other pools
		own.Revision += "/" + pair
	}
	b.poolsJSON[pair], _ = json.Marshal(own) // as in digest
	return b.poolsJSON[pair]
}

// Hear records a host's report. The channel is closed once the host's pools are out of date.
func (b *Balancer) Hear(r futago.GroupReport) <-chan struct{} {
	h := heard{at: time.Now(), problems: map[string]string{}}
	if json.Unmarshal(r.Director, &h.Director) != nil {
		return nil // an older host
	}
	for _, g := range r.Groups {
		h.problems[g.Group] = g.Problem
		for _, on := range g.Resources {
			h.problems[lb.Name(g.Group, on.Name)] = on.Problem
		}
	}
	maps.DeleteFunc(h.problems, func(_, problem string) bool { return problem == "" })
	b.mu.Lock()
	defer b.mu.Unlock()
	b.hosts[r.Host] = h
	seen, _, _ := strings.Cut(h.Seen, "/")
	if seen == b.pools.Revision {
		return b.newPools
	}
	outdated := make(chan struct{})
	close(outdated)
	return outdated
}
