package raftfsm

import (
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// Padding relies on how bbolt splits a leaf. If an unpadded entry is no longer rewritten, delete it.
func TestAPaddedEntryIsWrittenOnce(t *testing.T) {
	const size, appends = 128 << 10, 20
	timesWritten := func(padding int) float64 {
		log, err := openBolt(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		defer log.Close()
		for i := range appends {
			entries := make([]*raft.Log, 1+padding)
			for j := range entries {
				entries[j] = &raft.Log{Index: uint64(i*len(entries) + j + 1)}
			}
			entries[0].Data = make([]byte, size)
			if err := log.StoreLogs(entries); err != nil {
				t.Fatal(err)
			}
		}
		stats := log.(*raftboltdb.BoltStore).Stats()
		return float64(stats.TxStats.GetPageAlloc()) / size / appends
	}
	padded, unpadded := timesWritten(paddingEntries), timesWritten(0)
	if padded > unpadded/2 {
		t.Errorf("an entry is written %.1f times with padding, and %.1f times without", padded, unpadded)
	}
}
