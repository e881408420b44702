// Package realserver makes an agent's host a real server of virtual services. It configures
// the host for the forwarding method, inspects it, and reports the exit of its server process.
package realserver

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

const (
	// interval is how often the setup is repaired and reported.
	interval = 30 * time.Second
	// sendTime bounds a request, so that repairs continue while no manager leads.
	sendTime = 10 * time.Second
	// unknownRevision is that of no leader, so the agent is told to fetch the plan.
	unknownRevision = "loading"
)

// Managers is the agent's uplink. Send retries until it succeeds or is refused.
type Managers interface {
	Send(ctx context.Context, path string, in, out any) error
}

// Host is the load balancer state of one agent.
type Host struct {
	path     string
	managers Managers
	warn     func(what string, err error)
	outdated chan struct{}
	revision atomic.Pointer[string]

	// The rest belongs to Run.
	state state
}

// state is stored, so that a reboot restores the setup without a manager.
type state struct {
	Plan lb.Plan `json:"plan"`
	// Changes are what the agent did to the host since the boot of process Writer, in order.
	Changes []change   `json:"changes,omitempty"`
	Writer  process.ID `json:"writer"`
}

// New loads the state in a data directory.
func New(dir string, managers Managers, warn func(what string, err error)) *Host {
	h := &Host{path: filepath.Join(dir, "real-server.json"), managers: managers, warn: warn, outdated: make(chan struct{}, 1)}
	doc, err := os.ReadFile(h.path)
	if err == nil {
		err = json.Unmarshal(doc, &h.state)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		warn("cannot read the load balancer plan; earlier changes to this host will not be undone", err)
		h.state = state{Plan: lb.Plan{Revision: unknownRevision}}
	}
	if len(h.state.Changes) > 0 && !h.state.Writer.SameBoot() {
		h.state.Changes = nil
	}
	h.revision.Store(new(h.state.Plan.Revision))
	return h
}

// Revision identifies the plan in use.
func (h *Host) Revision() string { return *h.revision.Load() }

// Take has the plan fetched if the orders say so, and reports whether they do.
func (h *Host) Take(o futago.AgentOrders) bool {
	outdated := slices.ContainsFunc(o.Topics, func(t futago.Topic) bool { return t.RealServer && t != lb.PlanTopic(h.Revision()) })
	if outdated {
		h.revision.Store(new(unknownRevision)) // the leader may return to the old one
		select {
		case h.outdated <- struct{}{}:
		default:
		}
	}
	return outdated
}

// Run works until ctx is done. The setup stays, so that a restart of the agent stops no traffic.
func (h *Host) Run(ctx context.Context) {
	for ctx.Err() == nil {
		h.follow(ctx)
		if ctx.Err() != nil {
			return
		}
		if err := h.fetch(ctx); err != nil && ctx.Err() == nil { // the leader repeats its notice
			h.warn("cannot update the load balancer plan", err)
		}
	}
}

// follow carries out the current plan until it is outdated.
func (h *Host) follow(ctx context.Context) {
	var tasks sync.WaitGroup
	defer tasks.Wait()
	current, cancel := context.WithCancel(ctx)
	defer cancel()
	watched := map[string][]lb.Target{}
	for _, r := range h.state.Plan.Roles {
		if r.Process != "" {
			watched[r.Process] = append(watched[r.Process], r.Target)
		}
	}
	for name, targets := range watched {
		tasks.Go(func() {
			watchExits(current, name, func() { tasks.Go(func() { h.send(current, lb.Report{Exited: targets}) }) })
		})
	}
	for {
		var again <-chan time.Time
		if len(h.state.Plan.Roles)+len(h.state.Changes) > 0 {
			again = time.After(interval)
			if r := h.reconcile(ctx); len(r.Inspections) > 0 {
				tasks.Go(func() { h.send(current, r) })
			}
		}
		select {
		case <-again:
		case <-h.outdated:
			return
		case <-ctx.Done():
			return
		}
	}
}

func (h *Host) send(ctx context.Context, r lb.Report) {
	limited, cancel := context.WithTimeout(ctx, sendTime)
	defer cancel()
	if err := h.managers.Send(limited, lb.ReportPath, r, nil); err != nil && ctx.Err() == nil {
		h.warn("cannot report to the load balancer", err)
	}
}

func (h *Host) fetch(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, sendTime)
	defer cancel()
	var plan lb.Plan
	if err := h.managers.Send(ctx, lb.PlanPath, struct{}{}, &plan); err != nil {
		return err
	}
	h.state.Plan = plan
	if err := h.save(); err != nil {
		return err
	}
	h.revision.Store(&plan.Revision)
	return nil
}

func (h *Host) save() error {
	h.state.Writer = process.Self()
	doc, err := json.Marshal(h.state)
	if err != nil {
		return err
	}
	return atomicfile.Write(h.path, doc, 0o600)
}
