package eventrule

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/compiled"
)

func TestAllowanceSkipsCostlyRulesOnly(t *testing.T) {
	c := Config{Names: mib.NewTable(nil), Nodes: &node.Index{}}
	for i := range 40 {
		pattern := fmt.Sprintf(`error.*(\w{1,100}){1,10}[#%%]{%d}`, i+2) // only the count fails
		if i == 39 {
			pattern = "payload"
		}
		r, err := Compile(Rule{Name: fmt.Sprintf("r%02d", i), Event: Match{Pattern: Pattern(pattern)}})
		if err != nil {
			t.Fatal(err)
		}
		c.Rules = append(c.Rules, r)
	}
	set, err := NewSet(c)
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		length int
		skips  bool
	}{{20, false}, {200, false}, {8000, false}, {60_000, true}} {
		a := &compiled.Allowance{}
		trap := &futago.Trap{Kind: futago.KindSyslog, Message: "error payload#" + strings.Repeat(" ", x.length)}
		if hits := set.Match(Occurrence{Event: 1, Count: 1, Trap: trap}, a); len(hits) != 1 || hits[0].Name != "r39" || len(a.TakeSkipped()) > 0 != x.skips {
			t.Errorf("%+v: %d hits", x, len(hits))
		}
	}
}

func TestSkippedRulesAreNamedAndRaiseNothing(t *testing.T) {
	const slow = `(\w{1,500})\b\s?[ax]\d?` // only a full search decides on \b
	c := Config{Names: mib.NewTable(nil), Nodes: &node.Index{}}
	for _, r := range []Rule{
		{Name: "exclude", Event: Match{Pattern: "a", Exclude: slow}},
		{Name: "other-kind", Event: Match{Pattern: slow, Kinds: []futago.Kind{futago.KindSNMPTrap}}},
		{Name: "severe", Event: Match{Pattern: slow, Severity: "err"}},
		{Name: "structured", Event: Match{Pattern: slow}},
	} {
		x, err := Compile(r)
		if err != nil {
			t.Fatal(err)
		}
		c.Rules = append(c.Rules, x)
	}
	set, err := NewSet(c)
	if err != nil {
		t.Fatal(err)
	}
	a := &compiled.Allowance{}
	// The message is short, but the text that rules search is not.
	trap := &futago.Trap{Kind: futago.KindSyslog, Severity: futago.SeverityInfo, Message: "a", Syslog: &futago.SyslogFields{App: strings.Repeat("a", 60_000)}}
	hits, state := set.Match(Occurrence{Event: 7, Count: 1, Trap: trap}, a), newState()
	state.Settle(7, a)
	if len(hits) != 0 || len(state.signals) != 2 || state.signals[0].Key != "rule exclude" || !strings.HasPrefix(state.signals[1].Message, "rule structured was not tried on event 7") {
		t.Errorf("%d hits, signals %+v", len(hits), state.signals)
	}
}

func TestTemplatesCannotMultiplyAnEvent(t *testing.T) {
	for _, text := range []string{"${line}${line}", "${#1} ${#01}"} {
		if _, err := Compile(Rule{Name: "r", Event: Match{Pattern: "a", Text: text}}); err == nil || !strings.Contains(err.Error(), "each of them once") {
			t.Errorf("%s: %v", text, err)
		}
	}
	steps := func(text string) int64 {
		return (&Rule{Event: Match{Pattern: `\d+`, Text: text}}).estimate().EventSteps
	}
	if one, two := steps("${#1}"), steps("${#1} ${#2}"); one == 0 || two != 2*one {
		t.Errorf("one variable costs %d steps, and two %d", one, two)
	}
	v := variables{view: newView(&futago.Trap{Message: strings.Repeat("a", 60_000)}, nil), matcher: &matcher{}}
	if n := len(v.expand(strings.Repeat("${message}", 200))); n != maxExpanded {
		t.Errorf("a message has %d bytes", n)
	}
}

func TestMergedMatchesAreCounted(t *testing.T) {
	s := newState()
	for i := range 25 {
		s.emit(alert.Signal{Priority: alert.Info, Message: fmt.Sprint("line ", i+1)})
	}
	if len(s.signals) != 10 || s.signals[8].Message != "line 9" || s.signals[9].Message != "16 matches, the last: line 25" {
		t.Errorf("%+v", s.signals)
	}
}

func TestAliasesCannotMultiplyABinding(t *testing.T) {
	trap := &futago.Trap{SNMP: &futago.SNMPFields{Varbinds: []futago.Varbind{{OID: "1.3.6.1.4.1.9.1", Value: strings.Repeat("a", 60_000)}}}}
	for text, want := range map[string]bool{"${#1}": true, "${#1}${1.3.6.1.4.1.9.1}${1.3.6.1.4.1.9}${1.3.6.1.4.1}${1.3.6.1.4}": false} {
		a := &compiled.Allowance{}
		_, got := must(newMatcher(Match{Pattern: "a", Text: text})).match(a, "r", newView(trap, mib.NewTable(nil)))
		if skipped := a.TakeSkipped(); got != want || (len(skipped) == 0) != want {
			t.Errorf("%s: matched %t, skipped %v", text, got, skipped)
		}
	}
}

func TestSkipsAreCountedUntilTheirAlertExpires(t *testing.T) {
	s, now := newState(), time.Unix(1, 0)
	for i, want := range []string{"", " (2 skips since event 7)", " (3 skips since event 7)", ""} {
		now = now.Add(time.Duration(i) * 25 * time.Minute)
		s.reportSkips(uint64(7+i), []string{"slow"}, now)
		if got := s.signals[len(s.signals)-1].Message; !strings.Contains(got, "too long"+want+";") {
			t.Errorf("skip %d: %s", i, got)
		}
	}
}
