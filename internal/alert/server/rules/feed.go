package rules

import (
	"slices"

	"github.com/futago/futago/raftfsm/machine"
)

const feedDepth = 1024 // transactions

// feed follows the state machine's commits.
type feed struct {
	*machine.Subscription
	machine *machine.Machine
	queue   []machine.Change
	next    uint64 // 0 before the first take
	dropped uint64
	// repeats is the machine's count of folded repeats. The last was applied by repeatIndex.
	repeats, repeatIndex uint64
}

// news is what was committed since the last take.
type news struct {
	next     uint64   // the first event ID that is not included
	repeated []uint64 // events whose count may have risen, sorted
	gap      bool     // repeated is incomplete
	horizon  uint64   // no later news repeats an event below it
	// copied has the awaited events that may have got a copy.
	copied map[uint64]bool
}

func newFeed(m *machine.Machine) *feed {
	return &feed{Subscription: m.Subscribe(feedDepth), machine: m}
}

func (f *feed) take(awaited map[uint64]bool) (n news) {
	applied := f.machine.Applied()
	for range len(f.C) {
		f.queue = append(f.queue, <-f.C)
	}
	// Most updates are only the second manager's receipt, and need not be read.
	if repeats := f.machine.Stats().Repeats; repeats != f.repeats {
		f.repeats, f.repeatIndex = repeats, f.machine.Applied().Index
	}
	dropped := f.Dropped()
	n.gap, f.dropped = f.next == 0 || dropped != f.dropped, dropped
	for _, c := range f.queue {
		// A transaction that began before the subscription is not reported.
		n.gap = n.gap || c.Replaced || c.First > f.next
		f.next = max(f.next, c.Next)
		if c.Index <= f.repeatIndex {
			n.repeated = append(n.repeated, c.Updated...)
		}
		n.noteCopies(c.Updated, awaited)
		if c.Index >= applied.Index {
			n.horizon = applied.Horizon
		}
	}
	if n.gap {
		n.copied = awaited
		f.next = max(f.next, f.machine.Applied().NextEvent, 1)
	}
	slices.Sort(n.repeated)
	n.next, f.queue = f.next, nil
	return n
}

func (n *news) noteCopies(updated []uint64, awaited map[uint64]bool) {
	if len(awaited) == 0 {
		return
	}
	if n.copied == nil {
		n.copied = map[uint64]bool{}
	}
	for _, id := range updated {
		if awaited[id] {
			n.copied[id] = true
		}
	}
}
