package host

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/host/sleep"
)

const (
	probeInterval = 5 * time.Second
	// probeFailures in a row outlast a restart of the other host's service.
	probeFailures = 3
)

// peerLink is whether the other host's group service answers.
type peerLink struct {
	failures int
	problem  string
	works    bool
}

// probePeer tries the way to the other host while a group may need it, so that a blocked port is found before then.
func (h *Host) probePeer(ctx context.Context, p peer) {
	renewable := func(group string) bool { return h.lease(group).Renewal > 0 }
	for link := (peerLink{}); ctx.Err() == nil; sleep.For(ctx, probeInterval) {
		if slices.ContainsFunc(h.liveGroups(), renewable) {
			_, err := p.AskPeer(ctx, nil)
			link = link.after(err)
		} else {
			link = peerLink{}
		}
		h.mu.Lock()
		h.link = link
		h.mu.Unlock()
	}
}

func (l peerLink) after(probe error) peerLink {
	if probe == nil {
		return peerLink{works: true}
	}
	l.works = false
	l.failures++
	if l.failures == probeFailures {
		l.problem = probe.Error()
	}
	return l
}
