package raftfsm_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	payload "github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// A power cut can take all commits since the last checkpoint from both databases. The log, with
// its padding, must supply them again.
func TestPowerCutLosesNoSamples(t *testing.T) {
	const batches = 10
	r := newRig(t, registertest.New())
	both := []futago.MemberID{futago.MemberA, futago.MemberB}
	start := func() {
		r.start(futago.MemberA)
		r.start(futago.MemberB)
		wait(t, "both holders", func() bool { s, _ := r.leader().node.VoteStatus(); return s.Record.Holders == register.Both })
	}
	propose := func(id byte, p command.Proposal) {
		*p.Header() = command.Meta{ID: command.ID{id}, At: time.Now().UTC(), By: "test"}
		r.propose(r.leader(), p)
	}
	start()
	checkpointed := map[futago.MemberID][]byte{}
	for _, id := range both {
		r.stop(id)
		file, err := os.ReadFile(filepath.Join(r.dirs[id], "state.db"))
		if err != nil {
			t.Fatal(err)
		}
		checkpointed[id] = file
	}

	start()
	data := bytes.Repeat([]byte("sample"), 10_000)
	for step := range uint64(batches) {
		propose(byte(step+1), command.Of(payload.WriteSamples{
			Records: record.Batch{Sequence: "samples", Step: step},
			Change:  samples.Change{Batch: samples.Batch{Number: step + 1, Data: data}},
		}))
	}
	for _, id := range both {
		r.kill(id)
		path := filepath.Join(r.dirs[id], "state.db")
		if err := errors.Join(os.RemoveAll(path+"-wal"), os.WriteFile(path, checkpointed[id], 0o600)); err != nil {
			t.Fatal(err)
		}
	}

	start()
	for _, m := range r.members {
		require(t, "the samples on "+string(m.id), func() bool {
			list, err := m.store.Samples().Batches(t.Context(), 0, samples.MaxBytes)
			return err == nil && len(list) == batches && bytes.Equal(list[batches-1].Data, data)
		})
	}
	r.sameDatabases()
}
