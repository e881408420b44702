package engine_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/test/tier"
)

// nestedUnits returns units u0 to u2, each of which may start the next, and how many runs u0 needs.
func nestedUnits(m *maker) (units map[futago.JobID]futago.JobUnit, runs int) {
	units = map[futago.JobID]futago.JobUnit{}
	for level := 2; level >= 0; level-- {
		inner := runs
		runs = 0
		var net func(prefix string) []futago.Job
		net = func(prefix string) (list []futago.Job) {
			for i := range 2 + m.IntN(2) {
				j := futago.Job{ID: futago.JobID(fmt.Sprint(prefix, i))}
				if i > 0 && !m.one(4) {
					j.When = &futago.JobCondition{Job: pick(m, list...).ID, Ended: pick(m, nil, nil, []futago.JobStatus{futago.JobAny})}
				}
				switch {
				case prefix == "j" && m.one(4):
					j.Jobs, j.Queue = net(string(j.ID)), fmt.Sprint("level", level)
				case level < 2 && m.one(3):
					j.Start, runs = &futago.JobStart{Unit: futago.JobID(fmt.Sprint("u", level+1))}, runs+inner
				default:
					j.On, j.Run, runs = "all", &futago.JobCommand{Command: "x"}, runs+3
				}
				list = append(list, j)
			}
			return list
		}
		u := futago.JobUnit{ID: futago.JobID(fmt.Sprint("u", level)), Jobs: net("j")}
		if m.one(2) {
			u.Alone, u.IfBusy = true, "wait"
		}
		units[u.ID] = u
	}
	return units, runs
}

// However sessions fail, stop and resume, each command succeeds exactly once on each node.
func TestResumeRepeatsNoSuccess(t *testing.T) {
	tier.Long(t)
	for seed := range uint64(40) {
		r, m := randomRig(t), &maker{Rand: rand.New(rand.NewPCG(seed, 1))}
		r.version, r.queues = 3, map[string]int{"level0": 1, "level1": 1, "level2": 1}
		units, want := nestedUnits(m)
		start := func(unit futago.JobID, run string) {
			if _, err := r.start(futago.JobSession{Unit: units[unit], Trigger: futago.JobTrigger{Run: run}}); err != nil {
				t.Fatal(err)
			}
		}
		start("u0", "")
		succeeded := 0
		for step := 0; r.root("s1").Status != futago.JobNormal; step++ {
			switch {
			case step > 5000:
				t.Fatalf("seed %d: stuck at %+v, waiting for %+v", seed, r.root("s1"), r.Waits(r.now, "s1"))
			case len(r.Starts()) > 0 && m.one(2):
				start(r.Starts()[0].Start.Unit, r.Starts()[0].Name)
			case len(r.open) > 0 && !m.one(8):
				res := futago.RunResult{Run: pick(m, r.open...), End: futago.RunExited, ExitCode: 1}
				if name := strings.Split(res.Run, "~"); !m.one(6) && !r.jobs[key(name[0], futago.JobID(name[1]))].Stopping {
					res.ExitCode = 0
					succeeded++
				}
				r.end(res)
			default:
				verb := pick(m, batch.Resume, batch.Resume, batch.Resume, batch.Resume, futago.JobVerbHold, futago.JobVerbStop)
				_, _ = r.operate(futago.JobOperation{Session: pick(m, slices.Sorted(maps.Keys(r.sessions))...), Verb: verb}) // it may not apply
				r.wait(0)
			}
		}
		if succeeded != want {
			t.Errorf("seed %d: %d runs succeeded, want %d", seed, succeeded, want)
		}
	}
}

func TestRetryIsCredited(t *testing.T) {
	for version, want := range map[uint32]string{7: "", 8: "ken"} {
		r := randomRig(t)
		r.version = version
		unit := futago.JobUnit{ID: "u", Jobs: []futago.Job{{ID: "load", On: "all", Run: &futago.JobCommand{Command: "x"}}}}
		if _, err := r.start(futago.JobSession{Unit: unit}); err != nil {
			t.Fatal(err)
		}
		endAll := func(code int) {
			for len(r.open) > 0 {
				r.end(futago.RunResult{Run: r.open[0], End: futago.RunExited, ExitCode: code})
			}
		}
		endAll(1)
		if _, err := r.operate(futago.JobOperation{Session: "s1", Verb: batch.Resume, By: "ken"}); err != nil {
			t.Fatal(err)
		}
		endAll(0)
		root := r.root("s1")
		if root.Status != futago.JobNormal || root.RetriedBy != want || root.RetriedAt.IsZero() != (want == "") {
			t.Errorf("version %d: %+v", version, root)
		}
	}
}
