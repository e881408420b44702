// Package redact removes from job sessions and their alerts the values that a custom role may not read.
package redact

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

// Inputs leaves out what a session took from an event or from another session's runs,
// unless the role may read all of those. whole is the job that the session runs.
func Inputs(role *access.Role, s futago.SessionStart, whole futago.JobID) futago.SessionStart {
	var sources []string
	switch {
	case s.Trigger.Run != "":
		sources = []string{"runs"}
	case s.Trigger.Kind == "event":
		sources = []string{"events"}
	case s.Trigger.Kind == "manual" && s.Work != "" && s.Work != s.ID && s.Trigger.Values["due"] == "":
		sources = []string{"runs", "events"} // it continues work that either may have started
	case s.Trigger.Kind == "manual" && s.Work != "" && s.Work != s.ID && whole != s.Unit:
		sources = []string{"runs"} // a part is given what the other jobs of its work have found
	}
	if readsAll(role, sources...) {
		return s
	}
	s.Trigger.Values, s.Given = nil, maps.Clone(s.Given)
	for name := range s.Given {
		s.Given[name] = futago.Masked
	}
	return s
}

// readsAll reports whether a role reads every object of some kinds, on whichever node.
func readsAll(role *access.Role, kinds ...string) bool {
	return !slices.ContainsFunc(kinds, func(kind string) bool { return !role.Grants(kind, access.Read) || len(role.Scopes) > 0 })
}

// Captures leaves out the values that were taken from the output of runs on other nodes than the visible ones.
func Captures(j futago.SessionTree, visible func(futago.FacilityID) bool) futago.SessionTree {
	j.Runs, j.Jobs = slices.Clone(j.Runs), slices.Clone(j.Jobs)
	for i := range j.Runs {
		if !visible(j.Runs[i].Node) {
			j.Runs[i].Output = nil
		}
		if start := j.Runs[i].Start; start != nil { // the nested session has its variables
			j.Runs[i].Start = &futago.JobStart{Unit: start.Unit, Job: start.Job}
		}
	}
	for i := range j.Jobs {
		j.Jobs[i] = Captures(j.Jobs[i], visible)
	}
	return j
}
