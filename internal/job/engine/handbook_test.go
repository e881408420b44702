package engine_test

import (
	"os"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/resource/yamljson"
)

// The examples of the handbook are units, and the first one runs.
func TestHandbook(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guide/jobs.md")
	if err != nil {
		t.Fatal(err)
	}
	var units []futago.JobUnit
	for _, example := range strings.Split(string(page), "```yaml\n")[1:] {
		example, _, _ = strings.Cut(example, "```")
		some, err := yamljson.Read[futago.JobUnit]([]byte(example))
		if err != nil || len(some) != 1 {
			t.Fatalf("%d units, %v", len(some), err)
		}
		if err := some[0].Validate(); err != nil {
			t.Error(err)
		}
		units = append(units, some...)
	}
	r := newRig(t)
	r.nodes = []*futago.Node{{ID: "db1"}, {ID: "db2"}, {ID: "web1"}}
	r.scopes["DB"], r.scopes["WEB"], r.scopes["ARCHIVE"] = []futago.FacilityID{"db1", "db2"}, []futago.FacilityID{"web1"}, []futago.FacilityID{"db2"}
	steps, err := engine.Plan(r, futago.JobSession{ID: "s", Unit: units[0], StartedAt: r.now, Given: map[string]string{"DAY": "2027-01-30"}}, calendars)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range steps {
		got = append(got, string(s.Job))
		if s.Reason != "" {
			t.Errorf("%s does not run: %s", s.Job, s.Detail)
		}
	}
	if want := "dump copy.send copy.receive"; strings.Join(got, " ") != want {
		t.Errorf("it runs %s, want %s", got, want)
	}
}
