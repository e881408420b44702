package monitoring_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestIncludeSelectsUnitsThatHadAlreadyFailed(t *testing.T) {
	both := monitoring.Result{{}, {Key: "backup.service", Outcome: monitoring.Failed}, {Key: "other.service", Outcome: monitoring.Failed}}
	booting, repaired := monitoring.Result{{Partial: true}}, monitoring.Result{{}, both[2]}
	for name, c := range map[string]struct {
		include, exclude monitoring.Pattern
		want             string
	}{
		"an included unit":     {include: "^backup", want: "already-failed warning||already-failed ok"},
		"no included unit":     {include: "^nginx", want: "||"},
		"an excluded unit":     {exclude: "^other", want: "already-failed warning||already-failed ok"},
		"the item is excluded": {include: "^backup", exclude: "^already-failed$", want: "||"},
	} {
		t.Run(name, func(t *testing.T) {
			p := monitoring.NewPolicy(&monitoring.Monitor{SystemdUnits: &monitoring.NoOptions{}, Include: c.include, Exclude: c.exclude})
			var s monitoring.State
			var got []string
			for _, r := range []monitoring.Result{both, booting, repaired} {
				var changes []string
				for _, v := range s.Observe(p, p.Select(append(monitoring.Result{}, r...))) {
					changes = append(changes, v.Key+" "+string(v.Priority))
					if strings.Contains(v.Message, "other.service") {
						t.Errorf("%q names a unit that is not selected", v.Message)
					}
				}
				got = append(got, strings.Join(changes, ","))
			}
			if strings.Join(got, "|") != c.want {
				t.Errorf("got %q, want %q", strings.Join(got, "|"), c.want)
			}
		})
	}
}
