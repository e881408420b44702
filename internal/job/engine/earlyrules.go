package engine

import (
	"maps"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// outputIncomplete reports whether a run's output file lacks output. An agent of an earlier release,
// and any result below cluster version 4, says that only in its detail. Apply depends on this wording.
func outputIncomplete(res *futago.RunResult) bool {
	return res.OutputIncomplete || strings.Contains(res.Detail, "the output file is not complete: ")
}

// sameRunV3 is how sessions that do not name their work are taken for attempts at the same run.
// It is a rule of apply at cluster version 3, so it must not change.
func sameRunV3(a, b *futago.JobSession) bool {
	w, o := a.Head(0), b.Head(0)
	if w.ID == o.ID || w.Unit != o.Unit || w.Day != o.Day || !maps.Equal(w.Given, o.Given) || w.Trigger.Values["path"] != o.Trigger.Values["path"] {
		return false
	}
	if o.StartedAt.Before(w.StartedAt) {
		w, o = o, w
	}
	if !w.Trigger.Due.Equal(o.Trigger.Due) {
		return batch.ForDay(o.Trigger) && w.Trigger.Kind == "manual" && !batch.ForDay(w.Trigger)
	}
	run, other := strings.Split(w.Trigger.Run, "~"), strings.Split(o.Trigger.Run, "~")
	return batch.ForDay(w.Trigger) || batch.ForDay(o.Trigger) || (len(run) > 1 && len(other) > 1 && run[1] == other[1])
}
