package drill

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

// watcher is the clients of the service, and a look at both managers.
type watcher struct {
	writes   marks
	floating map[string]*marks // writes, by address

	managers  []*client.Client // each at its own address
	spooled   uint64           // the most traps that waited
	waiting   uint64           // those that do now
	fullSince time.Time        // under the new leader; zero while redundancy is not FULL

	cancel context.CancelFunc // of the clients
	wg     sync.WaitGroup
}

// lookPatience bounds a question to a manager, which may be the one that was struck.
const lookPatience = 2 * time.Second

// watch starts the clients.
func watch(ctx context.Context, api client.Config, st *futago.ClusterStatus) (*watcher, error) {
	w := &watcher{floating: map[string]*marks{}}
	ctx, w.cancel = context.WithCancel(ctx)
	for _, m := range st.Members {
		_, port, err := net.SplitHostPort(m.Address)
		if err != nil {
			continue // the third member has no API
		}
		api.Addresses, api.Socket, api.StayPut, api.Timeout = []string{m.Address}, "", true, lookPatience
		c, err := client.New(api)
		if err != nil {
			w.close()
			return nil, err
		}
		w.managers = append(w.managers, c)
		if m.Reachable && m.Member.Peer() != "" && m.Local.State == "running" {
			if _, err := c.Switches(ctx, 0, 1); futago.CodeOf(err) == futago.CodeUnavailable {
				w.close()
				return nil, futago.Errorf(futago.CodeUnavailable, "the drill was not started: manager %s does not answer this host at %s", m.Member, m.Address).
					WithAction("check the firewalls and routes from here")
			}
		}
		cfg := api
		w.wg.Go(func() { write(ctx, cfg, &w.writes) })
		for _, a := range m.Local.Host.Addresses {
			address := a.Address.Addr().String()
			if w.floating[address] != nil {
				continue
			}
			answered := &marks{}
			w.floating[address] = answered
			at := cfg
			at.Addresses = []string{net.JoinHostPort(address, port)}
			w.wg.Go(func() { writeFloating(ctx, at, a.Address.Addr().AsSlice(), answered) })
		}
	}
	return w, nil
}

// stop ends the clients. It may be called again.
func (w *watcher) stop() {
	w.cancel()
	w.wg.Wait()
}

func (w *watcher) close() {
	w.stop()
	for _, c := range w.managers {
		c.Close()
	}
}

// await repeats f until it returns true, and reports whether it did in time.
func await(ctx context.Context, limit time.Duration, f func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for ctx.Err() == nil {
		if f() {
			return true
		}
		sleep.For(ctx, 100*time.Millisecond)
	}
	return false
}

// served waits until everything that is watched is served, for else nothing could be measured.
func (w *watcher) served(ctx context.Context) error {
	const enough = 10
	missing := ""
	if await(ctx, warmUp, func() bool {
		missing = ""
		if w.writes.count() < enough {
			missing = "no manager acknowledges writes"
		}
		for a, m := range w.floating {
			if m.count() < enough {
				missing = "no answer at the floating address " + a
			}
		}
		return missing == ""
	}) {
		return nil
	}
	return futago.Errorf(futago.CodeUnavailable, "%s, as seen from here", missing).WithAction("see futago status, and check the network from this host")
}

// measures waits until every client is served once more, and returns the longest pauses since a
// moment. It also names the clients that it waited for in vain.
func (w *watcher) measures(ctx context.Context, from time.Time) (list []Measure, unavailable []string) {
	names, clients := []string{"writes"}, []*marks{&w.writes}
	for _, a := range slices.Sorted(maps.Keys(w.floating)) {
		names, clients = append(names, "address "+a), append(clients, w.floating[a])
	}
	asked := time.Now()
	waits := func(m *marks) bool { return !m.after(asked) }
	await(ctx, resumption, func() bool { return !slices.ContainsFunc(clients, waits) })
	for i, m := range clients {
		if waits(m) {
			unavailable = append(unavailable, names[i])
		}
		list = append(list, Measure{names[i], futago.Duration(m.pause(from, time.Now()))})
	}
	return list, unavailable
}

// look asks both managers, and reports whether each sees full redundancy.
func (w *watcher) look(ctx context.Context) (full bool) {
	full = true
	waiting := uint64(0)
	for _, c := range w.managers {
		st, err := c.Status(ctx)
		if err != nil {
			full = false
			continue
		}
		full = full && st.Redundancy == futago.RedundancyFull
		for _, m := range st.Members {
			if m.Member == st.ReportedBy {
				waiting += m.Local.Spool.Depth
			}
		}
	}
	w.spooled, w.waiting = max(w.spooled, waiting), waiting
	if !full {
		w.fullSince = time.Time{}
	} else if w.fullSince.IsZero() {
		w.fullSince = time.Now()
	}
	return full
}

// successor waits until somebody leads a term after the given one, and has said how it
// came to that.
func (w *watcher) successor(ctx context.Context, term uint64) (s futago.Switch, err error) {
	if await(ctx, takeover, func() bool {
		if w.look(ctx); s.Term == 0 {
			w.fullSince = time.Time{}
		}
		for _, c := range w.managers {
			list, err := c.Switches(ctx, 0, 10)
			if err != nil {
				continue
			}
			for _, found := range slices.Backward(list) {
				if found.Term > term && s.Term == 0 || found.Term == s.Term {
					s = found
				}
			}
		}
		return s.Term != 0 && (s.Address > 0 || len(w.floating) == 0)
	}) || s.Term != 0 {
		return s, nil
	}
	return s, futago.Errorf(futago.CodeUnavailable, "no manager took over within %s", takeover).WithAction("see futago status on both hosts")
}

// full waits until the redundancy is FULL again, and no trap waits.
func (w *watcher) full(ctx context.Context) bool {
	return await(ctx, redundancy, func() bool { return w.look(ctx) && w.waiting == 0 })
}
