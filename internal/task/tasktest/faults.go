package tasktest

import (
	"errors"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// Kill ends a member's process without warning. Its log and database remain.
func (s *Sim) Kill(id futago.MemberID) {
	s.Note("kill %s", id)
	s.members[id].stop()
}

// Crash is Restart for a leader that runs out of memory, which counts towards safe mode.
func (s *Sim) Crash(id futago.MemberID) {
	s.Kill(id)
	s.members[id].crash = "out of memory"
	s.Start(id)
}

// Start starts a member, unless it is running.
func (s *Sim) Start(id futago.MemberID) {
	if m := s.members[id]; m.process.Load() == nil {
		s.Note("start %s", id)
		m.start()
	}
}

// Restart kills a member and starts it again.
func (s *Sim) Restart(id futago.MemberID) {
	s.Kill(id)
	s.Start(id)
}

// Partition cuts a member off from the others. It still reaches receivers and nodes.
func (s *Sim) Partition(id futago.MemberID) {
	s.Note("partition %s", id)
	s.members[id].cut.Store(true)
}

// PartitionInCommit cuts a manager off during its next proposal: the others get the entry,
// and the manager does not learn that.
func (s *Sim) PartitionInCommit(id futago.MemberID) {
	s.Note("partition %s in its next commit", id)
	s.members[id].doomed.Store(true)
}

// Doubt gives half of a manager's proposals an unknown outcome. Each of those commits at
// once, up to two seconds later, or never.
func (s *Sim) Doubt(id futago.MemberID) {
	s.Note("the proposals of %s have unknown outcomes", id)
	s.members[id].doubtful.Store(true)
}

// Transfer is a planned switchover. The standby must be running and connected.
func (s *Sim) Transfer() {
	s.Helper()
	to := s.Leader().Env.Member.Peer()
	s.Note("transfer to %s", to)
	s.Await("the switchover", func() error {
		if p := s.Leader().process; p.id != to {
			return errors.Join(errors.New("the leader has not changed"), p.transfer(s.Context(), raft.ServerID(to)))
		}
		return nil
	})
}

// Heal ends partitions and doubts, and starts the members that are down. Clocks stay as they are.
func (s *Sim) Heal() {
	synctest.Wait() // for a fault that begins at this instant
	s.Note("heal")
	for _, id := range all {
		m := s.members[id]
		m.doomed.Store(false)
		m.doubtful.Store(false)
		m.cut.Store(false)
		s.Start(id)
	}
}

// Disturb heals the cluster and then causes one seeded fault, most often on the leader. A
// majority remains.
func (s *Sim) Disturb() {
	s.Helper()
	s.Heal()
	faults := []func(leader futago.MemberID){
		s.Kill, s.Restart, s.Partition, s.PartitionInCommit, s.Doubt,
		func(futago.MemberID) { s.Transfer() },
		func(leader futago.MemberID) { s.Restart(leader.Peer()) },
	}
	faults[s.Rand.IntN(len(faults))](s.Leader().Env.Member)
}

// StepClock moves the clock of a manager's host by up to 290 years in all. task.Env.Now follows
// if the manager accepts the step. Timers are not affected,
// and neither is time.Now, which tasks may use only to measure durations.
func (s *Sim) StepClock(id futago.MemberID, by time.Duration) {
	s.Note("step the clock of %s by %s", id, by)
	s.members[id].clock.Add(int64(by))
}

// Outage stops all members for a time, which costs no CPU time however long it is.
func (s *Sim) Outage(length time.Duration) {
	for _, id := range all {
		s.Kill(id)
	}
	time.Sleep(length)
	s.Heal()
}
