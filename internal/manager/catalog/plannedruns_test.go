package catalog_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

func TestChangeNamesThePlannedRunsThatItEnds(t *testing.T) {
	const trigger = `{"name":"pay","start":{"unit":"payroll"},"schedule":{"cron":%q,"time_zone":"UTC","calendar":"office"}%s}`
	const calendar = `{"name":"office","time_zone":"UTC","rules":[%s]}`
	const cancelled, held = "2027-01-07 17:00 UTC (cancelled by ann)", "2027-01-08 17:00 UTC (held by ann)"
	set := func(format string, args ...any) resource.Change {
		return resource.Change{Set: []json.RawMessage{fmt.Appendf(nil, format, args...)}}
	}
	for name, c := range map[string]struct {
		kind   resource.Kind
		change resource.Change
		want   string
	}{
		"removed":        {kinds.Triggers, resource.Change{Remove: "pay"}, "trigger pay: " + cancelled + ", " + held + ";"},
		"another time":   {kinds.Triggers, set(trigger, "30 17 * * *", ""), "trigger pay: " + cancelled + ", " + held + ";"},
		"fewer days":     {kinds.Triggers, set(trigger, "0 17 * * 4", ""), "trigger pay: " + held + ";"},
		"a further time": {kinds.Triggers, set(trigger, "0 5,17 * * *", ""), ""},
		"disabled":       {kinds.Triggers, set(trigger, "0 17 * * *", `,"disabled":true`), ""},
		"its calendar":   {kinds.Calendars, set(calendar, `{"days":["fri"]}`), "trigger pay: " + cancelled + ";"},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOwners(t)
			o.AddNodes("web1")
			o.setJob("payroll", "web1")
			o.store(kinds.Calendars, calendar, "{}")
			o.store(kinds.Triggers, trigger, "0 17 * * *", "")
			states, err := o.Replica().Store.TriggerStates(t.Context())
			o.Must(err)
			state, day := states[0], func(n int) time.Time { return time.Date(2027, 1, n, 17, 0, 0, 0, time.UTC) }
			state.Step++
			state.Changes = decode[[]batch.Change](t, `[{"cancel":true,"by":"ann","done":true},{"cancel":true,"by":"ann"},{"hold":[""],"by":"ann"}]`)
			for i, n := range []int{0, 7, 8} {
				state.Changes[i].Due, state.Changes[i].At = day(n), day(n)
			}
			o.Must(o.Propose(&command.StepTrigger{State: state}))
			o.rehearses = true
			warnings, err := o.request(func(editor catalog.Editor) error {
				_, err := editor.Change(o.Context(), c.kind, func(context.Context) (resource.Change, error) { return c.change, nil })
				return err
			})
			o.Must(err)
			o.warned(warnings, c.want)
		})
	}
}

func TestPrunedFileTriggerIsNoTwin(t *testing.T) {
	const trigger = `{"name":%q,"start":{"unit":"load"},"file":{"on":"web1","path":"/in/*"}}`
	o := newOwners(t)
	o.AddNodes("web1")
	o.setJob("load", "web1")
	o.store(kinds.Triggers, trigger, "orders")
	for pruned, want := range map[string]int{"orders": 0, "another": 1} {
		r := &resource.Request{DryRun: true, Assumed: []resource.Target{{Class: kinds.PrunedTrigger, Name: pruned}}}
		o.Must(site{o.Solo}.set(r, kinds.Triggers, "["+fmt.Sprintf(trigger, "incoming")+"]"))
		if len(r.Notes) != want {
			t.Errorf("without trigger %s, the warnings are %q", pruned, r.Notes)
		}
	}
}
