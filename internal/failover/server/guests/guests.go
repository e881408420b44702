// Package guests is the leader's side of guest probes. It answers the reports of hypervisor
// hosts with the wanted probes, stores their records as events, and keeps their status.
package guests

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

const (
	// staleAfter is how long a host's report counts.
	staleAfter = 15 * time.Second
	// maxPlans bounds a reply. The next report gets the rest.
	maxPlans = 16
)

// cursor identifies the last stored batch of a host's events.
type cursor struct {
	Stream string `json:"stream"`
	Number uint64 `json:"number"`
}

// cursors are named by Host.ID.
const cursors record.Class[cursor] = "guest cursor"

// Host is the authenticated sender of a report.
type Host struct {
	// ID is an agent's ID or a manager's member ID.
	ID, Name string
	Manager  bool
	// Nodes are those that an agent serves.
	Nodes []futago.FacilityID
}

// groupsSuffix tells futago-groups from the agent whose identity it uses. Each has its own guests.
const groupsSuffix = "/groups"

// OfPair returns the sender that is futago-groups on a pair's node.
func OfPair(a futago.Agent, node futago.FacilityID) Host {
	return Host{ID: a.ID + groupsSuffix, Name: "node " + string(node), Nodes: []futago.FacilityID{node}}
}

// unassigned reports whether the host is an agent without a node. That may be temporary, as
// after a change of its address, so it keeps its probes and its events.
func (h Host) unassigned() bool { return !h.Manager && len(h.Nodes) == 0 }

// Registry belongs to one leadership term.
type Registry struct {
	term      context.Context
	env       task.Env
	sink      alert.Sink
	config    *task.View[*config]
	reporting sync.Map // IDs of hosts with a report in progress

	mu      sync.Mutex        // guards the rest
	reports map[string]report // by Host.ID
}

type config struct {
	nodes  *node.Index
	guests map[string]definition
}

type definition struct {
	name       string
	hypervisor futago.FacilityID
	plan       guest.Plan
	probes     []guest.ProbeStatus // all pending
}

type report struct {
	at     time.Time
	guests []guest.Status
}

// New creates the registry of a leadership term.
func New(term context.Context, env task.Env, sink alert.Sink) *Registry {
	return &Registry{term: term, env: env, sink: sink, config: watchConfig(), reports: map[string]report{}}
}

// load returns the current configuration.
func (r *Registry) load(ctx context.Context) (*task.Replica, *config, error) {
	replica, err := r.env.Replica()
	if err != nil {
		return nil, nil, err
	}
	c, err := r.config.Get(ctx, replica)
	return replica, c, err
}

func watchConfig() *task.View[*config] {
	definitions := task.WatchEach(kinds.Guests.Class, define)
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *config) (*config, error) {
		// A new leader first catches up with the log, because an outdated plan would unload probes.
		if err := r.Raft.VerifyRead(ctx); err != nil {
			return nil, err
		}
		all, err := definitions.Get(ctx, r)
		if err != nil {
			return nil, err
		}
		c := &config{guests: map[string]definition{}}
		for _, d := range all {
			c.guests[d.name] = d
		}
		c.nodes, err = r.Repository(ctx)
		return c, err
	}, definitions, task.Nodes)
}

func define(doc record.Doc) (definition, error) {
	var g guest.Guest
	if err := json.Unmarshal(doc.Value, &g); err != nil {
		return definition{}, err
	}
	d := definition{name: g.Name, hypervisor: g.Hypervisor, plan: g.Plan()}
	for _, p := range g.Probes {
		d.probes = append(d.probes, guest.ProbeStatus{Name: p.Name, Type: p.Type(), Target: p.Target(), Revision: p.Revision(), State: guest.Pending})
	}
	return d, nil
}

// allows reports whether a host may get a guest's probes and report in its name.
func (c *config) allows(h Host, name string) bool {
	d, defined := c.guests[name]
	return defined && (h.Manager || d.hypervisor != "" && slices.ContainsFunc(h.Nodes, func(n futago.FacilityID) bool {
		return n == d.hypervisor || slices.Contains(c.nodes.ScopesOf(n), d.hypervisor)
	}))
}

// refusal explains why an agent may not host a defined guest.
func (c *config) refusal(h Host, name string) string {
	reason := "it serves no node of hypervisor " + string(c.guests[name].hypervisor)
	switch {
	case h.unassigned():
		reason = "it serves no node; see futago agents"
	case c.guests[name].hypervisor == "":
		reason = "the guest has no hypervisor; set one with futago probe load --hypervisor"
	}
	return h.Name + " may not host the guest, because " + reason
}

// Report takes a host's report. With hold, it leaves the events with the host.
func (r *Registry) Report(ctx context.Context, h Host, in guest.Report, hold bool) (reply guest.Reply, err error) {
	if len(in.Events) > guest.MaxEvents || len(in.Guests) > guest.MaxGuests || len(in.Stream) > 64 {
		return reply, futago.Errorf(futago.CodeInvalid, "a report has at most %d events and %d guests", guest.MaxEvents, guest.MaxGuests)
	}
	if _, busy := r.reporting.LoadOrStore(h.ID, true); busy {
		return reply, futago.Errorf(futago.CodeUnavailable, "the host's previous report is still being committed").WithAction("retry")
	}
	defer r.reporting.Delete(h.ID)
	replica, c, err := r.load(ctx)
	if err != nil {
		return reply, err
	}
	latest := report{at: time.Now()}
	for _, s := range in.Guests {
		plan := (&guest.Guest{Name: s.Guest}).Plan()
		if c.allows(h, s.Guest) {
			plan = c.guests[s.Guest].plan
			latest.guests = append(latest.guests, clean(s, h))
		} else if _, defined := c.guests[s.Guest]; defined {
			latest.guests = append(latest.guests, guest.Status{Guest: s.Guest, State: guest.Absent, Problem: c.refusal(h, s.Guest)})
		}
		if plan.Revision != s.Revision && len(reply.Plans) < maxPlans && !h.unassigned() {
			reply.Plans = append(reply.Plans, plan)
		}
	}
	r.mu.Lock()
	r.reports[h.ID] = latest
	r.mu.Unlock()
	reply.Hold = (hold || h.unassigned()) && len(in.Events) > 0
	if reply.Hold {
		return reply, nil
	}
	return reply, r.store(ctx, replica, c, h, &in)
}

func clean(s guest.Status, h Host) guest.Status {
	if s.State != guest.Running && s.State != guest.Panicked && s.State != guest.Paused {
		s.State = guest.Silent
	}
	s.Host, s.Problem, s.Probes = h.Name, "", guest.CleanProbes(s.Probes)
	s.Channel, s.Kernel, s.Revision = guest.Clean(s.Channel, 64), guest.Clean(s.Kernel, 64), guest.Clean(s.Revision, 64)
	return s
}

// store commits the events together with the host's cursor.
func (r *Registry) store(ctx context.Context, replica *task.Replica, c *config, h Host, in *guest.Report) error {
	var b record.Batch
	for _, e := range in.Events {
		if c.allows(h, e.Guest) && futago.FacilityID(e.Probe).Valid() {
			b.Events = append(b.Events, record.Event{
				Topic: guest.Tag, Severity: e.Severity, Message: e.Probe + ": " + guest.Clean(e.Text, guest.MaxText),
				Line: &record.Line{Node: futago.FacilityID(e.Guest), File: e.Probe, ReadAt: e.At.UTC()},
			})
		}
	}
	if len(b.Events) == 0 {
		return nil
	}
	last, _, err := cursors.Get(ctx, replica.Records(), h.ID)
	if err != nil || last.Stream == in.Stream && last.Number >= in.Number {
		return err
	}
	if last.Stream != in.Stream {
		err = pruneCursors(ctx, replica, &b)
	}
	if err := cmp.Or(err, cursors.Put(&b, h.ID, cursor{in.Stream, in.Number})); err != nil {
		return err
	}
	if err := r.sink.Submit(r.term, alert.Input{Writes: b.Writes, Events: b.Events}); err != nil { //nolint:contextcheck // the commit must outlive a cancelled request
		return futago.Errorf(futago.CodeUnavailable, "the records may not have been committed").Wrap(err).WithAction("retry")
	}
	return nil
}

// pruneCursors deletes some cursors of removed agents. Every new cursor passes here first.
func pruneCursors(ctx context.Context, replica *task.Replica, b *record.Batch) error {
	docs, err := replica.Records().Scan(ctx, string(cursors), record.Range{})
	for _, d := range docs {
		_, enrolled := replica.Machine.Agent(strings.TrimSuffix(d.Name, groupsSuffix))
		if !enrolled && futago.MemberID(d.Name).Peer() == "" && len(b.Writes) < 50 {
			cursors.Delete(b, d.Name)
		}
	}
	return err
}

// Status returns one guest, or all for "", in the order of their names.
func (r *Registry) Status(ctx context.Context, name string) ([]guest.Status, error) {
	_, c, err := r.load(ctx)
	if err != nil {
		return nil, err
	}
	names := slices.Sorted(maps.Keys(c.guests))
	if name != "" {
		names = []string{name}
		if c.guests[name].plan.Guest == "" {
			return nil, futago.Errorf(futago.CodeNotFound, "guest %q does not exist", name).WithAction("create it with futago probe load")
		}
	}
	reported, list := r.reported(), []guest.Status{}
	for _, name := range names {
		s := reported[name]
		s.Guest, s.State = name, cmp.Or(s.State, guest.Absent)
		actual := s.Probes
		s.Probes = slices.Clone(c.guests[name].probes)
		for i := range s.Probes {
			p := &s.Probes[i]
			if j := slices.IndexFunc(actual, func(a guest.ProbeStatus) bool { return a.Revision == p.Revision }); j >= 0 {
				p.State, p.Error, p.Missing = actual[j].State, actual[j].Error, actual[j].Missing
			}
		}
		list = append(list, s)
	}
	return list, nil
}

// reported prefers the host on which a guest answers, because two report it during a migration.
func (r *Registry) reported() map[string]guest.Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.reports, func(_ string, h report) bool { return time.Since(h.at) > staleAfter })
	all, rank := map[string]guest.Status{}, map[string]int{guest.Silent: 1, guest.Panicked: 1, guest.Paused: 1, guest.Running: 2}
	for _, h := range slices.SortedFunc(maps.Values(r.reports), func(a, b report) int { return a.at.Compare(b.at) }) {
		for _, s := range h.guests {
			if rank[s.State] >= rank[all[s.Guest].State] {
				all[s.Guest] = s
			}
		}
	}
	return all
}
