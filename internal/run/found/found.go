// Package found names and selects the values that a job finds in its output.
//
// A run stores them in a map, which the records of work and later sessions take over unchanged.
// The key is the variable's name, followed by @NODE if each node has its own value. A value that
// cannot be used is stored as the reason, under its key followed by "!".
package found

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// These limits are rules of apply: changing one needs a new cluster version.
const (
	// MaxValue is the length of one value, in bytes.
	MaxValue = 64 << 10
	// ShortValue is the length at which agents before 0.8.0 cut a value.
	ShortValue = 4 << 10
	// MaxOfJob is the length of a job's values on all its nodes. It counts those of per_node
	// variables, and others that are longer than ShortValue.
	MaxOfJob = 1 << 20
)

// LiteralPath is set in the environment of a task whose path was found, so that * and ? in it are no wildcards.
const LiteralPath = "FUTAGO_LITERAL_PATH"

const (
	nodeMark     = "@"
	unusableMark = "!"
)

// Key returns the key of the value that a node has found for a variable.
func Key(v *futago.JobVariable, node futago.FacilityID) string {
	if v.PerNode && node != "" {
		return v.Name + nodeMark + string(node)
	}
	return v.Name
}

// Unusable returns the key of the reason why a value cannot be used.
func Unusable(key string) string { return key + unusableMark }

// IsUnusable reports whether a key is that of a reason.
func IsUnusable(key string) bool { return strings.HasSuffix(key, unusableMark) }

// Variable returns the name of the variable that a key belongs to.
func Variable(key string) string {
	name, _, _ := strings.Cut(strings.TrimSuffix(key, unusableMark), nodeMark)
	return name
}

// Of returns the entries of one variable.
func Of(output map[string]string, name string) map[string]string {
	own := maps.Clone(output)
	maps.DeleteFunc(own, func(key, _ string) bool { return Variable(key) != name })
	return own
}

// Charge returns how much an entry counts toward [MaxOfJob].
func Charge(key, value string) int {
	isShared := !strings.Contains(key, nodeMark)
	if IsUnusable(key) || (isShared && len(value) <= ShortValue) {
		return 0
	}
	return len(value)
}

// OneDecides reports whether the values of a session's job come from a single run.
func OneDecides(s *futago.JobSession, def *futago.Job) bool {
	oneByOne := def.Nodes == futago.JobOnFailover || def.Nodes == futago.JobOnAny
	return oneByOne && s.ClusterVersion >= clusterversion.V8
}

// Decides reports whether a run, rather than another, decides a job that tries one node after
// another. Of two equal runs neither does, and the first node's counts.
func Decides(r, other *futago.SessionRun) bool {
	return cmp.Or(cmp.Compare(rank(r), rank(other)), cmp.Compare(unstarted(r), unstarted(other))) < 0
}

// rank orders runs from the best result to none.
func rank(r *futago.SessionRun) int {
	results := []futago.JobStatus{futago.JobNormal, futago.JobWarning, futago.JobAbnormal}
	if r.State != futago.JobEnded {
		return len(results)
	}
	return slices.Index(results, r.Status)
}

func unstarted(r *futago.SessionRun) int {
	if r.End == futago.RunNotStarted {
		return 1
	}
	return 0
}

// Merged returns the values of a job, whose runs are in the order of their nodes. It is nil if there are none.
func Merged(s *futago.JobSession, def *futago.Job, runs []futago.SessionRun) map[string]string {
	if OneDecides(s, def) && len(runs) > 0 {
		best := &runs[0]
		for i := range runs {
			if Decides(&runs[i], best) {
				best = &runs[i]
			}
		}
		return maps.Clone(best.Output)
	}
	var merged map[string]string
	for _, r := range slices.Backward(runs) { // the first node's value counts
		for key, value := range r.Output {
			if merged == nil {
				merged = map[string]string{}
			}
			delete(merged, Unusable(key))
			delete(merged, strings.TrimSuffix(key, unusableMark))
			merged[key] = value
		}
	}
	for i := range s.Unit.Variables {
		v := &s.Unit.Variables[i]
		if s.SafeDefaults && merged != nil && len(runs) > 1 && v.Job == def.ID && IsSpread(v, def) {
			spread(merged, v, runs)
		}
	}
	return merged
}
