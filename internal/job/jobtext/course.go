package jobtext

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/run/runshell"
	"github.com/futago/futago/internal/text/insert"
	"github.com/futago/futago/internal/text/lazy"
)

// KeepEarlierCourse gives a unit the fields with which it runs as it did before 0.9.0, and as
// Hinemos runs it: side by side, without options for its shell, and decided by its last jobs.
func KeepEarlierCourse(u *futago.JobUnit) {
	u.Parallel = !u.Alone
	admitMissingValues(u)
	batch.First(&u.Job, func(j *futago.Job) bool {
		if j.Run != nil && j.Run.Strict == nil && runshell.Affects(j.Run) && dependsOnShell(j.Run) {
			j.Run.Strict = new(false)
		}
		if j.DecidedBy == nil && slices.ContainsFunc(j.Jobs, mayFollowFailure) {
			j.DecidedBy = lastJobs(j)
		}
		return false
	})
}

// admitMissingValues writes out that a pattern without a match meets a condition with not.
func admitMissingValues(u *futago.JobUnit) {
	batch.First(&u.Job, func(j *futago.Job) bool {
		j.When.Each(func(w *futago.JobCondition) {
			if u.NeedsFoundValue(j, w) {
				empty := futago.JobCondition{Variable: w.Variable, Is: new(""), UnlessStopped: w.UnlessStopped}
				*w = futago.JobCondition{Any: []futago.JobCondition{*w, empty}}
			}
		})
		return false
	})
}

var (
	quotedVariable = lazy.MustCompile(`\{\{[^{}|]*(\|\s*date[^{}]*)?\}\}`)
	// shellSpecific matches what -e and pipefail affect, and what bash reads otherwise than dash.
	shellSpecific = lazy.MustCompile(`[\n\\{]|(^|[^|])\|([^|]|$)|&>|\$['"]`)
)

// dependsOnShell reports whether a command could run otherwise under a strict shell. A login shell is not that shell.
func dependsOnShell(c *futago.JobCommand) bool {
	return c.Script != "" || c.Login || shellSpecific.MatchString(quotedVariable().ReplaceAllString(strings.TrimSpace(c.Command), "x"))
}

// mayFollowFailure reports whether a job may end well although one that decides its turn has failed.
func mayFollowFailure(j futago.Job) bool {
	handles := j.IfUnmet != nil || hasAlternatives(j.When)
	j.When.Each(func(w *futago.JobCondition) {
		handles = handles || decidesTurn(w) && (w.Values != "" || slices.Contains(w.Ended, futago.JobAbnormal))
	})
	return handles
}

func hasAlternatives(w *futago.JobCondition) bool {
	return w != nil && (w.Any != nil || slices.ContainsFunc(w.All, func(part futago.JobCondition) bool { return hasAlternatives(&part) }))
}

// decidesTurn reports whether a condition depends on how a job of the same net ends.
func decidesTurn(w *futago.JobCondition) bool {
	return w.Job != "" && w.Unit == "" && !slices.Contains(w.Ended, futago.JobAny)
}

// lastJobs returns the jobs of a net on whose result no other depends, or nil if that is all of them.
func lastJobs(net *futago.Job) (last []futago.JobID) {
	inner := map[futago.JobID]bool{}
	for i := range net.Jobs {
		net.Jobs[i].When.Each(func(w *futago.JobCondition) { inner[w.Job] = inner[w.Job] || decidesTurn(w) })
	}
	for i := range net.Jobs {
		if !inner[net.Jobs[i].ID] {
			last = append(last, net.Jobs[i].ID)
		}
	}
	if len(last) == len(net.Jobs) {
		return nil
	}
	return last
}

// KeepEncodedValues writes |raw where a request takes a variable of which a stored value is already encoded.
func KeepEncodedValues(u *futago.JobUnit, stored func(j *futago.Job, variable string) []string) {
	batch.First(&u.Job, func(j *futago.Job) bool {
		if r := j.HTTP; r != nil {
			isPrepared := func(name string, at insert.Encoding) bool { return slices.ContainsFunc(stored(j, name), at.IsPrepared) }
			r.URL = insert.MarkRaw(insert.URL, r.URL, isPrepared)
			r.Body = insert.MarkRaw(insert.OfBody(r.Headers, r.Body), r.Body, isPrepared)
		}
		return false
	})
}
