package monitors

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

// Two rules decide whether a node is what answers at its address:
//
//   - An identifying check is healthy only if it matches what the node had from its source.
//     What cannot be compared is unknown, and the node keeps it.
//   - A device that differs, and is none of the node's [partners], is a stranger. Its record ends when the
//     same source matches the node again, or when the node's inventory no longer differs from it.

const (
	// strangerRecords is the stored class of the sightings that differ from their node, by node.
	strangerRecords = "monitor strangers"
	// restartWindow is how long before its first recorded check an SNMP agent may have restarted.
	restartWindow = 10 * time.Minute
)

// sightings are what each source has reported.
type sightings map[monitoring.IdentitySource]*futago.Inventory

// identity is what the leader knows about the device at a node's address.
type identity struct {
	strangers  sightings // as stored in strangerRecords
	unverified sightings // by the latest checks
	// engines has when the node's SNMP engine and the latest one were last read.
	engines  map[string]time.Time
	partners partners
	// failedOverTo is the node's next inventory, until that is stored.
	failedOverTo *futago.Inventory
}

// difference returns how a recorded stranger differs from a node. id may be nil.
func (id *identity) difference(had *futago.Inventory) (_ monitoring.Difference, found bool) {
	if id == nil {
		return monitoring.Difference{}, false
	}
	seen := monitoring.UpdatedInventory(id.strangers[monitoring.FromSNMP], id.strangers[monitoring.FromSSH])
	return monitoring.OtherDevice(had, seen, false)
}

// identityOf creates it if necessary. The caller holds mu.
func (e *Engine) identityOf(node futago.FacilityID) *identity {
	if e.identities[node] == nil {
		e.identities[node] = &identity{strangers: sightings{}, unverified: sightings{}, engines: map[string]time.Time{}}
	}
	return e.identities[node]
}

// strangerAt returns how the stranger at a node's address differs, if there is one. The caller holds mu.
func (e *Engine) strangerAt(node futago.FacilityID) (_ monitoring.Difference, found bool) {
	id := e.identities[node]
	if id == nil || len(id.strangers) == 0 {
		return monitoring.Difference{}, false
	}
	n, _ := e.config.Load().nodes.Node(node)
	return id.difference(n.Inventory)
}

// reachesNode reports whether the check goes to the node over the network.
func (in *instance) reachesNode() bool {
	return !in.onOwnAgent() && !in.policy.Kind.OnLeader
}

func (in *instance) followsTargets() bool {
	return in.policy.Scrape != nil && in.policy.Scrape.Targets != nil
}

// answered reports whether a result has anything that the checked device has said.
func answered(r monitoring.Result) bool {
	if len(r) != 1 || r[0].Key != "" {
		return true
	}
	return !slices.Contains([]monitoring.Outcome{monitoring.Failed, monitoring.NoData, monitoring.Pending}, r[0].Outcome)
}

// verifyIdentity replaces what a result has from another device than its node, or from one that
// cannot be identified. Only a scheduled check changes what the leader knows.
func (e *Engine) verifyIdentity(in *instance, at time.Time, r monitoring.Result, scheduled bool) monitoring.Result {
	if in.followsTargets() {
		return e.verifyTargets(in, r)
	}
	if !in.reachesNode() {
		return r
	}
	e.recallEngine(in, at, r)
	e.mu.Lock()
	defer e.mu.Unlock()
	id := e.identities[in.node]
	source := in.policy.IdentitySource()
	if id == nil && source == "" { // no check identifies this node
		return r
	}
	n, registered := e.config.Load().nodes.Node(in.node)
	// A check of a replaced instance may have gone to another address, or asked for another key.
	current := scheduled && !in.stopped
	if source != "" && registered {
		id = e.identityOf(in.node)
		n.Inventory = e.followPartner(in, &n, r, current)
		before := id.strangers[source]
		if !current {
			id = &identity{strangers: maps.Clone(id.strangers), unverified: sightings{}, engines: maps.Clone(id.engines)}
		}
		problem := e.identify(id, in, n.Inventory, at, r)
		if current && !sameInventory(before, id.strangers[source]) {
			in.newCause = before == nil
			delete(e.inventories, in.node)
			e.storeStrangers(in.node)
		}
		if problem != nil {
			return problem
		}
	}
	d, stranger := id.difference(n.Inventory)
	switch {
	case !answered(r):
	case stranger: // which has its own alert, and must end no other
		return monitoring.Result{d.Item(in.node, monitoring.Pending)}
	case source != "" && current && len(r) == 1:
		e.noteInventory(&n, r[0].Inventory)
	}
	return r
}

func sameInventory(a, b *futago.Inventory) bool { return a == b || a != nil && b != nil && *a == *b }

// identify applies the result of an identifying check to id. It returns the problem of the check's source, if any.
func (e *Engine) identify(id *identity, in *instance, inventory *futago.Inventory, at time.Time, r monitoring.Result) monitoring.Result {
	source := in.policy.IdentitySource()
	had := source.Part(inventory)
	var problem monitoring.Result
	delete(id.unverified, source)
	if len(r) == 1 && answered(r) {
		now := source.Part(r[0].Inventory)
		// A restart does not explain a new engine if nothing else tells the recorded stranger from the node.
		recorded, _ := monitoring.OtherDevice(had, id.strangers[source], false)
		restarted := !recorded.InEngine() && restartedSince(id.engines[had.Engine], in, at, r[0].AgentUptime)
		_, differs := monitoring.OtherDevice(had, now, restarted)
		missing, unverified := monitoring.Unverified(had, now)
		switch {
		case differs:
			id.strangers[source] = now
		case unverified:
			id.unverified[source] = now
			problem = monitoring.Result{missing.UnverifiedItem(in.node)}
		default:
			delete(id.strangers, source)
		}
		if now.Engine != "" {
			maps.DeleteFunc(id.engines, func(engine string, _ time.Time) bool { return engine != had.Engine })
			id.engines[now.Engine] = at
		}
	}
	d, stranger := monitoring.OtherDevice(had, id.strangers[source], false)
	if stranger {
		return monitoring.Result{d.Item(in.node, monitoring.Failed)}
	}
	return problem
}

// restartedSince reports whether an SNMP agent has started since an earlier check, which is zero if none is recorded.
func restartedSince(earlier time.Time, in *instance, at time.Time, uptime *futago.Duration) bool {
	if uptime == nil {
		return false
	}
	since := at.Sub(earlier)
	if earlier.IsZero() {
		since = in.policy.Interval() + restartWindow
	}
	return time.Duration(*uptime) <= since+in.policy.TimeLimit()
}

// verifyTargets replaces what a scrape has from targets at the address of a node with a stranger.
func (e *Engine) verifyTargets(in *instance, r monitoring.Result) monitoring.Result {
	r = slices.Clone(r)
	nodes := e.config.Load().nodes
	for i, item := range r {
		if item.Samples == nil || item.Samples.Target == nil || item.Outcome == monitoring.Failed {
			continue
		}
		labels, err := item.Samples.Target.Target(in.monitor, in.host)
		if err != nil {
			continue // storing the samples reports it
		}
		node := promalert.Registered(nodes, labels)
		e.mu.Lock()
		d, stranger := e.strangerAt(node)
		e.mu.Unlock()
		if stranger {
			r[i] = d.Item(node, monitoring.Pending)
			r[i].Key, r[i].Target = item.Key, item.Target
		}
	}
	return r
}

// acceptable returns the inventory that a node gets if an operator accepts the device at its
// address, or nil if there is nothing to accept. The caller holds mu.
func (e *Engine) acceptable(node futago.FacilityID) *futago.Inventory {
	id := e.identities[node]
	if id == nil || len(id.strangers)+len(id.unverified) == 0 {
		return nil
	}
	n, _ := e.config.Load().nodes.Node(node)
	inventory := n.Inventory
	for _, list := range []sightings{id.unverified, id.strangers} {
		for source, seen := range list {
			inventory = source.Replace(inventory, seen)
		}
	}
	return inventory
}

// storeStrangers queues the record of a node. The caller holds mu.
func (e *Engine) storeStrangers(node futago.FacilityID) {
	doc := record.Doc{Class: strangerRecords, Name: string(node)}
	strangers := e.identities[node].strangers
	if len(strangers) > 0 {
		doc.Value, _ = json.Marshal(strangers) // strings always encode
	}
	e.writes = append(e.writes, doc)
	e.notify()
}

// restoreStrangers continues from the records of earlier leaders. The caller holds mu.
func (e *Engine) restoreStrangers(ctx context.Context, r record.Reader) error {
	docs, err := r.Scan(ctx, strangerRecords, record.Range{})
	for _, d := range docs {
		err = cmp.Or(err, json.Unmarshal(d.Value, &e.identityOf(futago.FacilityID(d.Name)).strangers))
	}
	return err
}

// pruneIdentities forgets the devices that were accepted, and the nodes that were removed. The caller holds mu.
func (e *Engine) pruneIdentities(c *config) {
	for node, id := range e.identities {
		n, exists := c.nodes.Node(node)
		recorded := len(id.strangers)
		maps.DeleteFunc(id.strangers, func(_ monitoring.IdentitySource, seen *futago.Inventory) bool {
			_, differs := monitoring.OtherDevice(n.Inventory, seen, false)
			return !differs
		})
		maps.DeleteFunc(id.unverified, func(source monitoring.IdentitySource, seen *futago.Inventory) bool {
			_, unverified := monitoring.Unverified(source.Part(n.Inventory), seen)
			return !unverified
		})
		e.prunePartners(node, id, n.Inventory)
		if len(id.strangers) < recorded {
			e.storeStrangers(node)
		}
		if !exists {
			delete(e.identities, node)
		}
	}
}

// recallEngine finds out when an earlier leader last read a node's own SNMP engine, once another answers.
func (e *Engine) recallEngine(in *instance, at time.Time, r monitoring.Result) {
	if len(r) != 1 || r[0].Inventory == nil || r[0].AgentUptime == nil {
		return
	}
	n, _ := e.config.Load().nodes.Node(in.node)
	own := monitoring.FromSNMP.Part(n.Inventory).Engine
	if own == "" || own == r[0].Inventory.Engine {
		return
	}
	e.mu.Lock()
	_, known := e.identityOf(in.node).engines[own]
	e.mu.Unlock()
	replica, err := e.env.Replica()
	if known || err != nil {
		return
	}
	// The values of a stranger are never stored, so the last uptime is the node's own.
	uptime := timeseries.Name(samples.Identity{Type: in.policy.Kind.Name, Metric: "uptime_seconds"})
	last, err := replica.Metrics.LastSampled(e.term, samples.Filter{Node: in.node, Name: uptime, Own: true}, at)
	if err != nil {
		e.env.Log.Warn("cannot read when a device last answered", "node", in.node, "err", err)
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.identityOf(in.node).engines[own] = last
}
