package rules

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/site/kinds"
)

func TestOnlyAChangedRuleIsCompiled(t *testing.T) {
	r := newRig(t)
	rule := func(name, pattern string) func() {
		return func() { r.Set(eventrule.Rules, `{"name":%q,"event":{"pattern":%q}}`, name, pattern) }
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
		{"silence", func() { r.Set(alert.Silences, `{"name":"s","all":true,"until":"2027-01-02T00:00:00Z"}`) }, false, 0},
		{"node", func() { r.AddNodes("web") }, true, 0},
		{"MIB", func() { r.Set(mib.Modules, `{"name":"M"}`) }, true, 0},
		{"calendar", func() { r.Set(kinds.Calendars, `{"name":"c","time_zone":"UTC"}`) }, true, 0},
		{"changed rule", rule("b", "error"), true, 1},
		{"new rule", rule("d", "error"), true, 1},
		{"removed rule", func() { r.Remove(eventrule.Rules, "a") }, true, 0},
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
