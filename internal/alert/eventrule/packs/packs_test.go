package packs

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs/packstest"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/compiled"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestEachRuleRaisesAndClears(t *testing.T) {
	config, untested := eventrule.Config{Names: mib.NewTable(nil), Nodes: node.New(nil, nil)}, map[string]int{}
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

func TestOnePortHasOneAlert(t *testing.T) {
	config := eventrule.Config{Names: mib.NewTable(nil), Nodes: node.New(nil, nil)}
	for _, r := range must(Rules([]string{"standard", "cisco", "juniper"}, "")) {
		config.Rules = append(config.Rules, must(eventrule.Compile(r)))
	}
	set := must(eventrule.NewSet(config))
	const port = "GigabitEthernet1/0/6"
	for text, want := range map[string]string{
		"S.3 M.2.2.1.1.6=6 M.2.2.1.2.6=" + port + " M.2.2.1.3.6=6":                                "cisco-link " + port + " warning",
		"<187>7: %LINK-3-UPDOWN: Interface " + port + ", changed state to down":                   "cisco-link " + port + " warning",
		"S.4 M.2.2.1.1.6=6 M.2.2.1.2.6=" + port:                                                   "cisco-link " + port + " ok",
		"S.3 M.2.2.1.1.6=6 M.2.2.1.7.6=2 M.2.2.1.2.6=" + port:                                     "cisco-link " + port + " ok",
		"<189>8: %LINK-5-CHANGED: Interface " + port + ", changed state to administratively down": "cisco-link " + port + " ok",
		"S.3 M.2.2.1.1.6=6 M.2.2.1.7.6=1 M.31.1.1.1.1.6=ge-0/0/1":                                 "juniper-link ge-0/0/1 warning",
	} {
		hits := set.Match(eventrule.Occurrence{Event: 1, Count: 1, Trap: packstest.Receive(text)}, &compiled.Allowance{})
		hits = slices.DeleteFunc(hits, func(h eventrule.Hit) bool { return h.Name == "standard-link" && h.Priority == alert.OK })
		if len(hits) != 1 || hits[0].Name+" "+hits[0].Key+" "+string(hits[0].Priority) != want {
			t.Errorf("%s: got %+v, want %s", text, hits, want)
		}
	}
}

func TestNoRuleHasAFault(t *testing.T) {
	for _, p := range All() {
		for _, r := range p.Rules {
			if got := append(r.Faults(), r.Warnings()...); len(got) > 0 {
				t.Errorf("%s: got %q", r.Name, got)
			}
		}
	}
}

func TestYamahaHasNoHost(t *testing.T) {
	if got := packstest.Receive("<14>IP Tunnel[1] Down"); got.Host != "" || got.Syslog.App != "" || got.Message != "IP Tunnel[1] Down" {
		t.Errorf("got %+v", got)
	}
}

// An event that is worse than its poll's alert would stand for that alert when it gets worse.
func TestCiscoStatesHaveThePollsPriorities(t *testing.T) {
	config := eventrule.Config{Names: mib.NewTable(nil), Nodes: node.New(nil, nil)}
	for _, r := range must(Rules([]string{"cisco"}, "")) {
		config.Rules = append(config.Rules, must(eventrule.Compile(r)))
	}
	set := must(eventrule.NewSet(config))
	for _, event := range []string{"0.6 E.9.9.13.1.2.1.7.2", "0.7 E.9.9.13.1.3.1.6.2", "0.8 E.9.9.13.1.4.1.3.2", "0.9 E.9.9.13.1.5.1.3.2"} {
		for state, want := range map[string]alert.Priority{"1": alert.OK, "2": alert.Warning, "3": alert.Critical, "6": alert.Critical} {
			trap := packstest.Receive("E.9.9.13.3." + event + "=" + state)
			hits := set.Match(eventrule.Occurrence{Event: 1, Count: 1, Trap: trap}, &compiled.Allowance{})
			if len(hits) != 1 || hits[0].Priority != want {
				t.Errorf("%s=%s gives %+v", event, state, hits)
			}
		}
	}
}
