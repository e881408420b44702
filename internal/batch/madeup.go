package batch

import (
	"maps"
	"strings"

	"github.com/futago/futago"
)

// MakesUp reports whether a later session was started with --day for the work of an old one.
// A nested session makes up the one that the same job started in another session.
func MakesUp(later, old *futago.SessionHead) bool {
	cause, was := later.Trigger, old.Trigger
	if later.Number <= old.Number || later.Unit != old.Unit || later.Day != old.Day || cause.Due.IsZero() || later.Whole.Reason == futago.JobSet {
		return false
	}
	sameRun := cause.Kind == "manual" && (cause.Due.Equal(was.Due) || was.Kind == "manual" && was.Due.IsZero())
	if run, oldRun := strings.Split(cause.Run, "~"), strings.Split(was.Run, "~"); len(run) > 1 && len(oldRun) > 1 {
		sameRun = run[0] != oldRun[0] && run[1] == oldRun[1] && cause.Due.Equal(was.Due)
	}
	return sameRun && later.Whole.Job == old.Whole.Job && maps.Equal(later.Given, old.Given) && cause.Values["path"] == was.Values["path"]
}
