package trigger_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/trigger"
)

func TestEarlyClocks(t *testing.T) {
	u := &futago.JobUnit{
		TimeZone: "Asia/Tokyo",
		ID:       "u", Deadlines: []futago.JobDeadline{{Must: "end", Time: "05:30"}, {Must: "end", Time: "30:00"}},
		Jobs: []futago.Job{{ID: "a", When: &futago.JobCondition{All: []futago.JobCondition{{Time: "01:00"}, {Time: "23:00"}}}}},
	}
	for cron, want := range map[string]string{"0 22 * * *": "29:30 25:00", "0 2 * * *": "", "0 * * * *": "", "0 0,22 * * *": ""} {
		schedule := &futago.Schedule{Cron: cron, TimeZone: u.TimeZone}
		x, err := trigger.New(futago.Trigger{Name: "t", Start: futago.JobStart{Unit: "u"}, Schedule: schedule}, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, f := range x.EarlyClocks(u, time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)) {
			got = append(got, fmt.Sprint(f.Args["next"]))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got the advice %q, want %q", cron, got, want)
		}
	}
}

func daily(t *testing.T, hour int, zone string) *trigger.Trigger {
	t.Helper()
	schedule := &futago.Schedule{Cron: fmt.Sprintf("0 %d * * *", hour), TimeZone: zone}
	x, err := trigger.New(futago.Trigger{Name: "t", Start: futago.JobStart{Unit: "u"}, Schedule: schedule}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func TestEditKeepsOneRunToday(t *testing.T) {
	at := func(hour int) time.Time { return time.Date(2027, 1, 4, hour, 0, 0, 0, time.UTC) }
	carry := func(from, to int, last time.Time) *batch.Change {
		c, _ := daily(t, to, "UTC").CarryOver(daily(t, from, "UTC"), futago.TriggerState{}, last, at(12))
		return c
	}
	if c := carry(9, 14, at(9)); c == nil || !c.Cancel || !c.Due.Equal(at(14)) {
		t.Errorf("a run that was done is repeated: %+v", c)
	}
	if c := carry(14, 9, at(-10)); c == nil || c.Cancel || !c.At.Equal(at(14)) {
		t.Errorf("a run that was to come is lost: %+v", c)
	}
	if done, toCome := carry(9, 10, at(9)), carry(14, 22, at(-10)); done != nil || toCome != nil {
		t.Errorf("edits that keep one run change the plan: %+v, %+v", done, toCome)
	}
}

func TestZonesThatDisagree(t *testing.T) {
	for _, c := range []struct {
		schedule, unit string
		site           sitezone.Zone
		refused        bool
	}{
		{"", "Asia/Tokyo", "", true},
		{"", "Asia/Tokyo", "Asia/Tokyo", false},
		{"Asia/Tokyo", "", "", true},
		{"Asia/Tokyo", "", "Asia/Tokyo", false},
		{"", "", "Asia/Tokyo", false},
	} {
		u := futago.JobUnit{TimeZone: c.unit, ID: "u", Run: &futago.JobCommand{Command: "x {{session.day}}"}}
		written := &futago.Trigger{Schedule: &futago.Schedule{TimeZone: c.schedule}}
		got := daily(t, 2, c.site.Or(c.schedule)).Mistakes(written, u, c.site, time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC))
		if (len(got) > 0) != c.refused {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestPatternsThatOnlyAShellExpands(t *testing.T) {
	for path, isRefused := range map[string]bool{
		"/in/*.{csv,tsv}":      true,
		"/in/order-[0-9]*.csv": true,
		"/in/*.csv":            false,
		"/in/report[1].csv":    false,
		"/in/{*}.xml":          false,
		"/in/[to-do]*.csv":     false,
	} {
		written := futago.Trigger{Name: "t", File: &futago.TriggerFile{On: "db2", Path: path}}
		written.Start.Unit = "u"
		x, err := trigger.New(written, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := x.Mistakes(&written, futago.JobUnit{}, "", time.Time{}); (len(got) > 0) != isRefused {
			t.Errorf("%s: got %v", path, got)
		}
	}
}
