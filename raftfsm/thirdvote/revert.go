package thirdvote

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/raftfsm/thirdvote/internal/revert"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// How long after its start a manager waits for its peer (R12), in heartbeat timeouts.
const (
	silentPeerWait   = 10
	startingPeerWait = 120
)

var errOutdated = errors.New("third vote: this manager lacks committed entries and does not campaign")

// replica is optionally implemented by a [Peer].
type replica interface {
	// Applied returns the last entry in this manager's database.
	Applied() (term, index uint64)
	// PeerStarting reports whether the peer is still opening its database.
	PeerStarting(ctx context.Context) bool
}

// peerHistory is what greetings have shown of the peer's log since this Voter started.
type peerHistory struct {
	heard     bool
	first     revert.Position // end of its log in the first greeting
	committed revert.Position
	branch    revert.Position
}

func (v *Voter) noteHistory(g Greeting) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.history.heard {
		v.history.heard, v.history.first = true, g.Last
	}
	v.history.committed, v.history.branch = g.Committed, g.Branch
}

func floorOf(rec register.Record) revert.Position {
	return revert.Position{Term: rec.FloorTerm, Index: rec.FloorIndex}
}

// lastEntry returns the end of the log. The library exposes its term only in Stats.
func (v *Voter) lastEntry() (last revert.Position) {
	r := v.raft.Load()
	if r == nil {
		return last
	}
	stats := r.Stats()
	for _, of := range []string{"last_log", "last_snapshot"} {
		term, _ := strconv.ParseUint(stats[of+"_term"], 10, 64)
		index, _ := strconv.ParseUint(stats[of+"_index"], 10, 64)
		last = revert.Later(last, revert.Position{Term: term, Index: index})
	}
	return last
}

// lastStored is lastEntry for a stopped manager. It is zero if the log is empty.
func lastStored(stable raft.StableStore) revert.Position {
	var l raft.Log
	if logs, ok := stable.(raft.LogStore); ok {
		if index, err := logs.LastIndex(); err == nil && logs.GetLog(index, &l) == nil {
			return revert.Position{Term: l.Term, Index: l.Index}
		}
	}
	return revert.Position{}
}

// committed returns the latest entry that this manager knows to be committed.
func (v *Voter) committed(l rules.Local) (p revert.Position) {
	if v.cfg.revert.NoFloor {
		return p
	}
	if l.Leader && v.ownCommitted(l.Term, l.Commit) {
		return revert.Position{Term: l.Term, Index: l.Commit}
	}
	if r, ok := v.cfg.Peer.(replica); ok {
		p.Term, p.Index = r.Applied()
	}
	return p
}

// nextFloor returns the floor for a write (R11). A record on the managers' own
// disks has none, because it would be reverted with them.
func (v *Voter) nextFloor(ch rules.Change) revert.Position {
	if _, own := v.register().(divisible); own {
		return revert.Position{}
	}
	p := v.committed(v.local())
	if ch.Kind == rules.KindReadmit { // the old record may be of another generation
		return p
	}
	return revert.Later(p, floorOf(ch.Old))
}

// raiseFloor rewrites the record with only the floor changed, so a delayed write is harmless.
func (s *steward) raiseFloor(ctx context.Context, l rules.Local, now time.Time) {
	v := s.v
	if now.Before(s.nextFloor) {
		return
	}
	rec, known := v.newest()
	ch := rules.Change{Term: l.Term, Old: rec, Next: rec}
	if !known || rec.Term > l.Term || rec.Generation != l.Generation || !floorOf(rec).Before(v.nextFloor(ch)) {
		return
	}
	s.nextFloor = now.Add(v.cfg.floorInterval)
	if res, err := v.write(ctx, ch); res != rules.Done {
		s.nextFloor = now.Add(v.cfg.floorInterval / 6)
		v.cfg.Logger.Warn("cannot record the commit index in the register", "error", err)
	}
}

// outdated explains which committed entry this manager lacks (R11), or returns "".
func (v *Voter) outdated() string {
	v.mu.Lock()
	need := revert.Later(floorOf(v.rec), v.history.committed)
	v.mu.Unlock()
	last := v.lastEntry()
	if v.raft.Load() == nil || !revert.BelowFloor(v.cfg.revert, last, need) {
		return ""
	}
	return fmt.Sprintf("its log ends at entry %d of term %d, but entry %d of term %d was committed", last.Index, last.Term, need.Index, need.Term)
}

// awaitsPeer reports whether R12 withholds the third vote. It asks nothing once
// this manager has caught up with its peer, so a failover never waits here.
func (v *Voter) awaitsPeer(trial bool) bool {
	last := v.lastEntry()
	v.mu.Lock()
	h, alone := v.history, v.rec.Holders.Only(v.cfg.Self)
	v.mu.Unlock()
	if v.cfg.Peer == nil || v.cfg.revert.NoPeer || h.heard && !last.Before(h.first) {
		return false
	}
	hb, age := v.cfg.HeartbeatTimeout, time.Since(v.started)
	// The answer must leave time for the vote within one election timeout. A
	// slower one still counts, through answeredAt.
	ctx, cancel := context.WithTimeout(context.Background(), hb/4)
	defer cancel()
	if trial {
		_, _ = v.greetings.do(ctx)
	}
	v.mu.Lock()
	peer, answers := v.peer, time.Since(v.answeredAt) < 2*hb
	v.mu.Unlock()
	switch {
	case answers:
		return revert.Yields(v.cfg.revert, last, peer.Last)
	case alone: // the floor covers what the peer had when it left
		return false
	case age < silentPeerWait*hb:
		return true
	}
	r, ok := v.cfg.Peer.(replica)
	return ok && trial && age < startingPeerWait*hb && r.PeerStarting(ctx)
}

// greetAfterStart keeps asking the peer until this manager has caught up with it (R12).
func (s *steward) greetAfterStart(now time.Time) {
	v := s.v
	if v.cfg.revert.NoPeer || now.Before(s.nextGreeting) || v.raft.Load() == nil {
		return
	}
	s.nextGreeting = now.Add(v.cfg.HeartbeatTimeout / 2)
	v.mu.Lock()
	h := v.history
	v.mu.Unlock()
	if !h.heard || v.lastEntry().Before(h.first) {
		v.greetings.want(0)
	}
}

// termGap exceeds the number of elections that a reverted disk is assumed to
// have forgotten since the floor was last raised.
const termGap = 16

// freshTerm returns the term that a manager must reach before w elects it without
// word from its peer (R13). A reverted disk may have forgotten a vote for the
// peer, and two leaders of one term would write entries that Raft takes for equal.
func (v *Voter) freshTerm(term uint64) uint64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.cfg.Peer == nil || v.cfg.revert.NoGap || v.history.heard || v.rec.Holders != register.Both {
		return 0
	}
	if v.skipTo == 0 {
		v.skipTo = term + termGap
	}
	return v.skipTo
}
