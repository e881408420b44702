package trigger_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
)

func TestWarningsOfAnEdit(t *testing.T) {
	at := func(hour int) *trigger.Trigger {
		schedule := &futago.Schedule{Cron: fmt.Sprintf("0 %d * * *", hour), TimeZone: "America/New_York"}
		x, err := trigger.New(futago.Trigger{Name: "t", Start: futago.JobStart{Unit: "u"}, Schedule: schedule}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return x
	}
	u := &futago.JobUnit{Job: futago.Job{ID: "u", Run: &futago.JobCommand{Command: "x {{session.day}}"}}}
	noon := time.Date(2027, 1, 4, 17, 0, 0, 0, time.UTC)
	for hours, want := range map[[2]int]string{{9, 10}: "", {9, 14}: "again today", {14, 9}: "no longer runs today", {14, 22}: "business day 2027-01-05"} {
		got := at(hours[1]).Warnings(at(hours[0]), u, noon)
		if len(got) != min(len(want), 1) || !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("%v: got %q, want %q", hours, got, want)
		}
	}
}

func TestEarlyClocks(t *testing.T) {
	u := &futago.JobUnit{TimeZone: "Asia/Tokyo", Job: futago.Job{
		ID: "u", Deadlines: []futago.JobDeadline{{Must: "end", Time: "05:30"}, {Must: "end", Time: "30:00"}},
		Jobs: []futago.Job{{ID: "a", When: &futago.JobCondition{All: []futago.JobCondition{{Time: "01:00"}, {Time: "23:00"}}}}},
	}}
	for cron, want := range map[string]string{"0 22 * * *": "29:30 25:00", "0 2 * * *": "", "0 * * * *": "", "0 0,22 * * *": ""} {
		schedule := &futago.Schedule{Cron: cron, TimeZone: u.TimeZone}
		x, err := trigger.New(futago.Trigger{Name: "t", Start: futago.JobStart{Unit: "u"}, Schedule: schedule}, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, text := range x.Warnings(nil, u, time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)) {
			got = append(got, text[strings.LastIndex(text, " ")+1:])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got the advice %q, want %q", cron, got, want)
		}
	}
}
