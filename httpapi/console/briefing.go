package console

import (
	"slices"

	"github.com/futago/futago/internal/site/timeline"
)

// folded keeps the newest of equal log lines, and of a job's successes.
func folded(rows []*timelineRow) (kept []*timelineRow) {
	newest := map[[5]string]*timelineRow{}
	for _, row := range rows {
		key := [...]string{string(row.Kind), row.Node, row.Subject, row.State, row.Text}
		routine := row.Kind == timeline.Log || row.Kind == timeline.Job && row.Look() == "good"
		if routine && newest[key] != nil {
			newest[key].Repeats++
			newest[key].First = row.At
			continue
		}
		newest[key] = row
		kept = append(kept, row)
	}
	return kept
}

// importantFirst begins with comments and the page's own alert or, for a hand-over, all open ones.
// What people changed comes next, because one edit can have hundreds of rows.
func importantFirst(rows []*timelineRow, handOver bool) []*timelineRow {
	var urgent, changes, rest []*timelineRow
	for _, row := range rows {
		switch {
		case row.Kind == timeline.Note, row.Own, handOver && row.Open:
			urgent = append(urgent, row)
		case row.Kind == timeline.Change, row.Kind == timeline.Silence:
			changes = append(changes, row)
		default:
			rest = append(rest, row)
		}
	}
	if len(rest) > 0 {
		rest[0].StartsRest = len(rest) < len(rows)
	}
	return slices.Concat(urgent, changes, rest)
}
