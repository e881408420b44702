package engine

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/found"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/compiled"
)

// The reasons why a value cannot be used.
const (
	tooLong     = "it is longer than 64 KiB, or its run's values exceed 256 KiB"
	mayBeCut    = "an agent before 0.8.0 may have cut it"
	overJobSize = "it exceeds the limit of 1 MiB for the values of one job"
)

// keepsValuesWhole reports whether a value that a job finds is either whole or not used.
func (s *session) keepsValuesWhole() bool { return s.ClusterVersion >= clusterversion.V8 }

// sealsHolders reports whether the leader seals a found value that contains a secret.
func (s *session) sealsHolders() bool { return s.ClusterVersion >= clusterversion.V9 }

// addSearch asks the agent for the values of a job's variables.
func (s *session) addSearch(job futago.JobID, o *futago.RunOrder) {
	patterns := s.patterns(job)
	runoutput.SetPatterns(o, patterns)
	if len(patterns) == 0 || !s.keepsValuesWhole() {
		return
	}
	runoutput.AskWhole(o)
	for _, v := range s.Unit.Variables {
		if v.Job == job && v.Type == futago.JobTypeSecret {
			o.SecretValues = append(o.SecretValues, v.Name)
		}
	}
}

// patterns returns what the agent searches a job's output for, by variable name.
func (s *session) patterns(job futago.JobID) map[string]string {
	patterns := map[string]string{}
	for _, v := range s.Unit.Variables {
		if v.Job == job && s.ClusterVersion >= 2 {
			patterns[v.Name] = v.Pattern
		}
	}
	return patterns
}

// maxCapture limits the steps of [search] for one result, because it runs while an entry is applied.
const maxCapture = 30_000_000

// tooSlowToCapture reports whether a result leaves more than maxCapture steps to the manager.
func (s *session) tooSlowToCapture(job futago.JobID, res *futago.RunResult) bool {
	if res.Captured != nil || s.ClusterVersion < 3 {
		return false
	}
	var steps int64
	for _, pattern := range s.patterns(job) {
		cost, _ := compiled.Estimate(pattern) // it was validated
		steps += cost.Worst
	}
	return steps*int64(len(res.Stdout.Tail)) > maxCapture
}

// capture returns the values in the output of a job's n-th run, by their keys in package found.
func (s *session) capture(i, n int, res *futago.RunResult) map[string]string {
	j := &s.jobs[i]
	output := map[string]string{}
	for k := range s.Unit.Variables {
		v := &s.Unit.Variables[k]
		if v.Job != j.def.ID {
			continue
		}
		key := found.Key(v, j.runs[n].Node)
		value, fault, ok := s.valueIn(v, res)
		charge := found.Charge(key, value)
		if s.keepsValuesWhole() && charge > 0 && j.valuesSize(output)+charge > found.MaxOfJob {
			fault = overJobSize
		}
		if fault != "" {
			output[found.Unusable(key)] = fault
		} else if ok {
			output[key] = value
		}
	}
	if len(output) == 0 {
		return nil
	}
	return output
}

// valueIn returns the value that a result has for a variable, or why it cannot be used.
func (s *session) valueIn(v *futago.JobVariable, res *futago.RunResult) (value, fault string, ok bool) {
	value, ok = res.Captured[v.Name]
	cut := ok && !res.WholeValues && len(bytetext.Decode(value)) >= found.ShortValue
	if res.Captured == nil || s.ClusterVersion < 2 {
		var atStart bool
		value, atStart, ok = search(v.Pattern, res.Stdout.Tail)
		cut = atStart && res.Stdout.Size > uint64(len(res.Stdout.Tail))
	}
	if s.ClusterVersion >= 3 {
		value = strings.TrimSuffix(value, "\r") // a pattern's . matches the CR of a CRLF
	}
	switch {
	case !s.keepsValuesWhole():
		return Foreign(value), "", ok
	case slices.Contains(res.TooLong, v.Name):
		return "", tooLong, false
	case v.Type == futago.JobTypeSecret: // the leader has sealed what the agent found
		return value, "", ok && res.Captured != nil && futago.Secret(value).Sealed()
	case s.sealsHolders() && res.Captured != nil && futago.Secret(value).Sealed():
		return value, "", ok
	case cut:
		return "", mayBeCut, false
	case len(bytetext.Decode(value)) > found.MaxValue:
		return "", tooLong, false
	}
	return inert(value), "", ok
}

// search matches the kept output, for results whose agent did not search. atStart says that the value begins with it.
func search(pattern string, tail []byte) (value string, atStart, ok bool) {
	re, err := regexp.Compile(pattern)
	if err != nil {
		return "", false, false
	}
	m := re.FindSubmatchIndex(tail)
	if m == nil {
		return "", false, false
	}
	group := m[min(2, len(m)-2):]
	return string(tail[max(0, group[0]):max(0, group[1])]), group[0] == 0, true
}

// valuesSize returns how much the job's values and some more count toward their limit.
func (j *job) valuesSize(more map[string]string) (size int) {
	add := func(output map[string]string) {
		for key, value := range output {
			size += found.Charge(key, value)
		}
	}
	add(more)
	for n := range j.runs {
		add(j.runs[n].Output)
	}
	return size
}

// foundValue returns what a variable's job has found for a node, which is "" for a job without one.
// It fails if there is a value that cannot be used.
func (s *session) foundValue(v *futago.JobVariable, node futago.FacilityID) (value string, ok bool, _ error) {
	if v.Job != "" && s.isSpread(v) {
		return s.ownValue(v, node)
	}
	key := found.Key(v, node)
	for _, output := range s.outputsFor(v, node) {
		if fault, unusable := output[found.Unusable(key)]; unusable {
			return "", false, fmt.Errorf("variable %s cannot be used: %s", v.Name, fault)
		}
		for _, name := range [...]string{key, v.Name} { // an operator's value is for all nodes
			if value, ok := output[name]; ok {
				return value, true, nil
			}
		}
	}
	return "", false, nil
}

// outputsFor returns where a variable's value for a node may be, in order of precedence.
func (s *session) outputsFor(v *futago.JobVariable, node futago.FacilityID) []map[string]string {
	outputs := []map[string]string{s.Given}
	k, known := s.index[v.Job]
	if !known || len(s.jobs[k].runs) == 0 {
		return outputs
	}
	runs := s.jobs[k].runs
	if found.OneDecides(&s.JobSession, s.jobs[k].def) {
		return append(outputs, decidingRun(runs).Output)
	}
	if n := s.runOn(k, node); v.PerNode && n >= 0 && runs[n].From == "" {
		return append(outputs, runs[n].Output)
	}
	for n := range runs { // one kept run has the values of all nodes
		if runs[n].Output != nil {
			outputs = append(outputs, runs[n].Output)
		}
	}
	return outputs
}

func decidingRun(runs []run) *futago.SessionRun {
	best := &runs[0].SessionRun
	for n := range runs {
		if found.Decides(&runs[n].SessionRun, best) {
			best = &runs[n].SessionRun
		}
	}
	return best
}

// unusable returns why a variable that a condition compares has no usable value, or nil.
func (s *session) unusable(name string) error {
	v := s.declared(name)
	if v == nil || v.Job == "" {
		return nil
	}
	_, _, err := s.foundValue(v, "")
	return err
}

// undecidable returns why a job's conditions cannot be judged, or nil.
func (s *session) undecidable(i int) (err error) {
	if i == 0 || !s.keepsValuesWhole() {
		return nil
	}
	s.jobs[i].def.When.Each(func(w *futago.JobCondition) {
		if err == nil && w.Variable != "" {
			err = s.unusable(w.Variable)
		}
		if err == nil && s.SafeDefaults && s.Unit.NeedsFoundValue(s.jobs[i].def, w) {
			_, err = s.variable(w.Variable, nil)
		}
	})
	return err
}

// differences says which variables have other values on some nodes of a job than the one that counts, or returns "".
func (s *session) differences(i int) string {
	j := &s.jobs[i]
	if !s.keepsValuesWhole() || oneByOne(j.def) || s.SafeDefaults {
		return ""
	}
	var notes []string
	for _, v := range s.Unit.Variables {
		if v.Job != j.def.ID || v.PerNode || v.Type == futago.JobTypeSecret {
			continue
		}
		firstNode := map[string]futago.FacilityID{} // by value
		for _, r := range slices.Backward(j.runs) {
			if value, ok := r.Output[v.Name]; ok {
				firstNode[value] = r.Node
			}
		}
		if nodes := slices.Sorted(maps.Values(firstNode)); len(nodes) > 1 {
			notes = append(notes, fmt.Sprintf("variable %s differs between %s and %s, and the value of %[2]s is used", v.Name, nodes[0], nodes[1]))
		}
	}
	return strings.Join(notes, "; ")
}
