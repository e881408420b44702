package controller

import (
	"cmp"
	"context"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago"
	"github.com/futago/futago/atomicfile"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/probes/icmp"
)

const (
	// fullPacket is the packet size of an ordinary Ethernet.
	fullPacket = 1500
	// burstSize is the number of pings in a row that a link without loss answers.
	burstSize = 10
	// mostPings is what the bursts of one look can add up to.
	mostPings = burstSize * int(selfcheck.Timeout/resendInterval+1)
	// trialInterval is the time between two tries of a full packet or a burst that was never answered.
	trialInterval = 10 * time.Second
)

// pinger sends echo requests to one address.
type pinger struct {
	small, full probe
}

func newPinger(a netip.Addr) pinger {
	headers := 20 + 8
	if a.Is6() {
		headers = 40 + 8
	}
	return pinger{
		small: func(ctx context.Context) error {
			_, err := icmp.Echo(ctx, private.Key{}, a)
			return err
		},
		full: icmp.Probe{Address: a, Size: fullPacket - headers}.Look,
	}
}

// burst is a probe that needs an answer to each of n pings.
func (p pinger) burst(n int) probe {
	return func(ctx context.Context) error {
		var pings errgroup.Group
		for range n {
			pings.Go(func() error { return p.small(ctx) })
		}
		return pings.Wait()
	}
}

// optional is a probe that many healthy networks filter or limit. Its silence counts only once
// its trial has been answered.
type optional struct {
	probe, trial probe
	// pause is the least time between two trials.
	pause time.Duration
	// firstAnswer is called when it begins to count. It may be nil.
	firstAnswer func()

	answered atomic.Bool
	tried    atomic.Pointer[time.Time]
}

func (o *optional) look(ctx context.Context) error {
	if o.answered.Load() {
		return resend(ctx, o.probe)
	}
	last := o.tried.Load()
	if last != nil && time.Since(*last) < o.pause {
		return nil
	}
	o.tried.Store(new(time.Now()))
	ctx, cancel := context.WithTimeout(ctx, resendInterval)
	defer cancel()
	isFirst := o.trial(ctx) == nil && !o.answered.Swap(true)
	if isFirst && o.firstAnswer != nil {
		o.firstAnswer()
	}
	return nil
}

// linkQuality finds the faults that a single small ping passes: a wrong MTU, and packet loss.
type linkQuality struct {
	address     netip.Addr
	full, burst *optional
}

// lookWith looks at the link while the probe reaches runs, and returns the most basic failure.
func (q linkQuality) lookWith(ctx context.Context, reaches probe) error {
	var tooSmall, lossy error
	var looks sync.WaitGroup
	looks.Go(func() {
		if q.full.look(ctx) != nil {
			tooSmall = futago.Errorf(futago.CodeUnavailable, "%s answers small packets, but no longer those of %d bytes", q.address, fullPacket).
				WithAction("check the MTU of this host's interface and switch port")
		}
	})
	looks.Go(func() {
		if q.burst.look(ctx) != nil {
			lossy = futago.Errorf(futago.CodeUnavailable, "%s answers only some pings", q.address).
				WithAction("check this host's cable and switch port for packet loss")
		}
	})
	silent := reaches(ctx)
	looks.Wait()
	return cmp.Or(silent, lossy, tooSmall)
}

// answeredPingsFile has a line for each address and kind of optional ping that it has answered.
const answeredPingsFile = "answered-pings"

// answeredPings keeps that evidence across restarts, which would otherwise hide a faulty link.
type answeredPings struct {
	path string

	mu    sync.Mutex // guards lines
	lines []string
}

func openAnsweredPings(path string) *answeredPings {
	stored, _ := os.ReadFile(path) // none before the first answer
	return &answeredPings{path: path, lines: strings.FieldsFunc(string(stored), func(r rune) bool { return r == '\n' })}
}

// quality returns the optional pings of an address. A host that limits the rate of pings must
// fail the trial of bursts, so that is as large as a whole look.
func (f *answeredPings) quality(a netip.Addr, p pinger) linkQuality {
	return linkQuality{
		address: a,
		full:    f.optional(a.String()+" full", p.full, p.full),
		burst:   f.optional(a.String()+" burst", p.burst(burstSize), p.burst(mostPings)),
	}
}

// watch returns the look at a target: whether it is reached, and the quality of the link to it.
func (f *answeredPings) watch(a netip.Addr, reach probe) probe {
	quality := f.quality(a, newPinger(a))
	reaches := func(ctx context.Context) error { return resend(ctx, reach) }
	return func(ctx context.Context) error { return quality.lookWith(ctx, reaches) }
}

func (f *answeredPings) optional(line string, look, trial probe) *optional {
	f.mu.Lock()
	defer f.mu.Unlock()
	o := &optional{probe: look, trial: trial, pause: trialInterval, firstAnswer: func() { f.add(line) }}
	o.answered.Store(slices.Contains(f.lines, line))
	return o
}

func (f *answeredPings) add(line string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lines = append(f.lines, line)
	_ = atomicfile.Write(f.path, []byte(strings.Join(f.lines, "\n")+"\n"), 0o600) // without it, only this process knows
}
