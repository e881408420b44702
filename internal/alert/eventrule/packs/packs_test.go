package packs

import (
	"cmp"
	"os"
	"strings"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs/packstest"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/trap/mib"
	"github.com/futago/futago/repository"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestEachRuleRaisesAndClears(t *testing.T) {
	config, untested := eventrule.Config{Names: mib.NewTable(nil), Nodes: repository.New(nil, nil)}, map[string]int{}
	for _, p := range All() {
		for _, r := range p.Rules {
			if err := eventrule.Check(r, config.Names); err != nil {
				t.Fatal(err)
			}
			if Advice(&r) == nil {
				t.Errorf("%s has no advice", r.Name)
			}
			config.Rules, untested[r.Name] = append(config.Rules, must(eventrule.Compile(r))), 1
			if r.Clear != nil {
				untested[r.Name]++
			}
		}
	}
	set := must(eventrule.NewSet(config))
	for line := range strings.Lines(string(must(os.ReadFile("testdata/events.txt")))) {
		if line[0] == '#' {
			continue
		}
		f := strings.Split(line, "|")
		name, key := strings.TrimSpace(f[0]), strings.TrimSpace(f[1])
		for i, text := range f[2:] {
			trap := packstest.Receive(strings.TrimSpace(text))
			hits := set.Match(eventrule.Occurrence{Event: 1, Count: 1, Trap: trap}, &compiled.Allowance{})
			untested[name]--
			if name == "-" && len(hits) == 0 {
				continue
			} else if len(hits) != 1 || hits[0].Name != name || hits[0].Key != key || (hits[0].Priority == alert.OK) != (i == 1) {
				t.Errorf("%s: %q gives %+v", name, cmp.Or(trap.Message, trap.Problem), hits)
			}
		}
	}
	for name, n := range untested {
		if n > 0 {
			t.Errorf("%s lacks a sample event", name)
		}
	}
}

func TestRules_ForScope(t *testing.T) {
	if list := must(Rules([]string{"nec-ix", "nec-ix"}, "OSAKA")); len(list) != 1 || list[0].Name != "nec-link-OSAKA" || list[0].On != "OSAKA" {
		t.Errorf("%+v", list)
	}
	if _, err := Rules([]string{"cisco", "acme"}, ""); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("an unknown pack: %v", err)
	}
}
