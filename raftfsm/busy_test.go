package raftfsm_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// disk makes logs whose writes can be held up.
type disk struct {
	raftfsm.LogStore
	mu sync.RWMutex // held for writing while the disk hangs
}

func (d *disk) open(dir string) (_ raftfsm.LogStore, err error) {
	d.LogStore, err = raftfsm.OpenBoltForTest(dir)
	return d, err
}

// hang holds up all writes until the result is called.
func (d *disk) hang() (free func()) {
	d.mu.Lock()
	return d.mu.Unlock
}

func (d *disk) StoreLogs(ls []*raft.Log) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.LogStore.StoreLogs(ls)
}

func (d *disk) SetUint64(k []byte, v uint64) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.LogStore.SetUint64(k, v)
}

// idleLeader starts a cluster whose leader writes nothing by itself. A new leader
// raises the cluster version, and one without its peer writes every second.
func (r *rig) idleLeader() *testMember {
	r.t.Helper()
	r.steady()
	a := r.members["a"]
	wait(r.t, "the newest cluster version", func() bool { return a.mach.Version() == clusterversion.Supported })
	return a
}

// A disk that hangs shows itself to a leader with nothing to do, by a touch, and one
// that works is never taken for hung.
func TestTouch(t *testing.T) {
	r := newRig(t, registertest.New())
	var d disk
	r.configure = func(c *raftfsm.Config) {
		if c.Dir.Node().Member == "a" {
			c.OpenLog = d.open
		}
	}
	a := r.idleLeader()
	if err := a.node.Touch(t.Context()); err != nil {
		t.Fatal(err)
	}
	wait(t, "an idle member", func() bool { return a.node.Busy() == raftfsm.Busy{} })

	free := d.hang()
	began := time.Now()
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	for range 3 { // one that hangs keeps the others from piling up
		wg.Go(func() {
			if err := a.node.Touch(ctx); !errors.Is(err, context.Canceled) {
				t.Errorf("on a disk that hangs: %v", err)
			}
		})
	}
	wait(t, "a write under way", func() bool { return !a.node.Busy().Writing.IsZero() })
	since := a.node.Busy().Writing
	cancel()
	wg.Wait()
	if b := a.node.Busy(); b.Writing != since || since.Before(began) || !b.Applying.IsZero() {
		t.Errorf("%+v, not a write since %v", b, since)
	}
	free()
	if err := a.node.Touch(t.Context()); err != nil {
		t.Error(err)
	}
	wait(t, "an idle member", func() bool { return a.node.Busy() == raftfsm.Busy{} })
}

// A database that hangs shows itself with the next change.
func TestBusy_Applying(t *testing.T) {
	r := newRig(t, registertest.New())
	a := r.idleLeader()
	r.propose(a, user(1, "before"))
	tx, err := a.store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	wg.Go(func() { r.propose(a, user(2, "after")) })
	wait(t, "a change under way", func() bool { return !a.node.Busy().Applying.IsZero() })
	if b := a.node.Busy(); !b.Writing.IsZero() {
		t.Errorf("%+v: the log is free", b)
	}
	tx.Rollback()
	wg.Wait()
	wait(t, "an idle member", func() bool { return a.node.Busy() == raftfsm.Busy{} })
}
