package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// jobBar is a job's time within its session, in percent.
type jobBar struct{ Left, Width float64 }

func placeBars(all []*jobRow, start, end time.Time) {
	percent := func(t time.Time) float64 {
		return min(max(100*float64(t.Sub(start))/float64(max(end.Sub(start), 1)), 0), 100)
	}
	for _, j := range all {
		if !j.Began().IsZero() {
			left := min(percent(j.Began()), 99)
			j.Bar = &jobBar{left, max(percent(cmp.Or(j.EndedAt, end))-left, 1)}
		}
	}
}

// failed reports whether the job itself, not a net around it, ended badly.
func (r *jobRow) failed() bool {
	return r.SessionTree.Jobs == nil && r.State == futago.JobEnded && r.Reason != futago.JobUnmet && r.Reason != futago.JobSkipped &&
		(r.Status == futago.JobAbnormal || r.Status == futago.JobWarning)
}

// FailedOn returns the nodes where it ended badly.
func (r *jobRow) FailedOn() (nodes []futago.FacilityID) {
	for _, run := range r.Runs {
		if run.Node != "" && run.State == futago.JobEnded && run.Status != futago.JobNormal {
			nodes = append(nodes, run.Node)
		}
	}
	return nodes
}

// Remark is its Detail, unless its only run has exited without one. The detail then only names that node.
func (r *jobRow) Remark() string {
	if len(r.Runs) == 1 && r.Reason == futago.JobRan && len(r.FailedOn()) == 1 && r.Runs[0].Detail == "" {
		return ""
	}
	return r.Detail
}

// failuresOf lists failures before warnings, and the earliest first.
func failuresOf(all []*jobRow) []*jobRow {
	list := slices.DeleteFunc(slices.Clone(all), func(j *jobRow) bool { return !j.failed() })
	slices.SortStableFunc(list, func(a, b *jobRow) int { return cmp.Or(cmp.Compare(a.Status, b.Status), a.EndedAt.Compare(b.EndedAt)) })
	return list
}

// chosenJob returns the job that was asked for, or else the first failure, a running job, or the last to end.
func chosenJob(all, failures []*jobRow, asked futago.JobID) *jobRow {
	var running, last *jobRow
	for _, j := range all {
		switch {
		case j.Job == asked:
			return j
		case j.Jobs != nil || j.StartedAt.IsZero() || j.Asks():
		case j.State == futago.JobRunning:
			running = cmp.Or(running, j)
		case last == nil || j.EndedAt.After(last.EndedAt):
			last = j
		}
	}
	if len(failures) > 0 && (running == nil || failures[0].Status == futago.JobAbnormal) {
		return failures[0]
	}
	return cmp.Or(running, last, all[0])
}

// Narrow reports whether the graphs leave most of the page to the output.
func (b sessionBody) Narrow() bool {
	return !slices.ContainsFunc(b.Maps, func(m jobMap) bool { return m.Width > wrapWidth/2 })
}

func (c *console) drawSession(ctx context.Context, b *sessionBody, all []*jobRow) ([]jobMap, error) {
	reader := c.o.Services.Jobs
	unit, err := reader.SessionUnit(ctx, b.ID)
	top := batch.Find(&unit.Job, b.Whole.Job)
	if err != nil || top == nil {
		return nil, err
	}
	looks := map[futago.JobID]boxLook{}
	for _, j := range all {
		looks[j.Job] = boxLook{"?job=" + string(j.Job), j.Is, j == b.Chosen.Job}
	}
	return jobMaps(top, func(id futago.JobID) boxLook { return looks[id] }), nil
}

// failuresPart names the failed jobs of one row in a list of sessions.
func (c *console) failuresPart(w http.ResponseWriter, r *http.Request, _ Caller) error {
	s, err := c.o.Services.Jobs.Session(r.Context(), chi.URLParam(r, "id"))
	if err != nil {
		return err
	}
	var all []*jobRow
	look(&s.Whole, nil, &tally{}, func(j *jobRow) { all = append(all, j) })
	c.write(w, http.StatusOK, templatesOf("session"), "failures", failuresOf(all))
	return nil
}
