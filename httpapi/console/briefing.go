package console

import (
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

// importantFirst begins with what people wrote or changed, and with the page's own alert or, for
// a hand-over, all open ones.
func importantFirst(rows []*timelineRow, handOver bool) []*timelineRow {
	var important, rest []*timelineRow
	for _, row := range rows {
		byPeople := row.Kind == timeline.Note || row.Kind == timeline.Change || row.Kind == timeline.Silence
		if byPeople || row.Own || handOver && row.Open {
			important = append(important, row)
		} else {
			rest = append(rest, row)
		}
	}
	if len(important) > 0 && len(rest) > 0 {
		rest[0].StartsRest = true
	}
	return append(important, rest...)
}
