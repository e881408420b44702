// Package revert holds rules R11 and R12, which keep an old copy of a manager's
// disk from leading. The product and the model check both call them.
package revert

// Position identifies a log entry. The zero value precedes every entry.
type Position struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// Before orders positions as Raft orders the logs of candidates.
func (p Position) Before(o Position) bool {
	return p.Term < o.Term || p.Term == o.Term && p.Index < o.Index
}

// Later returns the later of two positions.
func Later(p, o Position) Position {
	if p.Before(o) {
		return o
	}
	return p
}

// Switches disable the rules in tests.
type Switches struct{ NoFloor, NoPeer, NoGap bool }

// BelowFloor is R11: a log that ends before a committed entry must not lead.
func BelowFloor(sw Switches, last, committed Position) bool {
	return !sw.NoFloor && last.Before(committed)
}

// Yields is R12: a restarted manager leaves the election to a peer with a later
// log. Commit indexes would not do, because a follower learns of a commit only
// after the client does.
func Yields(sw Switches, last, peerLast Position) bool {
	return !sw.NoPeer && last.Before(peerLast)
}
