package machine

import (
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata"
	"github.com/futago/futago/raftfsm/command"
)

// revisions count committed changes since the machine was opened. They are not replicated.
type revisions struct {
	loads   uint64 // of the whole state, which may change any class
	byClass map[string]uint64
	next    chan struct{} // closed at the next change; nil while nobody waits
}

// Revised returns a channel that is closed when the revision of any class next grows.
func (m *Machine) Revised() <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.revisions.next == nil {
		m.revisions.next = make(chan struct{})
	}
	return m.revisions.next
}

// Revision grows with each committed change to one of the classes, and with each restore.
// A class is that of documents written in batches, [entry.Triggers] or [entry.Nodes].
func (m *Machine) Revision(classes ...string) uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	sum := m.revisions.loads
	for _, class := range classes {
		sum += m.revisions.byClass[class]
	}
	return sum
}

// Triggers is another number after each change of triggers or calendars, and each restore.
// Steps do not count.
func (m *Machine) Triggers() uint64 {
	return m.Revision(entry.Triggers, resource.ClassCalendar, tzdata.Releases.Class)
}

// touch raises the revision of a class when the transaction commits.
func (t *transaction) touch(class string) {
	if t.m.pending.byClass == nil {
		t.m.pending.byClass = map[string]uint64{}
	}
	t.m.pending.byClass[class]++
}

// take moves the counts of pending into r.
func (r *revisions) take(pending *revisions) {
	if r.byClass == nil {
		r.byClass = map[string]uint64{}
	}
	if r.next != nil && pending.loads+uint64(len(pending.byClass)) > 0 {
		close(r.next)
		r.next = nil
	}
	r.loads += pending.loads
	for class, n := range pending.byClass {
		r.byClass[class] += n
	}
	*pending = revisions{}
}

// touchClassOf covers the classes that have entries of their own. A refused
// entry raises their revision too, which only causes a reload.
func (t *transaction) touchClassOf(p command.Proposal) {
	switch p.(type) {
	case *command.PutJobUnit, *command.DeleteJobUnit:
		t.touch(resource.ClassJobUnit)
	case *command.PutJobQueue, *command.DeleteJobQueue:
		t.touch("job queue")
	case *command.PutGroup, *command.DeleteGroup:
		t.touch("group")
	case *command.StepGroupHost:
		t.touch("group host")
	case *command.PutUser, *command.DeleteUser:
		t.touch("user")
	case *command.PutToken, *command.DeleteToken:
		t.touch("token")
	case *command.PutIntakeSettings, *command.PutRegistration:
		t.touch("settings")
	}
}
