package catalog_test

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

// overtaken returns an editor whose first entry comes just after another manager's change.
func (s site) overtaken(other func() error) catalog.Editor {
	e := s.Editor()
	propose := e.Propose
	e.Propose = func(ctx context.Context, id command.ID, p command.Proposal) error {
		if other != nil {
			s.Must(other())
			other = nil
		}
		return propose(ctx, id, p)
	}
	return e
}

func TestReferencesCannotRace(t *testing.T) {
	s, none := newSite(t), &resource.Request{}
	s.Must(s.set(none, kinds.JobQueues, `[{"name":"q"}]`))
	unit := `[{"id":"u","jobs":[{"id":"j","queue":"q","on":"x-web1","run":{"command":"true"}}]}]`
	e := s.overtaken(func() error { return s.set(none, kinds.JobUnits, unit) })
	if err := s.change(e, none, kinds.JobQueues, resource.Change{Remove: "q"}); err == nil || !strings.Contains(err.Error(), `job unit "u" still uses job queue "q"`) {
		t.Errorf("removing a queue while a unit takes it: %v", err)
	}
	s.Must(s.remove(none, kinds.JobUnits, "u"))
	e = s.overtaken(func() error { return s.remove(none, kinds.JobQueues, "q") })
	if err := s.change(e, none, kinds.JobUnits, resource.Change{Set: decode[[]json.RawMessage](t, unit)}); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("taking a queue while it is removed: %v", err)
	}
	e = s.overtaken(func() error { return s.set(none, monitoring.Monitors, `[{"name":"late","on":"x-old","ping":{}}]`) })
	_, err := e.ChangeRepository(t.Context(), func(e *node.Edit) error { return e.Remove("x-old") })
	s.Must(err)
	if len(s.dangling()) > 0 {
		t.Errorf("dangling: %v", s.dangling())
	}
	s.Verify()
}

// A node's removal that apply refuses must leave the monitors and triggers that went with it.
func TestRefusedRemovalChangesNothing(t *testing.T) {
	s := newSite(t)
	var before map[object]string
	e, calls := s.overtaken(func() error {
		s.AddNodes("x-new") // takes no step, so only the last part is refused
		before = s.stored()
		return nil
	}), 0
	_, err := e.ChangeRepository(t.Context(), func(e *node.Edit) error {
		calls++
		if calls > 1 {
			return futago.Errorf(futago.CodeInvalid, "given up")
		}
		return e.Remove("x-old")
	})
	if futago.CodeOf(err) != futago.CodeInvalid || !maps.Equal(before, s.stored()) {
		t.Errorf("%v, or a part took effect", err)
	}
	s.Verify()
}

func TestRepeatedRequest(t *testing.T) {
	s, none := newSite(t), &resource.Request{}
	for _, c := range []struct {
		kind   resource.Kind
		change resource.Change
	}{
		{kinds.Triggers, resource.Change{Remove: "x-night"}},
		{kinds.JobUnits, resource.Change{Set: []json.RawMessage{[]byte(`{"id":"x-parent","revision":1,"jobs":[{"id":"j","approval":{"question":"q"}}]}`)}}},
	} {
		e := s.Editor()
		s.Must(s.change(e, none, c.kind, c.change))
		first := s.stored()
		if err := s.change(e, none, c.kind, c.change); err != nil || !maps.Equal(first, s.stored()) {
			t.Errorf("%s, repeated: %v", c.kind.Describe().Name, err)
		}
	}
}

func TestDanglingReport(t *testing.T) {
	s := newSite(t)
	advice := func() []string {
		st, err := catalog.Reviewed(t.Context(), s.Replica())
		s.Must(err)
		return st.Advice
	}
	if lines := advice(); len(lines) > 0 {
		t.Errorf("a sound site: %q", lines)
	}
	s.Must(s.remove(&resource.Request{Force: true}, kinds.JobQueues, "x-tapes"))
	if lines := advice(); !slices.Equal(lines, []string{`job unit "x-parent": job a: queue: job queue "x-tapes" does not exist`}) {
		t.Errorf("after a forced removal: %q", lines)
	}
}
