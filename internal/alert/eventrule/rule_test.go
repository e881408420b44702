package eventrule

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/compiled"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// parseRules reads one rule a line.
func parseRules(text string) []Rule {
	return must(yamljson.Read[Rule]([]byte(strings.ReplaceAll(strings.ReplaceAll(text, "\t", ""), "\n", "\n---\n"))))
}

func config(rules ...Rule) Config {
	var compiled []*Compiled
	for _, r := range rules {
		compiled = append(compiled, must(Compile(r)))
	}
	return Config{Rules: compiled, Names: mib.NewTable(nil), Nodes: node.New([]futago.Node{{ID: "web"}}, nil)}
}

// trap is a custom trap of node web for "KEY=VALUE", its log line for "> LINE", and
// otherwise syslog from the unregistered host h.
func trap(text string) *futago.Trap {
	t := &futago.Trap{Kind: futago.KindCustomTrap, Source: netip.MustParseAddrPort("192.0.2.1:1"), Severity: futago.SeverityInfo, Message: text}
	if key, value, ok := strings.Cut(text, "="); ok {
		t.Custom = &futago.CustomFields{FacilityID: "web", Key: key, Msg: value}
	} else if t.Message, ok = strings.CutPrefix(text, "> "); ok {
		t.Custom = &futago.CustomFields{FacilityID: "web", Key: "log"}
	} else {
		t.Kind, t.Host, t.Syslog = futago.KindSyslog, "h", &futago.SyslogFields{App: "app"}
	}
	return t
}

func minute(i int) time.Time { return time.Date(2027, 1, 1, 0, i, 0, 0, time.UTC) }

func TestSignals(t *testing.T) {
	// Events are a minute apart. Each signal is preceded by its minute.
	for name, c := range map[string]struct{ rules, events, want string }{
		"order and exclusions": {
			`{name: a, order: 2, event: {pattern: err}}
			{name: b, order: 1, priority: critical, event: {pattern: disk, exclude: usb}}
			{name: c, ignore: true, event: {pattern: test}}`,
			"disk err,usb disk err,test disk err", "0 b on h critical,1 a on h warning",
		},
		"sets do not hide events from each other": {
			`{name: a, ignore: true, event: {pattern: test}}
			{name: b, set: db, event: {pattern: disk}}
			{name: c, event: {pattern: err}}
			{name: d, set: db, event: {pattern: err}}`,
			"disk err,test err", "0 c on h warning,0 b on h warning,1 d on h warning",
		},
		"info":                    {`{name: a, priority: info, event: {pattern: x}}`, "x,,x", "0 a on h info,2 a on h info"},
		"text leaves out the tag": {`{name: a, event: {pattern: log, text: "${message}"}}`, "> x,> log", "1 a on web warning"},
		"text with literals":      {`{name: a, event: {pattern: "v is 2", text: "${tag} is ${value}"}}`, "v=1,v=2", "1 a on web warning"},
		"tag and anchors":         {`{name: a, event: {pattern: "^app: x$|^y$"}}`, "x,y,xy", "0 a on h warning,1 a on h warning"},
		"log line":                {`{name: a, event: {tag: log}}`, "log,> x", "1 a on web warning"},
		"filters": {
			`{name: a, event: {severity: err}}
			{name: b, event: {source: 198.51.100.0/24}}
			{name: c, on: UNREGISTERED, event: {pattern: x}}
			{name: d, on: web, event: {pattern: y}}`,
			"x,y,x=1,y=1", "0 c on h warning,3 d on web warning",
		},
		"clear is never shadowed, and without a key clears all": {
			`{name: a, ignore: true, event: {pattern: up}}
			{name: b, event: {pattern: "(?P<key>.) down"}, clear: {pattern: "(?P<key>.) up|boot"}}`,
			"1 down,2 down,3 up,1 up,boot", "0 b [1] on h warning,1 b [2] on h warning,3 b [1] on h ok,4 b [2] on h ok",
		},
		"threshold": {
			`{name: a, event: {kinds: customtrap}, threshold: {warning: 10, critical: 0, below: true}}`,
			"v=11,v=10,v=0,v=NaN,v=11", "1 a [v] on web warning,2 a [v] on web critical,3 a [v] on web unknown,4 a [v] on web ok",
		},
		"sliding window": {`{name: a, event: {pattern: x}, count: {events: 3, within: 3m}}`, "x,,x,,x,x,,,,x", "5 a on h warning"},
		"absence":        {`{name: a, on: web, event: {pattern: x}, absent: 90s}`, ",x,,,x=1,x=1,,", "2 a on web warning,4 a on web ok,7 a on web warning"},
	} {
		set, state := must(NewSet(config(parseRules(c.rules)...))), newState()
		var got []string
		for i, text := range strings.Split(c.events, ",") {
			for _, h := range set.Match(Occurrence{Trap: trap(text), At: minute(i), Count: 1}, &compiled.Allowance{}) {
				state.Apply(h)
			}
			state.Sweep(set, minute(i))
			for _, s := range must(state.Flush()).Signals {
				got = append(got, fmt.Sprint(i, " ", s.Title(), " ", s.Priority))
			}
		}
		if strings.Join(got, ",") != c.want {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

func TestAgainKeepsDifferentMatches(t *testing.T) {
	set, state := must(NewSet(config(parseRules(`{name: a, again: true, event: {pattern: x}}`)...))), newState()
	for i := range 100 {
		state.Apply(set.Match(Occurrence{Trap: trap(fmt.Sprint("x", i/2)), Count: 1}, &compiled.Allowance{})[0])
	}
	got := must(state.Flush()).Signals
	if len(got) != maxSeparate || got[1].Kind != alert.Again || got[1].Message != "app: x1" || got[maxSeparate-1].Message != "81 matches, the last: app: x49" {
		t.Errorf("got %+v", got)
	}
}

func TestCheck(t *testing.T) {
	for fields, want := range map[string]string{
		`event: {tag: x}, set: "a b"`:                 "set:",
		`event: {tag: x}, priority: info, expire: 1m`: "opens no alert",
		`event: {pattern: "(?P<k>x)", text: "${k}"}`:  "${k} is not",
		`event: {}`:                                                        "needs a condition",
		`event: {trap: linkDwn}`:                                           "no MIB defines",
		`event: {tag: x}, key: "${port}"`:                                  "${port} is not",
		`event: {tag: x}, message: "${tag"`:                                "${tag is not",
		`event: {tag: x}, priority: ok`:                                    "priority:",
		`event: {tag: x}, count: {events: 2}`:                              "count:",
		`event: {tag: x}, absent: 1m, expire: 1m`:                          "absent:",
		`event: {pattern: x}, threshold: {warning: 1}`:                     "needs value",
		`event: {kinds: customtrap}, threshold: {warning: 2, critical: 1}`: "set below",
	} {
		if err := Check(parseRules("{name: a, " + fields + "}")[0], mib.NewTable(nil)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", fields, err)
		}
	}
}

func TestTrial(t *testing.T) {
	rules := parseRules(`{name: a, event: {pattern: xy}}
		{name: b, event: {pattern: x}, count: {events: 2, within: 1h}}
		{name: c, priority: critical, event: {pattern: z}, absent: 5m}`)
	trial := must(NewTrial(config(rules[:2]...), Draft{Rules: rules[1:]}))
	for i, text := range []string{"x", "xy", "y", "x"} {
		trial.Add(Occurrence{Trap: trap(text), At: minute(i), Count: 1})
	}
	var got []string
	for _, f := range trial.Report(minute(9), true).Findings {
		got = append(got, fmt.Sprint(f.At.Minute(), " ", f.Effect))
	}
	if strings.Join(got, ",") != "0 counted,1 shadowed by a,3 warning,5 critical" {
		t.Errorf("got %q", got)
	}
}

func TestPrefilterMissesNoMatch(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	words := []string{"a", "ab", "B", "k", "\u212a", "s", "ſ", "é", "É", "障害", "abababababababababB"}
	var pattern func(depth int) string
	pattern = func(depth int) string {
		if depth == 0 {
			return words[rng.IntN(len(words))]
		}
		shapes := []string{"%s%s", "(%s|%s)", "(?i:%s)%s", "(%s)?%s", "(%s)+.%s", "(%s){0,2}%s", "(%s|%s|)"}
		return fmt.Sprintf(shapes[rng.IntN(len(shapes))], pattern(depth-1), pattern(rng.IntN(depth)))
	}
	rules := make([]Rule, 300)
	for i := range rules {
		rules[i].Event.Pattern = Pattern(pattern(1 + i%3))
	}
	set, matches, skipped := must(NewSet(config(rules...))), 0, 0
	for range 500 {
		v := newView(trap(pattern(0)+pattern(0)+pattern(0)+pattern(0)), nil)
		candidate := map[int]bool{}
		for _, i := range set.filter.candidates(v) {
			candidate[i] = true
		}
		skipped += len(rules) - len(candidate)
		for i, r := range set.rules {
			if _, ok := r.event.match(&compiled.Allowance{}, "", v); ok {
				matches++
				if !candidate[i] {
					t.Fatalf("%s is no candidate for %q", r.Event.Pattern, v.text)
				}
			}
		}
	}
	if matches == 0 || skipped == 0 {
		t.Errorf("%d matches, %d rules skipped", matches, skipped)
	}
}

func TestAlertClosesWhenItsNodeLeavesTheRule(t *testing.T) {
	state := newState()
	for _, h := range must(NewSet(config(parseRules(`{name: a, on: web, event: {pattern: x}}`)...))).Match(Occurrence{Trap: trap("x=1"), At: minute(0), Count: 1}, &compiled.Allowance{}) {
		state.Apply(h)
	}
	must(state.Flush())
	state.Sweep(must(NewSet(config(parseRules(`{name: a, on: UNREGISTERED, event: {pattern: x}}`)...))), minute(1))
	if got := must(state.Flush()).Signals; len(got) != 1 || got[0].Priority != "removed" {
		t.Errorf("got %v", got)
	}
}
