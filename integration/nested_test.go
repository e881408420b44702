package integration_test

import (
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// The innermost of three nested sessions fails four times. It is repaired in a different way each
// time, and the leader is killed after each operation. No command that succeeded runs again.
func TestNestedSessionsResumeUnderLeaderKills(t *testing.T) {
	t.Parallel()
	f := newFleet(t, rig.Options{}, "e1")
	f.staff(nil, "e1")
	command := func(id futago.JobID, last string) futago.Job {
		return futago.Job{ID: id, On: "e1", Run: &futago.JobCommand{Command: counted + "sleep 0.1; " + done + "; " + last}}
	}
	chain := func(id futago.JobID, list ...futago.Job) futago.JobUnit {
		list = append(append([]futago.Job{command(id+"-first", "true")}, list...), command(id+"-last", "true"))
		for i := 1; i < len(list); i++ {
			list[i].When = &futago.JobCondition{Job: list[i-1].ID}
		}
		return futago.JobUnit{ID: id, Jobs: list}
	}
	const failsOnce = `case "$FUTAGO_RUN" in *~1:*) exit 1;; esac`
	f.do(http.MethodPut, client.JobsPath+"/inner", chain("inner", command("a", failsOnce), command("b", failsOnce), command("c", failsOnce), command("d", failsOnce)), nil)
	f.do(http.MethodPut, client.JobsPath+"/middle", chain("middle", futago.Job{ID: "call", Start: &futago.JobStart{Unit: "inner"}}), nil)
	outer := f.begin(chain("outer", futago.Job{ID: "call", Start: &futago.JobStart{Unit: "middle"}}))
	middle := f.ended(outer, time.Minute).Whole.Jobs[1].Runs[0].Child
	inner := f.session(middle).Whole.Jobs[1].Runs[0].Child

	for i, op := range []futago.JobOperation{
		{Session: inner, Job: "a", Verb: futago.JobVerbStart},
		{Session: outer, Verb: batch.Resume},
		{Session: outer, Job: "call", Verb: futago.JobVerbStart},
		{Session: middle, Verb: batch.Resume},
	} {
		leader := f.Leader()
		f.do(http.MethodPost, client.SessionsPath+"/"+op.Session+"/operate", httpapi.Operation{Job: op.Job, Verb: op.Verb}, nil)
		time.Sleep(time.Duration(i) * 70 * time.Millisecond) // another phase of the run each time
		f.must(f.Kill9(leader, rig.Both))
		if got := f.ended(outer, time.Minute).Whole.Status; (got == futago.JobNormal) != (i == 3) {
			t.Fatalf("after %+v, the outer session ended %s", op, got)
		}
		f.Start(leader)
		f.AwaitFull(time.Minute)
	}

	got := map[string]int{}
	for run, n := range f.starts() {
		got[strings.Split(run, "~")[1]] += n
	}
	want := map[string]int{"a": 2, "b": 2, "c": 2, "d": 2, "inner-first": 1, "inner-last": 1, "middle-first": 1, "middle-last": 1, "outer-first": 1, "outer-last": 1}
	if !maps.Equal(got, want) {
		t.Errorf("starts: got %v, want %v", got, want)
	}
	f.must(f.audit())
	f.must(sameDatabases(f.Rig))
}
