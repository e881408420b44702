package command

import "github.com/futago/futago/internal/futago"

// PutGroup creates a failover group, or replaces its definition; the revision is as with
// [PutJobUnit]. It is refused with CodeConflict while a group that it is to be apart from
// does not exist, and when it must not run any more on the host that has the right to.
type PutGroup struct {
	Meta
	Group futago.Group `json:"group"`
}

// DeleteGroup removes a group. It is refused with CodeConflict while a host has the right to
// run it, or another group is to be apart from it.
type DeleteGroup struct {
	Meta
	Name string `json:"name"`
}

// StepGroup takes a group a step on. It is refused with CodeConflict unless the group is at
// the step before, and in a log entry of another term than Term, 0 for any: what a leader
// decided has no effect under the next one.
type StepGroup struct {
	Meta
	State futago.GroupState `json:"state"`
	Term  uint64            `json:"term,omitempty"`
	// Reports become events of topic [futago.GroupTopic], as "group NAME: REPORT".
	Reports []string `json:"reports,omitempty"`
	// Facts has the fact of each report, in the same order.
	Facts []*futago.Fact `json:"facts,omitzero"`
}

// StepGroupHost takes a host that may run groups a step on, as StepGroup does a group. Before
// its first step, a host is at step 0. Its reports become "host NAME: REPORT".
type StepGroupHost struct {
	Meta
	State   futago.GroupHostState `json:"state"`
	Term    uint64                `json:"term,omitempty"`
	Reports []string              `json:"reports,omitempty"`
	Facts   []*futago.Fact        `json:"facts,omitzero"`
}

func (e *StepGroup) toUTC() {
	e.State.Since = utc(e.State.Since)
	for i := range e.State.Failed {
		e.State.Failed[i].At = utc(e.State.Failed[i].At)
	}
}

// EntryType implements [Entry].
func (*PutGroup) EntryType() Type { return TypePutGroup }

// EntryType implements [Entry].
func (*DeleteGroup) EntryType() Type { return TypeDeleteGroup }

// EntryType implements [Entry].
func (*StepGroup) EntryType() Type { return TypeStepGroup }

// EntryType implements [Entry].
func (*StepGroupHost) EntryType() Type { return TypeStepGroupHost }
