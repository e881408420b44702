package raftfsm

import "github.com/futago/futago/raftfsm/command"

const (
	// paddedBytes is the size from which a proposal is padded.
	paddedBytes = 4 << 10
	// paddingEntries is the most entries that bbolt keeps in one leaf, however large they are.
	paddingEntries = 4
)

// pad appends empty entries after a large proposal. Each append rewrites the last leaf of the log's
// file, so an entry is written four or five times until later ones have pushed it out. The empty
// ones do that at once, usually in the same write. Traps and a busy log get none, because a further
// write would delay what follows.
func (n *Node) pad(data []byte) {
	if len(data) < paddedBytes || command.Type(data[0]) == command.TypeTrapBatch || n.inRaft.Load() > 1 {
		return
	}
	for range paddingEntries {
		n.raft.Barrier(retryPause) // nobody waits for the result
	}
}
