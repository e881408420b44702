package catalog

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

const (
	scanPage = 64 // documents
	// A node or scope is also in the indexes of the repository, by each name, address and scope.
	facilityBytes = 256
	indexedBytes  = 128
)

// ledger knows what the stored configuration costs. It estimates only objects that have
// changed, and reads a kind only if something other than an [Editor] changed it.
type ledger struct {
	lock     task.Mutex
	replica  *task.Replica
	accounts map[resource.Kind]*account
	// nodeBytes is the cost of the nodes at nodeRevision.
	nodeBytes    int64
	nodeRevision uint64
}

// newLedger returns an empty ledger.
func newLedger() *ledger { return &ledger{lock: task.NewMutex()} }

// account is the objects of one kind.
type account struct {
	revision uint64
	entries  map[string]priced
	totals
}

type priced struct {
	sum [sha256.Size]byte
	resource.Cost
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

// revisionOf never returns 0, which marks what has not been read.
func revisionOf(r *task.Replica, class string) uint64 {
	return 1 + r.Machine.Revision(class)
}

func price(k resource.Kind, d record.Doc, old priced) (p priced, err error) {
	p.sum = sha256.Sum256(d.Value)
	if p.sum == old.sum {
		return old, nil
	}
	if p.Cost, err = k.JSON().Cost(d.Value); err != nil {
		err = fmt.Errorf("%s %q: %w", k.Describe().Name, d.Name, err)
	}
	return p, err
}

// refresh brings the ledger up to date, and returns the nodes that it covers. The caller holds the lock.
func (l *ledger) refresh(ctx context.Context, r *task.Replica) (*node.Index, error) {
	if l.replica != r {
		l.replica, l.accounts, l.nodeRevision = r, map[resource.Kind]*account{}, 0
	}
	for _, k := range kinds.All {
		if k == kinds.Nodes || k == kinds.Scopes {
			continue
		}
		if a := l.accounts[k]; a == nil || a.revision != revisionOf(r, k.Describe().Class) {
			next, err := readAccount(ctx, r, k, a)
			if err != nil {
				return nil, err
			}
			l.accounts[k] = next
		}
	}
	revision := revisionOf(r, string(task.Nodes))
	x := r.Machine.Index()
	if l.nodeRevision != revision {
		l.nodeRevision, l.nodeBytes = revision, 0
		for _, n := range x.Members(futago.ScopeAll) {
			l.nodeBytes += nodeBytes(n)
		}
	}
	return x, nil
}

func readAccount(ctx context.Context, r *task.Replica, k resource.Kind, old *account) (*account, error) {
	info := k.Describe()
	a := &account{revision: revisionOf(r, info.Class), entries: map[string]priced{}, spreads: map[resource.Spread]int64{}}
	if old == nil {
		old = a
	}
	for page := (record.Range{Limit: scanPage}); ; {
		docs, err := r.Records().Scan(ctx, info.Class, page)
		if err != nil {
			return nil, err
		}
		for _, d := range docs {
			page.After = d.Name
			if info.Stores(d.Class, d.Name) {
				// An object that cannot be decoded costs nothing, and must not prevent other changes.
				p, _ := price(k, d, old.entries[d.Name])
				a.entries[d.Name] = p
				a.add(p.Cost, 1)
			}
		}
		if len(docs) < page.Limit {
			return a, nil
		}
	}
}

func nodeBytes(n *futago.Node) int64 {
	return facilityBytes + resource.Size(n) + indexedBytes*int64(len(n.HostNames)+len(n.Addresses))
}

func scopeBytes(x *node.Index) (sum int64) {
	for _, s := range x.Scopes() {
		if !node.BuiltIn(s.ID) {
			listed := len(s.Nodes)
			s.Nodes = nil
			sum += facilityBytes + resource.Size(&s) + indexedBytes*int64(listed)
		}
	}
	return sum
}

// draft is the ledger as it would be after a change.
type draft struct {
	nodes     *node.Index
	nodeBytes int64
	totals    map[resource.Kind]totals // of the kinds that change
	entries   map[resource.Kind]map[string]priced
}

func (l *ledger) draft(x *node.Index, p plan) (draft, error) {
	d := draft{x, l.nodeBytes, map[resource.Kind]totals{}, map[resource.Kind]map[string]priced{}}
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
		next, err := price(k, w, a.entries[w.Name])
		if err != nil {
			return d, err
		}
		t.add(a.entries[w.Name].Cost, -1)
		t.add(next.Cost, 1)
		d.totals[k], d.entries[k][w.Name] = t, next
	}
	if p.repository != nil {
		c := p.repository.Change
		d.nodes = x.Updated(c, 0, p.repository.At)
		touched := map[futago.FacilityID]bool{}
		for _, id := range c.Remove {
			touched[id] = true
		}
		for i := range c.Nodes {
			touched[c.Nodes[i].ID] = true
			d.nodeBytes += nodeBytes(&c.Nodes[i])
		}
		for id := range touched {
			if n, exists := x.Node(id); exists {
				d.nodeBytes -= nodeBytes(&n)
			}
		}
	}
	return d, nil
}

// accept enters a committed draft, for each class that nothing else has changed meanwhile.
func (l *ledger) accept(r *task.Replica, d draft, p plan) {
	for k, entries := range d.entries {
		a := l.accounts[k]
		if now := revisionOf(r, k.Describe().Class); now == a.revision+uint64(len(entries)) {
			a.revision, a.totals = now, d.totals[k]
			maps.Copy(a.entries, entries)
			maps.DeleteFunc(a.entries, func(_ string, e priced) bool { return e.Bytes == 0 })
		}
	}
	if now := revisionOf(r, string(task.Nodes)); p.repository != nil && now == l.nodeRevision+1 {
		l.nodeRevision, l.nodeBytes = now, d.nodeBytes
	}
}
