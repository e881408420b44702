package rules

import (
	"fmt"
	"slices"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/eventrule"
	"github.com/futago/futago/internal/mib"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/raftfsm/command"
)

func TestOnlyAChangedRuleIsCompiled(t *testing.T) {
	r := newRig(t)
	write := func(class, name, doc string) func() {
		return func() {
			b, err := record.Begin(t.Context(), r.replica.Records(), record.Configuration)
			r.must(err)
			b.Writes = []record.Doc{{Class: class, Name: name, Value: []byte(doc)}}
			r.apply(command.Of(entry.WriteRecords(b)))
		}
	}
	rule := func(name, pattern string) func() {
		return write(eventrule.Rules.Class, name, fmt.Sprintf(`{"name":%q,"event":{"pattern":%q}}`, name, pattern))
	}
	for _, name := range []string{"a", "b", "c"} {
		rule(name, "fail")()
	}
	r.step(true)
	for _, c := range []struct {
		name     string
		change   func()
		reloads  bool
		compiles int
	}{
		{"silence", write(alert.Silences.Class, "s", `{"name":"s"}`), false, 0},
		{"node", func() {
			r.apply(&command.ChangeRepository{Change: futago.RepositoryChange{Nodes: []futago.Node{{ID: "web"}}}})
		}, true, 0},
		{"MIB", write(mib.Modules.Class, "M", `{"name":"M"}`), true, 0},
		{"calendar", func() { r.apply(&command.PutCalendar{Calendar: futago.Calendar{Name: "c", TimeZone: "UTC"}}) }, true, 0},
		{"changed rule", rule("b", "error"), true, 1},
		{"new rule", rule("d", "error"), true, 1},
		{"removed rule", write(eventrule.Rules.Class, "a", ""), true, 0},
	} {
		before := r.run.config
		c.change()
		r.step(true)
		fresh := slices.DeleteFunc(slices.Clone(r.run.config.Rules), func(x *eventrule.Compiled) bool { return slices.Contains(before.Rules, x) })
		if reloads := r.run.config != before; reloads != c.reloads || len(fresh) != c.compiles {
			t.Errorf("%s: reloaded %t and compiled %d rules, want %t and %d", c.name, reloads, len(fresh), c.reloads, c.compiles)
		}
	}
}
