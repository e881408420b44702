package catalog

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

const (
	// A node or scope is also in the indexes of the repository, by each name, address and scope.
	facilityBytes = 256
	indexedBytes  = 128
)

// ledger knows what the stored configuration costs. It reads and estimates only the objects that have changed.
type ledger struct {
	lock    task.Mutex
	replica *task.Replica
	follower
	accounts map[resource.Kind]*account
	// facilities is the cost of the follower's nodes and scopes.
	facilities facilityCost
}

// newLedger returns an empty ledger.
func newLedger() *ledger { return &ledger{lock: task.NewMutex()} }

// account is the objects of one kind.
type account struct {
	entries map[string]priced
	totals
}

type priced struct {
	sum [sha256.Size]byte
	resource.Cost
	// monitor is kept if it has uses, so that the write of one reads no other.
	monitor *nodeuse.Monitor
}

// totals is a sum of costs.
type totals struct {
	bytes, eventSteps, alertSteps int64
	spreads                       map[resource.Spread]int64 // how many objects have each
}

func (t *totals) add(c resource.Cost, times int64) {
	t.bytes += times * c.Bytes
	t.eventSteps += times * c.EventSteps
	t.alertSteps += times * c.AlertSteps
	for _, s := range c.Spreads {
		t.spreads[s] += times
		if t.spreads[s] == 0 {
			delete(t.spreads, s)
		}
	}
}

func price(k resource.Kind, d record.Doc, old priced) (p priced, err error) {
	p.sum = sha256.Sum256(d.Value)
	if p.sum == old.sum {
		return old, nil
	}
	if d.Class == nodeuse.Monitors {
		if m := nodeuse.Split(d); len(m.Uses) > 0 {
			p.monitor = &m
		}
	}
	if p.Cost, err = k.JSON().Cost(d.Value); err != nil {
		err = fmt.Errorf("%s %q: %w", k.Describe().Name, d.Name, err)
	}
	return p, err
}

// refresh brings the ledger up to date, and returns the nodes that it covers. The caller holds the lock.
func (l *ledger) refresh(ctx context.Context, r *task.Replica) (*node.Index, error) {
	if l.replica != r {
		l.replica, l.follower, l.accounts, l.facilities = r, newFollower(), map[resource.Kind]*account{}, facilityCost{}
	}
	reset := func(k resource.Kind) {
		l.accounts[k] = &account{entries: map[string]priced{}, spreads: map[resource.Spread]int64{}}
	}
	err := l.followDocuments(ctx, r, reset, func(k resource.Kind, d record.Doc) error {
		a := l.accounts[k]
		p, _ := price(k, d, a.entries[d.Name]) // an object that cannot be decoded costs nothing, and must not prevent other changes
		a.put(d.Name, p)
		return nil
	}, l.followUse)
	if err != nil {
		return nil, err
	}
	x := r.Machine.Index()
	l.facilities = l.facilities.changed(l.nodes, x)
	l.nodes = x
	return x, nil
}

func (l *ledger) followUse(c task.ChangedUse) bool {
	a := l.accounts[monitoring.Monitors]
	old := a.entries[c.Monitor]
	if old.monitor == nil {
		return false
	}
	p, err := old.withUse(c.Doc)
	a.put(c.Monitor, p)
	return err == nil
}

func (a *account) put(name string, p priced) {
	a.add(a.entries[name].Cost, -1)
	a.add(p.Cost, 1)
	a.entries[name] = p
	if p.Bytes == 0 {
		delete(a.entries, name)
	}
}

// facilityCost is what nodes and scopes cost, in bytes.
type facilityCost struct{ nodes, scopes int64 }

// changed returns the cost of one index from that of an earlier one.
func (c facilityCost) changed(before, after *node.Index) facilityCost {
	changes := after.ChangesSince(before)
	for _, id := range changes.Nodes {
		if n, exists := after.Node(id); exists {
			c.nodes += nodeBytes(&n)
		}
		if n, existed := before.Node(id); existed {
			c.nodes -= nodeBytes(&n)
		}
	}
	for _, id := range changes.Scopes {
		c.scopes += scopeBytes(after, id) - scopeBytes(before, id)
	}
	return c
}

func nodeBytes(n *futago.Node) int64 {
	return facilityBytes + resource.Size(n) + indexedBytes*int64(len(n.HostNames)+len(n.Addresses))
}

// scopeBytes is 0 for a scope that is built in or does not exist.
func scopeBytes(x *node.Index, id futago.FacilityID) int64 {
	s, exists := x.Scope(id)
	if !exists || node.BuiltIn(id) {
		return 0
	}
	listed := len(s.Nodes)
	s.Nodes = nil
	return facilityBytes + resource.Size(&s) + indexedBytes*int64(listed)
}

// draft is the ledger as it would be after a change.
type draft struct {
	nodes      *node.Index
	facilities facilityCost
	totals     map[resource.Kind]totals // of the kinds that change
	entries    map[resource.Kind]map[string]priced
}

func (l *ledger) draft(x *node.Index, p plan) (draft, error) {
	d := draft{x, l.facilities, map[resource.Kind]totals{}, map[resource.Kind]map[string]priced{}}
	for _, w := range p.batch.Writes {
		k := resource.Catalog{Kinds: kinds.All}.KindOf(w)
		a := l.accounts[k]
		if a == nil {
			continue
		}
		t, started := d.totals[k]
		if !started {
			t, d.entries[k] = a.totals, map[string]priced{}
			t.spreads = maps.Clone(t.spreads)
		}
		next, err := p.price(k, w, a.entries[w.Name])
		if err != nil {
			return d, err
		}
		t.add(a.entries[w.Name].Cost, -1)
		t.add(next.Cost, 1)
		d.totals[k], d.entries[k][w.Name] = t, next
	}
	if p.repository != nil {
		d.nodes = x.Updated(p.repository.Change, 0, p.repository.At)
		d.facilities = d.facilities.changed(x, d.nodes)
	}
	return d, nil
}

// accept enters a committed draft, so that the next refresh need not estimate its objects again.
func (l *ledger) accept(d draft) {
	for k, entries := range d.entries {
		for name, p := range entries {
			l.accounts[k].put(name, p)
		}
	}
}
