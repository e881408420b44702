package engine

import (
	"slices"
	"strconv"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

func TestOneUnitLeavesRunsForOthers(t *testing.T) {
	e := &Engine{sessions: map[string]*session{}}
	start := func(unit futago.JobID, version clusterversion.Version, runs int) bool {
		s := &session{e: e, jobs: make([]job, 1)}
		s.Unit.ID, s.ClusterVersion = unit, version
		if !s.mayAddRuns(runs, 1000) {
			return false
		}
		s.jobs[0].runs = slices.Grow(s.jobs[0].runs, runs)[:runs]
		e.sessions[strconv.Itoa(len(e.sessions))] = s
		return true
	}
	flooded := 0
	for start("flood", clusterversion.V4, 50) {
		flooded += 50
	}
	if flooded != 900 || !start("payroll", clusterversion.V4, 50) {
		t.Errorf("one unit took %d of 1000 runs", flooded)
	}
	if !start("flood", clusterversion.V3, 50) || start("payroll", clusterversion.V3, 1) {
		t.Error("a session of cluster version 3 must have exactly the limit")
	}
}

func TestNarrowJobsMeetTheLimit(t *testing.T) {
	for _, c := range []struct {
		version    clusterversion.Version
		has, nodes int
		want       bool
	}{
		{clusterversion.V4, 0, 100, false},
		{clusterversion.V4, 0, 101, true},
		{clusterversion.V4, 100, 1, true},
		{clusterversion.V4, 101, 1, false},
		{clusterversion.V3, 100, 100, false},
		{clusterversion.V3, 0, 101, true},
	} {
		s := &session{jobs: []job{{runs: make([]run, c.has)}}}
		s.ClusterVersion = c.version
		if s.checksRuns(c.nodes) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
