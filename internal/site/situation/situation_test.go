package situation_test

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/situation"
)

func listed[T any](list ...T) func(context.Context, record.Range) ([]T, error) {
	return func(context.Context, record.Range) ([]T, error) { return list, nil }
}

func always[T any](list ...T) func(context.Context) ([]T, error) {
	return func(context.Context) ([]T, error) { return list, nil }
}

// newSource has db1 and db2 in the scope DB, which the monitor disk checks, and web1, on which the unit tidy runs.
func newSource(t *testing.T, silences ...string) situation.Source {
	t.Helper()
	now := time.Date(2027, 1, 5, 3, 0, 0, 0, time.UTC)
	nodes := node.New(
		[]futago.Node{{ID: "db1", Variables: map[string]string{"rack": "7"}}, {ID: "db2"}, {ID: "web1"}},
		[]futago.Scope{{ID: "DB", Nodes: []futago.FacilityID{"db1", "db2"}}})
	stored := make([]alert.Silence, len(silences))
	for i, fields := range silences {
		stored[i] = alert.Silence{Name: fmt.Sprint("s", i), Author: "mai", Until: now.Add(time.Hour)}
		if err := json.Unmarshal([]byte("{"+fields+"}"), &stored[i]); err != nil {
			t.Fatal(err)
		}
	}
	return situation.Source{
		Now: func() time.Time { return now }, Whole: true, Silences: listed(stored...),
		Nodes:     func(context.Context) (*node.Index, error) { return nodes, nil },
		Calendars: always(futago.CalendarState{Name: "closed"}),
		Hosts:     always(futago.GroupHostState{Host: "a", Maintenance: &futago.Maintenance{Until: now}}),
		Monitors:  listed(monitoring.Monitor{Name: "disk", On: "DB"}),
		Units:     listed(futago.JobUnitHead{ID: "tidy"}),
		Unit: func(context.Context, futago.JobID) (futago.JobUnit, error) {
			return futago.JobUnit{Jobs: []futago.Job{{On: "web1"}}}, nil
		},
	}
}

func conditionsOf(t *testing.T, from situation.Source, object string) []situation.Condition {
	t.Helper()
	kind, name, _ := strings.Cut(object, "/")
	site, err := situation.Read(t.Context(), from, situation.Kind(kind))
	if err != nil {
		t.Fatal(err)
	}
	return site.Of(name)
}

func TestSilencedOnlyIfAllAlertsWouldBe(t *testing.T) {
	objects := []string{"nodes/db1", "nodes/db2", "nodes/web1", "monitors/disk", "jobs/tidy", "channels/chat"}
	// Each object is silenced (S), partly silenced (p), or neither.
	for silences, want := range map[string]string{
		``:                                       "SSSSSS",
		`"on":["ALL"]`:                           "SSSSp-",
		`"on":["db1"]`:                           "S--p--",
		`"on":["db1"]|"on":["db2"]`:              "SS-S--",
		`"on":["DB"],"alerts":["disk"]`:          "pp-S--",
		`"alerts":["d*"]`:                        "pp-S--",
		`"on":["DB"],"priorities":["warning"]`:   "pp-p--",
		`"on":["DB"],"keys":["/data"]`:           "pp-p--",
		`"on":["DB"],"except":[{"on":["db2"]}]`:  "S--p--",
		`"on":["DB"],"except":[{"keys":["/"]}]`:  "pp-p--",
		`"variables":{"rack":"7"}`:               "S--p--",
		`"labels":{"node":"db2"}`:                "-S-p--",
		`"units":["tidy"]`:                       "----S-",
		`"alerts":["job-failed"]`:                "----p-",
		`"alerts":["channel-*"],"keys":["chat"]`: "-----S",
		`"on":["DB"],"calendar":"closed"`:        "------",
		`"from":"2027-01-05T03:30:00Z"`:          "------",
		`"until":"2027-01-05T03:00:00Z"`:         "------",

		`"subject":{"source":"monitor","name":"disk","node":"db1","key":"/"}`: "p--p--",
	} {
		from, got := newSource(t, strings.Split(silences, "|")...), ""
		for _, object := range objects {
			switch found := conditionsOf(t, from, object); {
			case len(found) == 0:
				got += "-"
			case found[0].Partly:
				got += "p"
			default:
				got += "S"
			}
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", silences, got, want)
		}
	}
}

func TestAuthorsFollowTheRole(t *testing.T) {
	from := newSource(t, `"on":["db1","web1"],"comment":"move"`)
	c := conditionsOf(t, from, "nodes/db1")[0]
	if c.By != "mai" || c.Reason != "move" || c.Object != "silences/s0" || !slices.Equal(c.Also, []string{"web1"}) {
		t.Errorf("a built-in role gets %+v", c)
	}
	from.Whole, from.OwnNodes = false, from.Nodes
	want := situation.Condition{Is: situation.Silenced, Until: c.Until}
	if got := conditionsOf(t, from, "nodes/db1")[0]; !reflect.DeepEqual(got, want) {
		t.Errorf("a role without the silence gets %+v", got)
	}
}

func TestPausesAndMaintenance(t *testing.T) {
	from := newSource(t)
	from.Monitors = listed(
		monitoring.Monitor{Name: "disk", On: "DB", Uses: []monitoring.NodeUse{{Node: "db1", Paused: true}, {Node: "db2", Paused: true}}},
		monitoring.Monitor{Name: "ping", On: "db2"})
	until := from.Now().Add(time.Hour)
	from.Hosts = always(futago.GroupHostState{Host: "web1", Maintenance: &futago.Maintenance{Until: until, By: "ken", Reason: "kernel"}})
	for object, want := range map[string]situation.Condition{
		"nodes/db1":     {Is: situation.Paused, Object: "template-uses/db1"},
		"nodes/db2":     {Is: situation.Paused, Object: "template-uses/db2", Partly: true},
		"monitors/disk": {Is: situation.Paused},
		"nodes/web1":    {Is: situation.Maintenance, Object: "maintenance/web1", By: "ken", Reason: "kernel", Until: until},
	} {
		if got := conditionsOf(t, from, object); !reflect.DeepEqual(got, []situation.Condition{want}) {
			t.Errorf("%s: got %+v, want %+v", object, got, want)
		}
	}
}

func TestPauseOfAScopeHoldsForItsNodes(t *testing.T) {
	from := newSource(t)
	exempt := []monitoring.Override{{On: "db2", Disabled: true}}
	from.Monitors = listed(
		monitoring.Monitor{Name: "query", On: "DB", Disabled: true, Overrides: exempt},
		monitoring.Monitor{Name: "port", On: "DB"})
	for object, want := range map[string][]situation.Condition{
		"nodes/db1":  {{Is: situation.Paused, Partly: true, Object: "monitors/query", Also: []string{"DB"}}},
		"nodes/db2":  nil,
		"nodes/web1": nil,
	} {
		got := conditionsOf(t, from, object)
		if len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", object, got, want)
		}
	}
}
