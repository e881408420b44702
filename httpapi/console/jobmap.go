package console

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago"
)

// unitReader is an optional part of Backend.
type unitReader interface {
	SessionUnit(ctx context.Context, id string) (futago.JobUnit, error)
}

// Sessions with more jobs than maxDrawn only have the table. The rest are pixels.
const (
	maxDrawn = 200

	boxWidth, boxHeight = 150, 42
	columnStep, rowStep = 200, 54
	boxLetters          = 18
	barStep             = 20
)

// jobMap is the jobs of one net, in columns by what they wait for.
type jobMap struct {
	Net           futago.JobID
	Width, Height int
	Boxes         []jobBox
	Edges         []string // SVG paths
}

type jobBox struct {
	*jobRow
	Label string
	X, Y  int
}

func shortName(id futago.JobID) string {
	if runes := []rune(id); len(runes) > boxLetters {
		return string(runes[:boxLetters-1]) + "…"
	}
	return string(id)
}

// predecessors returns the jobs of its own net that each job waits for.
func predecessors(j *futago.Job, into map[futago.JobID][]futago.JobID) map[futago.JobID][]futago.JobID {
	if j.When != nil {
		j.When.Each(func(c *futago.JobCondition) {
			if c.Job != "" && c.Unit == "" {
				into[j.ID] = append(into[j.ID], c.Job)
			}
		})
	}
	for i := range j.Jobs {
		predecessors(&j.Jobs[i], into)
	}
	return into
}

func newJobMap(net *jobRow, after map[futago.JobID][]futago.JobID) jobMap {
	columns := map[futago.JobID]int{}
	var columnOf func(futago.JobID) int
	columnOf = func(id futago.JobID) int {
		if _, known := columns[id]; !known {
			columns[id] = 0
			for _, before := range after[id] {
				columns[id] = max(columns[id], columnOf(before)+1)
			}
		}
		return columns[id]
	}
	m, rows, boxes := jobMap{Net: net.Job}, map[int]int{}, map[futago.JobID]jobBox{}
	for _, j := range net.Jobs {
		column := columnOf(j.Job)
		b := jobBox{j, shortName(j.Job), 2 + column*columnStep, rowStep/4 + rows[column]*rowStep}
		rows[column]++
		m.Boxes, boxes[j.Job], m.Width, m.Height = append(m.Boxes, b), b, max(m.Width, b.X+boxWidth+2), max(m.Height, b.Y+boxHeight+2)
	}
	for _, to := range m.Boxes {
		for _, id := range after[to.Job] {
			from, found := boxes[id]
			if !found {
				continue
			}
			// An edge crosses other columns in the gap above its target's row.
			const gap = columnStep - boxWidth
			x, y, end := from.X+boxWidth, from.Y+boxHeight/2, to.Y+boxHeight/2
			path := fmt.Sprintf("M%d %d", x, y)
			if to.X-x > gap {
				lane := to.Y - (rowStep-boxHeight)/2
				path += fmt.Sprintf("C%d %d %d %d %d %dH%d", x+gap/2, y, x+gap/2, lane, x+gap, lane, to.X-gap)
				x, y = to.X-gap, lane
			}
			m.Edges = append(m.Edges, path+fmt.Sprintf("C%d %d %d %d %d %dm-7 -4l7 4l-7 4", x+gap/2, y, x+gap/2, end, to.X, end))
		}
	}
	return m
}

// jobBar is a job's time within its session, in percent.
type jobBar struct {
	*jobRow
	Label       string
	Y           int
	Left, Width float64
}

// sessionDrawing is the maps and the timeline of a session.
type sessionDrawing struct {
	Maps   []jobMap
	Bars   []jobBar
	Height int
	Span   string
}

func (c *console) drawSession(ctx context.Context, b *sessionBody) (d sessionDrawing, err error) {
	reader, ok := c.o.Backend.(unitReader)
	if !ok || b.Tally.All > maxDrawn {
		return d, nil
	}
	unit, err := reader.SessionUnit(ctx, b.ID)
	if err != nil {
		return d, err
	}
	after, start, end := predecessors(&unit.Job, map[futago.JobID][]futago.JobID{}), b.StartedAt, b.Whole.EndedAt
	if b.Whole.State != futago.JobEnded {
		end = c.o.Now()
	}
	percent := func(t time.Time) float64 {
		return min(max(100*float64(t.Sub(start))/float64(max(end.Sub(start), 1)), 0), 100)
	}
	var visit func(*jobRow)
	visit = func(j *jobRow) {
		if len(j.Jobs) > 1 {
			d.Maps = append(d.Maps, newJobMap(j, after))
		} else if len(j.Jobs) == 0 && !j.StartedAt.IsZero() {
			left, right := min(percent(j.StartedAt), 99.5), 100.0
			if j.State == futago.JobEnded {
				right = percent(j.EndedAt)
			}
			d.Bars, d.Height = append(d.Bars, jobBar{j, shortName(j.Job), d.Height, left, max(right-left, 0.5)}), d.Height+barStep
		}
		for _, inner := range j.Jobs {
			visit(inner)
		}
	}
	visit(b.Whole)
	d.Span = took(start, end)
	return d, nil
}
