package console

import (
	"context"

	"github.com/futago/futago/internal/futago"
)

// standsForJob reports whether a run only holds a result that the job had before its session.
func standsForJob(run *futago.SessionRun) bool {
	return run.Node == "" && (run.From != "" || run.Accepted != "")
}

// withKeptRuns returns a job's runs. One that only holds an earlier session's result is replaced by that
// session's own, if they still exist.
func (c *console) withKeptRuns(ctx context.Context, job *jobRow) (runs []futago.SessionRun, _ error) {
	earlier := map[string][]futago.SessionRun{}
	for _, run := range job.Runs {
		from := keptFrom(run)
		if _, isRead := earlier[from]; from != "" && !isRead {
			s, err := c.o.Services.Jobs.Session(ctx, from)
			if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
				return nil, err
			}
			earlier[from] = runsOf(&s.Whole, job.Job)
		}
		before := len(runs)
		for _, original := range earlier[from] {
			if run.Node == "" || run.Node == original.Node {
				original.From = from
				runs = append(runs, original)
			}
		}
		if len(runs) == before {
			runs = append(runs, run)
		}
	}
	return runs, nil
}

func runsOf(t *futago.SessionTree, job futago.JobID) (runs []futago.SessionRun) {
	if t.Job == job {
		return t.Runs
	}
	for i := 0; i < len(t.Jobs) && runs == nil; i++ {
		runs = runsOf(&t.Jobs[i], job)
	}
	return runs
}

// keptFrom returns the session whose result a run holds, or "" if there is none or it has no name.
func keptFrom(run futago.SessionRun) string {
	if run.From == "-" {
		return ""
	}
	return run.From
}

// KeptFrom is the earlier session in which it ran, if any.
func (r jobRun) KeptFrom() string { return keptFrom(r.SessionRun) }

// KeptFrom is the earlier session in which all of it ran, if any.
func (r *jobRow) KeptFrom() string {
	if len(r.Runs) != 1 || !standsForJob(&r.Runs[0]) {
		return ""
	}
	return keptFrom(r.Runs[0])
}
