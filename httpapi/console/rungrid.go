package console

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// maxGridReads is the number of jobs and runs after which a grid reads no older session.
const maxGridReads = 4000

// runGrid has a column for each recent session, and a row for each job.
type runGrid struct {
	Columns recentSessions
	Rows    []runGridRow
	More    int // jobs that are left out
}

type runGridRow struct {
	definition
	Cells []*jobRow // nil where the session had no such job
}

func (c *console) runGrid(ctx context.Context, sessions recentSessions, jobs []definition) (g runGrid, _ error) {
	for _, d := range jobs[:min(len(jobs), maxDrawn)] {
		g.Rows = append(g.Rows, runGridRow{definition: d})
	}
	g.More = len(jobs) - len(g.Rows)
	for i, read := len(sessions)-1, 0; i >= 0 && read < maxGridReads; i-- {
		s, err := c.o.Services.Jobs.Session(ctx, sessions[i].ID)
		if futago.CodeOf(err) == futago.CodeNotFound { // it has just expired
			continue
		} else if err != nil {
			return g, err
		}
		byID := map[futago.JobID]*jobRow{}
		look(&s.Whole, nil, &tally{}, func(j *jobRow) { byID[j.Job], read = j, read+1+len(j.Runs) })
		g.Columns = slices.Insert(g.Columns, 0, sessions[i])
		for n := range g.Rows {
			g.Rows[n].Cells = slices.Insert(g.Rows[n].Cells, 0, byID[g.Rows[n].ID])
		}
	}
	return g, nil
}
