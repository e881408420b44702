package machine

import (
	"slices"

	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata"
	"github.com/futago/futago/raftfsm/command"
)

// revisions count committed changes since the machine was opened. They are not replicated.
type revisions struct {
	loads   uint64 // of the whole state, which may change any class
	byClass map[string]uint64
	// written has, for some classes, the name of the document in each of their last changes.
	written map[string][]string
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

// maxWritten bounds the names that are remembered for a class.
const maxWritten = 8192

// WrittenSince returns the documents of a class that have changed after a [Machine.Revision], up to the current one.
// It reports false if it does not know them all. It remembers a class from the first call on.
func (m *Machine) WrittenSince(class string, since uint64) (names []string, current uint64, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := &m.revisions
	if r.written == nil {
		r.written = map[string][]string{}
	}
	names, current = r.written[class], r.loads+r.byClass[class]
	r.written[class] = names
	if current < since || current-since > uint64(len(names)) {
		return nil, current, false
	}
	return slices.Clone(names[len(names)-int(current-since):]), current, true
}

// touchDocument is touch for the write of one document.
func (t *transaction) touchDocument(class, name string) {
	t.touch(class)
	if t.m.pending.written == nil {
		t.m.pending.written = map[string][]string{}
	}
	t.m.pending.written[class] = append(t.m.pending.written[class], name)
}

// Triggers is another number after each change of triggers or calendars, and each restore.
// Steps do not count.
func (m *Machine) Triggers() uint64 {
	return m.Revision(entry.Triggers, resource.ClassCalendar, tzdata.Releases.Class)
}

// touch raises the revision of a class when the transaction commits. Its followers then read all of it.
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
	if pending.loads == 0 && len(pending.byClass) == 0 {
		return
	}
	if r.next != nil {
		close(r.next)
		r.next = nil
	}
	for class, names := range r.written {
		added := pending.written[class]
		switch {
		case pending.loads > 0, uint64(len(added)) != pending.byClass[class]: // some changes have no name
			r.written[class] = nil
		case len(added) > 0:
			names = append(names, added...)
			r.written[class] = names[max(0, len(names)-maxWritten):]
		}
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
	switch p := p.(type) {
	case *command.PutJobUnit:
		t.touchDocument(resource.ClassJobUnit, string(p.Unit.ID))
	case *command.DeleteJobUnit:
		t.touchDocument(resource.ClassJobUnit, string(p.Unit))
	case *command.PutJobQueue, *command.DeleteJobQueue:
		t.touch("job queue")
	case *command.PutGroup, *command.DeleteGroup:
		t.touch("group")
	case *command.StepGroupHost:
		t.touch("group host")
	case *command.PutUser, *command.DeleteUser:
		t.touch("user")
	case *command.PutToken:
		t.touchDocument("token", p.Token.ID)
	case *command.DeleteToken:
		t.touchDocument("token", p.TokenID)
	case *command.PutIntakeSettings, *command.PutRegistration:
		t.touch("settings")
	}
}
