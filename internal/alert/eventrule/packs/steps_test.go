package packs

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs/packstest"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/compiled"
)

// ordinary are patterns as sites write them, each with a line that it matches.
var ordinary = map[string]string{
	`(?i)error|fail(ed|ure)|fatal|panic`:                                     "backup FAILED",
	`Failed password for (invalid user )?(\S+) from (\d{1,3}(\.\d{1,3}){3})`: "Failed password for invalid user mai from 192.0.2.7",
	`Interface (?P<key>\S+), changed state to (up|down)`:                     "Interface Gi0/1, changed state to down",
	`ORA-\d{5}: .*`: "ORA-01653: unable to extend table",
	`"(GET|POST|PUT|DELETE) ([^ ]+) HTTP/1\.[01]" 5\d\d`:                      `"GET /orders HTTP/1.1" 503`,
	`(\d{4}-\d{2}-\d{2})[T ](\d{2}:\d{2}:\d{2}).*(WARN|ERROR)\s+(.*)`:         "2027-01-31 22:00:00 [main] ERROR no connection",
	`([0-9a-f]{2}:){5}[0-9a-f]{2} flapping`:                                   "00:1a:2b:3c:4d:5e flapping",
	`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}.*timed out`: "123e4567-e89b-12d3-a456-426614174000 timed out",
	`user=(\w{1,32}) .*denied`:                                                "user=mai access denied",
	`ディスク\s*(\S+)\s*の使用率が\s*(\d+)%`:                                           "ディスク /data の使用率が 94%",
}

// TestNoOrdinaryRuleIsSkipped gives the shipped rules, and copies of ordinary ones, a line that
// gets past the quick tests of all of them.
func TestNoOrdinaryRuleIsSkipped(t *testing.T) {
	var shipped []*eventrule.Compiled
	for _, p := range All() {
		for _, r := range p.Rules {
			shipped = append(shipped, must(eventrule.Compile(r)))
		}
	}
	everything := strings.Join(slices.Sorted(maps.Values(ordinary)), " ")
	for _, c := range []struct{ bytes, copies int }{{1000, 200}, {8000, 30}, {64_000, 3}} {
		config := eventrule.Config{Names: mib.NewTable(nil), Nodes: node.New(nil, nil), Rules: slices.Clone(shipped)}
		for pattern := range ordinary {
			for range c.copies {
				name := fmt.Sprint("ordinary-", len(config.Rules))
				rule := eventrule.Rule{Name: name, Set: name, Event: eventrule.Match{Pattern: eventrule.Pattern(pattern)}}
				config.Rules = append(config.Rules, must(eventrule.Compile(rule)))
			}
		}
		trap := packstest.Receive("<11>Jan 31 22:00:00 web1 app[7]: " + everything + strings.Repeat(" ", c.bytes-len(everything)))
		var a compiled.Allowance
		hits := must(eventrule.NewSet(config)).Match(eventrule.Occurrence{Event: 1, Count: 1, Trap: trap}, &a)
		if skipped, want := a.TakeSkipped(), c.copies*len(ordinary); len(skipped) > 0 || len(hits) < want {
			t.Errorf("%d bytes: %d hits and %d skipped rules, want %d and none", c.bytes, len(hits), len(skipped), want)
		}
	}
}

func TestNoShippedRuleIsSkippedOnTheLongestEvent(t *testing.T) {
	config := eventrule.Config{Names: mib.NewTable(nil), Nodes: node.New(nil, nil)}
	for _, p := range All() {
		for _, r := range p.Rules {
			config.Rules = append(config.Rules, must(eventrule.Compile(r)))
		}
	}
	set := must(eventrule.NewSet(config))
	for line := range strings.Lines(string(must(os.ReadFile("testdata/events.txt")))) {
		for _, text := range strings.Split(line, "|")[min(2, strings.Count(line, "|")+1):] {
			text = strings.TrimSpace(text)
			if line[0] == '#' || text[0] != '<' {
				continue
			}
			var a compiled.Allowance
			set.Match(eventrule.Occurrence{Event: 1, Count: 1, Trap: packstest.Receive(text + strings.Repeat(" x", 32_000))}, &a)
			if skipped := a.TakeSkipped(); len(skipped) > 0 {
				t.Errorf("%s: skipped %q, want none", text, skipped)
			}
		}
	}
}
