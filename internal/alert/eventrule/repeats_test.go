package eventrule

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert/eventrule/packs/packstest"
	"github.com/futago/futago/internal/text/compiled"
)

func TestLastMessageRepeated(t *testing.T) {
	set := must(NewSet(config(parseRules(`{name: a, event: {pattern: "Failed password"}, count: {events: 5, within: 1m}}`)...)))
	const header = "<38>Jan  1 00:00:00 "
	for _, step := range []struct {
		line string
		want uint64
	}{
		{"web1 sshd[7]: Failed password", 1},
		{"web2 last message repeated 9 times", 0},
		{"web1 last message repeated 4 times", 4},
		{"web1 last message repeated 2 times", 2},
		{"web1 cron: started", 0},
		{"web1 last message repeated 4 times", 0},
	} {
		var got uint64
		for _, h := range set.Match(Occurrence{Count: 1, Trap: packstest.Receive(header + step.line)}, &compiled.Allowance{}) {
			got += h.count
		}
		if got != step.want {
			t.Errorf("%s counts %d times, want %d", step.line, got, step.want)
		}
	}
}

func TestNameDoesNotDecideADiscard(t *testing.T) {
	for order, want := range map[string]string{"0": "", "-1": "denials"} {
		var s Sieve
		rules := parseRules(`{name: denials, order: ` + order + `, discard: true, event: {pattern: action=deny}}` + "\n---\n" + `{name: fw-crit, event: {pattern: crit}}`)
		if err := s.Update(config(rules...)); err != nil {
			t.Fatal(err)
		}
		if got := s.Discards(packstest.Receive("<38>Jan  1 00:00:00 fw x: crit action=deny"), minute(0)); got != want {
			t.Errorf("with order %s, %q discards it, want %q", order, got, want)
		}
	}
}

func TestWarningsOfRecoveries(t *testing.T) {
	for rule, want := range map[string]string{
		`event: {pattern: replica is inactive}, clear: {pattern: active$}`:                         "its own event",
		`event: {trap: 1.3.6.1.4.1.32473.0.1}, clear: {trap: 1.3.6.1.4.1.32473.0.2}`:               "has no key",
		`event: {trap: 1.3.6.1.4.1.32473.0.1}, clear: {trap: 1.3.6.1.4.1.32473.0.2}, key: "${#1}"`: "",
		`event: {trap: 1.3.6.1.4.1.32473.0.1}, clear: {trap: 1.3.6.1.4.1.32473.0.2}, key: ""`:      "",
		`event: {trap: linkDown}, clear: {trap: linkUp}`:                                           "",
	} {
		got := strings.Join(parseRules("{name: a, " + rule + "}")[0].Faults(), "; ")
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", rule, got, want)
		}
	}
}
