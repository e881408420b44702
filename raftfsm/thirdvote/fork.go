package thirdvote

import (
	"errors"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/internal/revert"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

var errNotGreeted = errors.New("third vote: no snapshot is accepted before the leader's greeting")

// noteBranch persists the first entry of the term in which this manager began to
// work alone. A returning peer can then detect a fork even after log compaction.
func (v *Voter) noteBranch(l rules.Local) {
	alone := rules.HoldsSolo(v.cfg.switches, l, l.Term) && v.ownCommitted(l.Term, l.Commit)
	v.mu.Lock()
	was, branch := v.mem.Branch, v.mem.Branch
	switch {
	case v.rec.Holders == register.Both:
		branch = revert.Position{}
	case alone && was.Index == 0 && v.ownTerm == l.Term:
		branch = revert.Position{Term: v.ownTerm, Index: v.ownIndex}
	}
	v.mu.Unlock()
	if branch == was {
		return
	}
	v.fileMu.Lock()
	defer v.fileMu.Unlock()
	v.mu.Lock()
	v.mem.Branch = branch
	mem := v.mem
	v.mu.Unlock()
	if err := mem.save(v.cfg.File); err != nil {
		v.cfg.Logger.Warn("cannot save the log position at which this manager began to run alone", "error", err)
	}
}

// forked returns an error if this manager has applied an entry of an older term
// at or after the peer's branch. Terms never decrease within one history.
func (v *Voter) forked() error {
	r, ok := v.cfg.Peer.(replica)
	if !ok || v.cfg.revert.NoFloor {
		return nil
	}
	v.mu.Lock()
	branch := v.history.branch
	v.mu.Unlock()
	term, index := r.Applied()
	if term >= branch.Term || index < branch.Index {
		return nil
	}
	return clusterfact.TwoHistories.Error(futago.CodeCorrupt, branch.Index, index)
}

// mayInstall keeps a snapshot from overwriting the only copy of another history.
func (v *Voter) mayInstall() error {
	v.mu.Lock()
	heard := v.history.heard
	v.mu.Unlock()
	if !heard && v.committed(rules.Local{}).Index > 0 {
		return errNotGreeted
	}
	return v.forked()
}
