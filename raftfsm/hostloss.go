package raftfsm

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
)

const (
	// hostLossLimit is the longest heartbeat timeout, that of the standard profile, for which a
	// [hostLossDetector] runs. A paused host looks like a lost one, and the vm profile keeps the
	// library's random delay as extra tolerance for pauses.
	hostLossLimit = 500 * time.Millisecond
	// fastLimit is the longest heartbeat timeout that puts speed before any tolerance for pauses.
	fastLimit = 200 * time.Millisecond
)

// silenceLimit is the silence after which the library gives up a leader, and a leader its lease.
// A pause can begin up to [heartbeatGap] after the last heartbeat, so tolerating one of a whole
// heartbeat timeout takes that much more, and a little for the first heartbeat after it.
func silenceLimit(t Timing, register bool) time.Duration {
	if !detectsHostLoss(t, register) || t.Heartbeat <= fastLimit {
		return t.Heartbeat
	}
	return t.Heartbeat + t.Heartbeat/5
}

// heartbeatGap is the longest time between heartbeats to the peer under a raised [silenceLimit].
// The library's own pause is up to a fifth of the limit, which would use up the extra time.
func heartbeatGap(t Timing) time.Duration { return t.Heartbeat / 6 }

// hostLossDetector removes the random part of the heartbeat timeout when the leader's host
// is lost. The library checks for silence at random intervals of one to two timeouts, so it
// notices after one to three.
//
// The detector only schedules an extra check. The library still requires a full timeout of
// silence and a pre-vote, so it starts no election that its own timer could not have started.
type hostLossDetector struct {
	timeout time.Duration
	// longest is the silence after which a leader is given up although its host is reachable.
	longest time.Duration
	// lastContact returns when the leader was last heard, or zero if this member does not
	// follow the other manager.
	lastContact func() time.Time
	// reachable reports whether the leader's host accepts a connection before ctx is done.
	reachable func(ctx context.Context) bool
	// check makes the library check its heartbeat timeout now.
	check func()
}

// detectsHostLoss reports whether a member runs a detector. A third member would reject the
// early pre-vote until its own timer expired, so only clusters with a register do.
func detectsHostLoss(t Timing, register bool) bool {
	return register && t.Heartbeat <= hostLossLimit
}

// run probes the leader's host during the second half of each timeout, until ctx is done.
func (d hostLossDetector) run(ctx context.Context) {
	half := d.timeout / 2
	timer := time.NewTimer(half)
	defer timer.Stop()
	var probed, checked time.Time // the contacts whose following silence needs no further probe, or check
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		last := d.lastContact()
		switch silence := time.Since(last); {
		case last.IsZero(), last.Equal(checked):
			timer.Reset(half)
		case last.Equal(probed) && silence < d.longest:
			timer.Reset(min(half, d.longest-silence))
		case last.Equal(probed):
			d.check()
			checked = last
			timer.Reset(half)
		case silence < half:
			timer.Reset(half - silence)
		default:
			switch d.probe(ctx, last, d.timeout-half) {
			case hostReachable:
				probed = last
			case hostLost:
				d.check()
				checked = last
			case hostUnknown:
			}
			timer.Reset(0)
		}
	}
}

// hostState is the result of a probe.
type hostState int

const (
	// hostUnknown: this process stalled, so responses may be waiting unread.
	hostUnknown hostState = iota
	// hostReachable: the host accepted a connection, or the leader was heard.
	hostReachable
	// hostLost: it was unreachable and silent for the whole window.
	hostLost
)

// probe watches the leader's host for a window. An overloaded host's kernel still accepts
// connections, so load never shortens the timeout.
func (d hostLossDetector) probe(ctx context.Context, last time.Time, window time.Duration) hostState {
	deadline := time.Now().Add(window)
	probing, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if d.reachable(probing) {
		return hostReachable
	}
	<-probing.Done()
	switch {
	case ctx.Err() != nil, time.Since(deadline) > d.timeout/10:
		return hostUnknown
	case d.lastContact().Equal(last):
		return hostLost
	}
	return hostReachable
}

// detectHostLoss runs this member's detector until ctx is done.
func (n *Node) detectHostLoss(ctx context.Context) {
	other := n.member.Peer()
	hostLossDetector{
		timeout: n.silenceLimit(),
		longest: 3 * n.timing.Heartbeat,
		lastContact: func() time.Time {
			if leader, _ := n.Leader(); leader != other {
				return time.Time{}
			}
			return n.raft.LastContact()
		},
		reachable: func(ctx context.Context) bool { return acceptsConnections(ctx, n.link.Dialer, other) },
		check: func() {
			n.PeerDied() // the probe has already waited for it
			n.report(n.checkHeartbeat())
		},
	}.run(ctx)
}

// boundHeartbeatGap sends heartbeats whenever the gap expires, until ctx is done.
func (n *Node) boundHeartbeatGap(ctx context.Context, gap *time.Timer) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-gap.C:
			n.report(n.checkHeartbeat())
		}
	}
}

// acceptsConnections reports whether a TCP connection to a member succeeds on any path.
// The TLS handshake need not finish, because that requires the member's process to run.
func acceptsConnections(ctx context.Context, d *link.Dialer, m futago.MemberID) bool {
	paths := d.Paths(m)
	results := make(chan bool, paths)
	for path := range paths {
		go func() {
			c, err := d.DialPath(ctx, m, path, link.Raft)
			if err == nil {
				_ = c.Close() // nothing was sent
			}
			op, ok := errors.AsType[*net.OpError](err)
			results <- !ok || op.Op != "dial"
		}()
	}
	accepted := false
	for range paths {
		accepted = <-results || accepted
	}
	return accepted
}

func (n *Node) silenceLimit() time.Duration { return silenceLimit(n.timing, n.cfg.Vote != nil) }

// checkHeartbeat makes a follower check its heartbeat timeout now, and a leader send heartbeats. The
// library does both whenever a reload lowers the timeout, so this raises it by a nanosecond and restores it.
func (n *Node) checkHeartbeat() error {
	set := func(timeout time.Duration) error {
		return n.reload(func(c *raft.ReloadableConfig) { c.HeartbeatTimeout, c.ElectionTimeout = timeout, timeout })
	}
	limit := n.silenceLimit()
	return errors.Join(set(limit+time.Nanosecond), set(limit))
}

// reload changes the library's configuration without losing a concurrent change.
func (n *Node) reload(change func(*raft.ReloadableConfig)) error {
	n.reloadMu.Lock()
	defer n.reloadMu.Unlock()
	c := n.raft.ReloadableConfig()
	change(&c)
	return n.raft.ReloadConfig(c)
}
