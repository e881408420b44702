package found

import (
	"cmp"
	"fmt"
	"iter"
	"maps"

	"github.com/futago/futago/internal/futago"
)

// differs is the reason why a variable has no value for all nodes.
const differs = "its nodes have found different values"

// IsSpread reports whether a job finds a variable on each of its nodes, whose runs store it under its plain name.
func IsSpread(v *futago.JobVariable, finder *futago.Job) bool {
	return !v.PerNode && finder != nil && finder.OnNodes() && (finder.Nodes == "" || finder.Nodes == futago.JobOnAll)
}

// Lookup returns the value that some entries have for a node, or else for all.
func Lookup(output map[string]string, v *futago.JobVariable, node futago.FacilityID) (value string, ok bool, _ error) {
	for _, key := range [...]string{v.Name + nodeMark + string(node), v.Name} {
		if value, ok := output[key]; ok {
			return value, true, nil
		}
		if fault, unusable := output[Unusable(key)]; unusable {
			return "", false, fmt.Errorf("variable %s cannot be used: %s", v.Name, fault)
		}
	}
	return "", false, nil
}

// OfRun returns the value of one of a job's runs. One of the kept runs has the entries of them all.
func OfRun(v *futago.JobVariable, runs iter.Seq[*futago.SessionRun], r *futago.SessionRun, node futago.FacilityID) (value string, ok bool, _ error) {
	if r.From == "" {
		return Lookup(r.Output, v, "")
	}
	for kept := range runs {
		if kept.From != "" && kept.Output != nil {
			return Lookup(kept.Output, v, cmp.Or(r.Node, node))
		}
	}
	return "", false, nil
}

// Shared returns the value on which all runs of a job agree. node is the one that asks, or "".
// Secrets cannot be compared, so the first counts.
func Shared(v *futago.JobVariable, runs iter.Seq[*futago.SessionRun], node futago.FacilityID) (shared string, has bool, _ error) {
	first := true
	for r := range runs {
		value, ok, err := OfRun(v, runs, r, node)
		switch {
		case err != nil, ok && v.Type == futago.JobTypeSecret:
			return value, ok, err
		case !ok && !hasSearched(r), v.Type == futago.JobTypeSecret:
			continue
		case !ok && v.Value != nil:
			value, ok = *v.Value, true
		}
		if !first && (value != shared || ok != has) {
			return "", false, fmt.Errorf("variable %s cannot be used: %s", v.Name, differs)
		}
		shared, has, first = value, ok, false
	}
	return shared, has, nil
}

// hasSearched reports whether a run has succeeded, so that it would have found a value.
func hasSearched(r *futago.SessionRun) bool {
	return r.End == futago.RunExited && r.Accepted == "" && (r.Status == futago.JobNormal || r.Status == futago.JobWarning)
}

// spread gives merged an entry for each node, if the nodes do not agree on a variable.
func spread(merged map[string]string, v *futago.JobVariable, list []futago.SessionRun) {
	runs := func(yield func(*futago.SessionRun) bool) {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
	value, ok, err := Shared(v, runs, "")
	maps.DeleteFunc(merged, func(key, _ string) bool { return Variable(key) == v.Name })
	if ok {
		merged[v.Name] = value
	}
	if err != nil {
		merged[Unusable(v.Name)] = differs
	} else if v.Type != futago.JobTypeSecret {
		return
	}
	size := 0
	for r := range runs {
		own, ok, _ := OfRun(v, runs, r, "") // a node without an entry gets the reason above
		if !ok && v.Value != nil && hasSearched(r) {
			own, ok = *v.Value, true
		}
		size += len(own)
		if ok && size <= MaxOfJob {
			merged[v.Name+nodeMark+string(r.Node)] = own
		}
	}
}
