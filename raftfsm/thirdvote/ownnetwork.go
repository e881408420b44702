package thirdvote

import (
	"context"
	"time"
)

// A manager that loses packets finds its healthy peer silent, and may still reach the register.
// If it then became the only holder, the peer could not replace it. So it looks at its own network
// before it uses the third vote against a silent peer, and a failed look makes it wait. That only
// decides when it acts: no rule depends on it.

// faultyDelay, in heartbeat timeouts, is that wait. The peer needs a few to take over.
const faultyDelay = 20

// networkLook is the result of [Config.NetworkFaulty].
type networkLook struct {
	began  time.Time
	faulty bool
}

func (v *Voter) newNetworkLooks() *shared[networkLook] {
	looks := newShared(faultyDelay*v.cfg.HeartbeatTimeout, func(ctx context.Context) (networkLook, error) {
		began := time.Now()
		return networkLook{began, v.cfg.NetworkFaulty(ctx)}, nil
	})
	looks.end = func(_ uint64, look networkLook, _ error) {
		v.mu.Lock()
		v.network = look
		v.mu.Unlock()
		v.wake()
	}
	return looks
}

// needsLook reports whether a look can still delay a manager that has missed its peer since then.
// The only holder has nobody to wait for.
func (v *Voter) needsLook(since time.Time) bool {
	v.mu.Lock()
	onlyHolder := v.rec.Holders.Only(v.cfg.Self)
	v.mu.Unlock()
	return v.cfg.NetworkFaulty != nil && !onlyHolder && time.Since(since) < faultyDelay*v.cfg.HeartbeatTimeout
}

// delaysElection reports whether this manager must not stand yet.
func (v *Voter) delaysElection(ctx context.Context) bool {
	r := v.raft.Load()
	if r == nil || !v.needsLook(r.LastContact()) {
		return false
	}
	missed := r.LastContact()
	v.mu.Lock()
	v.leaderMissed = missed
	v.mu.Unlock()
	look, err := v.looks.do(ctx)
	return err != nil || look.faulty
}

// stall is a time in which a leader commits nothing without the third vote.
type stall struct {
	commit uint64
	since  time.Time
}

// delaysSolo reports whether the leader must not continue alone yet. It does not wait for the
// look, whose end wakes the steward.
func (s *steward) delaysSolo(commit uint64, now time.Time) bool {
	v := s.v
	if s.stall.since.IsZero() || s.stall.commit != commit {
		s.stall = stall{commit, now}
	}
	v.mu.Lock()
	look, reportedDead := v.network, !v.contact.died.IsZero()
	missed := s.stall.since
	if v.leaderMissed.After(v.contact.answered) { // the wait before its election counts
		missed = v.leaderMissed
	}
	v.mu.Unlock()
	switch {
	case reportedDead, !v.needsLook(missed):
		return false
	case look.began.Before(s.stall.since):
		v.looks.want(0)
		return true
	case look.faulty:
		v.looks.want(v.cfg.HeartbeatTimeout / 2)
	}
	return look.faulty
}
