package host

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/sleep"
)

const promisesName = "promises.json"

// peer is a [Leader] that also reaches the other host's group service.
type peer interface {
	// AskPeer returns the requests that the other host has granted.
	AskPeer(context.Context, []grant.Request) ([]grant.Request, error)
	// ServePeer answers the other host until the context ends or the port fails.
	ServePeer(context.Context, func([]grant.Request) []grant.Request) error
}

type promisesNote struct {
	Boot     process.ID     `json:"boot"`
	Promises grant.Promises `json:"promises"`
}

// loadPromises restores those of an earlier process. If they cannot be read, they are forgotten.
func (h *Host) loadPromises() {
	var note promisesNote
	id, err := boot()
	if err == nil && load(filepath.Join(h.o.Dir, promisesName), &note) == nil && note.Boot == id {
		h.promises = note.Promises
		return
	}
	h.promises = grant.NewPromises(h.now())
	_ = h.savePromises() // otherwise the next process has forgotten them too
}

func (h *Host) savePromises() error {
	id, err := boot()
	if err != nil {
		return err
	}
	return h.journal.write(promisesName, func() any {
		h.mu.Lock()
		defer h.mu.Unlock()
		p := h.promises
		p.Given, p.Closed = maps.Clone(p.Given), maps.Clone(p.Closed)
		return promisesNote{Boot: id, Promises: p}
	})
}

// recordGrants saves which grants are closed. An outdated record would let an old grant resume.
func (h *Host) recordGrants() {
	if err := h.savePromises(); err != nil {
		h.again.error("cannot record the grants", "err", errors.Join(err, os.Remove(filepath.Join(h.o.Dir, promisesName))))
	}
}

// promise returns the requests that this host grants, once they are recorded.
func (h *Host) promise(requests []grant.Request) (given []grant.Request) {
	live := h.liveGroups()
	h.mu.Lock()
	for _, r := range requests {
		if h.promises.Give(r, slices.Contains(live, r.Group), h.now()) {
			given = append(given, r)
		}
	}
	h.mu.Unlock()
	if given == nil {
		return nil
	}
	if err := h.savePromises(); err != nil {
		h.again.error("cannot record a promise to the other host", "err", err)
		return nil
	}
	return given
}

func (h *Host) servePeer(ctx context.Context, p peer) {
	for ctx.Err() == nil {
		if err := p.ServePeer(ctx, h.promise); err != nil {
			h.again.error("cannot listen for the other host, so only a leader renews its leases", "err", err)
			sleep.For(ctx, time.Second)
		}
	}
}

// askPeer has the other host renew the leases that the leader does not, until ctx ends.
func (h *Host) askPeer(ctx context.Context, p peer) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.overdue:
		}
		sent := h.now()
		requests := h.dueRequests(sent)
		if len(requests) == 0 {
			continue
		}
		given, err := p.AskPeer(ctx, requests)
		if err != nil {
			h.again.error("neither a leader nor the other host renews the leases", "err", err)
			continue
		}
		h.mu.Lock()
		for _, r := range given {
			l, found := h.leases[r.Group]
			if found {
				l.Renew(r, sent)
				h.leases[r.Group] = l
			}
		}
		h.mu.Unlock()
		if len(given) == 0 {
			continue
		}
		h.note(true)
		for _, g := range h.all() {
			g.hold(h.kernelLease(g.name))
			resumes := func(r grant.Request) bool { return r.Group == g.name && h.permits(g.name) }
			if slices.ContainsFunc(given, resumes) {
				g.enter(serving)
				g.poke()
			}
		}
		h.guard.keep(&h.workers)
		wake(h.renewed)
	}
}

// dueRequests returns a request for each group that runs or is to run, and whose lease is overdue.
func (h *Host) dueRequests(now controllerlink.Instant) (requests []grant.Request) {
	h.mu.Lock()
	leaving := h.final.leaving
	h.mu.Unlock()
	mayStart := !leaving && h.ordered()
	for _, g := range h.all() {
		r, due := h.lease(g.name).Due(g.name, now)
		continues := g.live() && !r.Resume
		if due && (continues || mayStart) {
			requests = append(requests, r)
		}
	}
	return requests
}

// startDelay is how long a group must wait before it starts here. The leader does not know of
// promises, nor of the groups that they have kept running.
func (h *Host) startDelay(o *futago.GroupOrder) time.Duration {
	for _, g := range h.all() {
		g.mu.Lock()
		inTheWay := g.alive() && !g.order.Run && groupdef.Apart(&g.def, &o.Group)
		g.mu.Unlock()
		if inTheWay {
			return actingPause
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.promises.StartAt(o).Sub(h.now())
}
