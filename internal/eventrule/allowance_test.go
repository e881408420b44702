package eventrule

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/compiled"
	"github.com/futago/futago/internal/mib"
	"github.com/futago/futago/repository"
)

func TestAllowanceSkipsCostlyRulesOnly(t *testing.T) {
	c := Config{Names: mib.NewTable(nil), Nodes: &repository.Index{}}
	for i := range 40 {
		pattern := fmt.Sprintf(`^error(\w{1,100}){1,10}[#%%]{%d}`, i+1)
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
		each   time.Duration
		skips  bool
	}{{20, time.Hour, false}, {8000, time.Millisecond, false}, {8000, 30 * time.Millisecond, true}, {60_000, 0, true}} {
		now := time.Unix(1, 0)
		a := &compiled.Allowance{Now: func() time.Time { now = now.Add(x.each); return now }}
		trap := &futago.Trap{Kind: futago.KindSyslog, Message: "error payload" + strings.Repeat(" ", x.length)}
		if hits := set.MatchWithin(Occurrence{Event: 1, Count: 1, Trap: trap}, a); len(hits) != 1 || hits[0].Name != "r39" || a.Skipped > 0 != x.skips {
			t.Errorf("%+v: %d skipped, %+v", x, a.Skipped, hits)
		}
	}
}
