package raftfsm_test

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

type failingDisk struct {
	raftfsm.LogStore
	broken atomic.Bool
}

func (d *failingDisk) open(dir string) (_ raftfsm.LogStore, err error) {
	d.LogStore, err = raftfsm.OpenBoltForTest(dir)
	return d, err
}

func (d *failingDisk) SetUint64(k []byte, v uint64) error {
	if d.broken.Load() {
		return syscall.EIO
	}
	return d.LogStore.SetUint64(k, v)
}

// The database notices the failed disk before the log does.
func TestLeaderWithFailedDiskStopsWithoutPanic(t *testing.T) {
	r := newRig(t, registertest.New())
	disks := map[futago.MemberID]*failingDisk{"a": {}, "b": {}}
	r.configure = func(c *raftfsm.Config) { c.OpenLog = disks[c.Dir.Node().Member].open }
	r.steady()
	old := r.leader()
	r.propose(old, user(1, "before"))
	disks[old.id].broken.Store(true)
	old.node.FailForTest(syscall.EIO)
	if err := old.node.Wait(t.Context()); !errors.Is(err, syscall.EIO) {
		t.Fatal(err)
	}
	r.stop(old.id)
	next := r.leader()
	r.propose(next, user(2, "after"))
	if !next.has("before") {
		t.Error("the next leader lacks an acknowledged change")
	}
}
