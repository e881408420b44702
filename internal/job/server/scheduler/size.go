package scheduler

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/node"
)

// CheckSize rejects a session that would exceed the limit on runs. The engine checks again
// for each job, because targets can be variables and other sessions count too.
func CheckSize(nodes *node.Index, u *futago.JobUnit, part futago.JobID) error {
	if n := countRuns(nodes, &u.Job, part); n > limits.OpenJobRuns {
		return futago.Errorf(futago.CodeInvalid, "a session of unit %q would have %d runs, and the limit is %d", u.ID, n, limits.OpenJobRuns).
			WithAction("split the unit, or use smaller scopes")
	}
	return nil
}

// memoryPerRun is how much memory a manager must have for each open run, which takes about a twelfth of that.
const memoryPerRun = 4096

// runLimit returns the [futago.JobSession.RunLimit] of a session with so many runs. It always fits alone.
func runLimit(memory int64, own int) int {
	limit := max(memory/memoryPerRun, int64(own))
	if limit >= limits.OpenJobRuns {
		return 0
	}
	return int(limit)
}

// countRuns counts the runs of the part of j with an ID, or of all of j for "".
func countRuns(nodes *node.Index, j *futago.Job, part futago.JobID) (n int) {
	if part == "" || part == j.ID {
		part, n = "", len(nodes.Nodes(futago.FacilityID(j.On)))
	}
	for i := range j.Jobs {
		n += countRuns(nodes, &j.Jobs[i], part)
	}
	return n
}
