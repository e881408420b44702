package kinds_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/resource"
)

func TestIdleMonitor(t *testing.T) {
	records := &recordtest.Memory{}
	b := record.Batch{Sequence: record.Configuration}
	if err := eventrule.Rules.Records().Put(&b, "r", eventrule.Rule{Name: "r", Event: eventrule.Match{Tag: "ruled"}}); err != nil {
		t.Fatal(err)
	}
	if err := records.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	c := resource.Catalog{Reader: records, Empty: func(id futago.FacilityID) bool { return id == "empty" }}
	log := monitoring.Check{Log: &monitoring.Log{}}
	for want, m := range map[string]monitoring.Monitor{
		"nothing is checked": {Name: "m", On: "empty"},
		"no rule selects":    {Name: "m", On: "n", Check: log},
		"":                   {Name: "ruled", On: "n", Check: log},
	} {
		if got := monitoring.Monitors.Idle(t.Context(), c, &m); !strings.Contains(got, want) || (want == "") != (got == "") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
