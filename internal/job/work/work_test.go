package work_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/resource/yamljson"
)

func fileSession(t *testing.T, unit string) *futago.JobSession {
	t.Helper()
	u, err := yamljson.ReadOne[futago.JobUnit]([]byte(unit))
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]string{"name": "in", "node": "db1", "path": "/in/a.csv", "file": "a.csv", "size": "7", "changed": "2027-01-04T00:00:00Z"}
	return &futago.JobSession{ID: "s", Unit: u, Trigger: futago.JobTrigger{Kind: "file", By: "in", Values: values}}
}

func TestArrivalOf(t *testing.T) {
	cause := fileSession(t, "{id: u}").Trigger
	want := work.Arrival{Trigger: "in", Node: "db1", Path: "/in/a.csv", Size: "7", Changed: "2027-01-04T00:00:00Z"}
	for kind, want := range map[string]work.Arrival{"file": want, "manual": want, "event": {}} {
		cause.Kind = kind
		got := work.ArrivalOf(cause)
		if got != want {
			t.Errorf("%s: got %+v, want %+v", kind, got, want)
		}
	}
}

func TestToRetry(t *testing.T) {
	file := map[string]string{"trigger.path": "/in/a.csv"}
	var got []string
	for _, w := range work.ToRetry([]work.UnfinishedWork{
		{ID: "earlier poll", State: "failed"},
		{ID: "monday", State: "failed", Inputs: file, EveryRun: true},
		{ID: "latest poll", State: "missed"},
		{ID: "tuesday", State: "unknown", Inputs: file, EveryRun: true},
		{ID: "wednesday", State: "waiting", Inputs: file, EveryRun: true},
	}) {
		got = append(got, w.ID)
	}
	if !slices.Equal(got, []string{"monday", "latest poll", "tuesday"}) {
		t.Errorf("got %q", got)
	}
}

func TestGivenUpNamesFilesAndCountsTheRest(t *testing.T) {
	piece := work.UnfinishedWork{ID: "w", Unit: "u", Day: "2027-01-04", Inputs: map[string]string{"trigger.path": "/in/a.csv"}}
	got := fact.Text(work.GivenUp(slices.Repeat([]work.UnfinishedWork{piece}, 12)))
	if strings.Count(got, "/in/a.csv") != 10 || !strings.HasSuffix(got, "and 2 more") || work.GivenUp(nil) != nil {
		t.Errorf("got %q", got)
	}
}
