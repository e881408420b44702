package hostchecks

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

// maxNetworkMounts bounds the threads that hung mounts can hold.
const maxNetworkMounts = 200

var networkTypes = []string{"nfs", "nfs4", "cifs", "smb3"}

// mountProbe is one request to the server of a mount. The kernel may never return from it.
type mountProbe struct {
	began time.Time
	done  chan struct{}
	// overdue is true once the probe has outlasted a check.
	overdue atomic.Bool
	// took and err are valid once done is closed.
	took time.Duration
	err  error
}

func (p *mountProbe) ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// await waits for the end of the probe, or of ctx. It does not wait again for an overdue probe, which would only delay the alert.
func (p *mountProbe) await(ctx context.Context) {
	if p.overdue.Load() {
		return
	}
	select {
	case <-p.done:
	case <-ctx.Done():
		p.overdue.Store(errors.Is(ctx.Err(), context.DeadlineExceeded))
	}
}

// mountProber has the last probe of each mount. All checks of an agent share one, so that a hung mount holds one thread.
type mountProber struct {
	root fs.FS
	ask  func(point string) error

	mu     sync.Mutex
	probes map[string]*mountProbe // by device and mount point
}

var hostMounts = &mountProber{root: hostFiles, ask: askServer, probes: map[string]*mountProbe{}}

func (mp *mountProber) check(ctx context.Context) (r monitoring.Result, _ error) {
	ctx, cancel := withShare(ctx, 0.9) // the rest is for the result
	defer cancel()
	mounts, probes := mp.start(readMounts(mp.root))
	for i, m := range mounts {
		if i >= len(probes) {
			r = append(r, monitoring.Item{Key: m.point, Inapplicable: true}.Saying(alertfact.TooManyMounts.New(maxNetworkMounts)))
			continue
		}
		probes[i].await(ctx)
		r = append(r, judgeMount(m, probes[i]))
	}
	return r.OrNothingToCheck(), nil
}

// start returns the network mounts, once for each file system, and a probe for each of the first ones.
func (mp *mountProber) start(table mountTable) (mounts []mount, probes []*mountProbe) {
	mp.mu.Lock()
	defer mp.mu.Unlock()
	seen, current := map[string]bool{}, map[string]*mountProbe{}
	for _, m := range table {
		if !slices.Contains(networkTypes, m.kind) || seen[m.device] {
			continue
		}
		seen[m.device] = true
		mounts = append(mounts, m)
		if len(probes) == maxNetworkMounts {
			continue
		}
		key := m.device + m.point
		p := mp.probes[key]
		if expiry, _ := table.automounter(m.point); p == nil || p.due(expiry) {
			p = mp.probe(m.point)
		}
		current[key], probes = p, append(probes, p)
	}
	mp.probes = current
	return mounts, probes
}

// due reports whether a mount needs a new probe. A probe counts as a use, so an automount gets time to expire between two.
func (p *mountProbe) due(expiry time.Duration) bool {
	return p.ended() && (p.err != nil || time.Since(p.began) >= 3*expiry/2)
}

func (mp *mountProber) probe(point string) *mountProbe {
	p := &mountProbe{began: time.Now(), done: make(chan struct{})}
	go func() {
		defer close(p.done)
		p.err = mp.ask(point)
		p.took = time.Since(p.began)
	}()
	return p
}

func judgeMount(m mount, p *mountProbe) monitoring.Item {
	item := monitoring.Item{Key: m.point, Outcome: monitoring.Failed}
	switch {
	case !p.ended():
		return item.Saying(alertfact.MountHangs.New(m.point, m.source))
	case p.err != nil && !refused(p.err):
		return item.Saying(alertfact.MountFails.New(m.point, m.source, p.err))
	}
	return monitoring.Item{Key: m.point}.With("latency_ms", float64(p.took)/float64(time.Millisecond))
}

// refused reports whether the agent merely may not use a mount, as root on one with Kerberos, or it has just been unmounted.
func refused(err error) bool {
	const noKey, keyExpired = syscall.Errno(126), syscall.Errno(127) // of Linux
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, noKey) || errors.Is(err, keyExpired)
}
