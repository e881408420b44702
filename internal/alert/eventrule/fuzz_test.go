package eventrule

import (
	"testing"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

// The prefilter must keep every rule that matches, and a template must expand.
func FuzzRule(f *testing.F) {
	f.Add(`(?i)user (?P<key>\w+) (locked|gesperrt)`, "${key} on ${host}: ${ifIndex|label}", "USER K1 locked")
	f.Add(`a{2,}|ſ+`, "${", "aaſ")
	names := mib.NewTable(nil)
	f.Fuzz(func(t *testing.T, pattern, template, message string) {
		if compiled.Check(pattern) != nil {
			return
		}
		r, err := compile(Rule{Name: "r", Event: Match{Pattern: Pattern(pattern)}, Message: template})
		if err != nil {
			return
		}
		_ = r.checkNames(names)
		filter, err := newPrefilter([]*Compiled{r})
		if err != nil {
			t.Fatal(err)
		}
		v := newView(&futago.Trap{Kind: futago.KindSyslog, Message: message}, names)
		if groups, ok := r.event.match(&compiled.Allowance{}, "", v); ok {
			(variables{v, r.event, groups}).expand(template)
			if len(filter.candidates(v)) == 0 {
				t.Error("the prefilter hides a match")
			}
		}
	})
}
