package scheduler

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/triggers"
)

func TestDayWarnsOfARunThatIsStillPlanned(t *testing.T) {
	start := futago.JobStart{Unit: "nightly"}
	x, err := triggers.New(futago.Trigger{Name: "evening", Start: start, Schedule: &futago.Schedule{Cron: "0 17 * * mon-fri"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	tuesday := time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)
	p := makeUp{unit: &futago.JobUnit{Job: futago.Job{ID: start.Unit}}, home: time.UTC, schedules: []*triggers.Trigger{x}, now: tuesday.Add(9 * time.Hour)}
	for offset, want := range map[int]bool{-1: false, 0: true, 1: true, 4: false} {
		m, err := p.start(tuesday.AddDate(0, 0, offset))
		if err != nil || strings.Contains(m.Note, "also starts") != want {
			t.Errorf("day %+d: note %q, error %v; want a warning: %t", offset, m.Note, err, want)
		}
	}
}
