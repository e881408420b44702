package jobtext

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/run/runshell"
	"github.com/futago/futago/internal/text/lazy"
)

// Mistakes returns the texts and conditions of a unit that cannot do what they seem to. lacksShell reports whether no node of a place has a Unix shell.
func Mistakes(u *futago.JobUnit, lacksShell func(on string) bool) (list []*futago.Fact) {
	for _, v := range u.Variables {
		if v.Value == nil || v.Type == futago.JobTypeSecret {
			continue
		}
		for _, name := range variablesIn(u, *v.Value) {
			if !strings.HasPrefix(name, "session.") && !strings.HasPrefix(name, "trigger.") {
				list = append(list, jobfact.VariableInDefault.New(v.Name, name))
			}
		}
	}
	batch.First(&u.Job, func(j *futago.Job) bool {
		if other := contradicted(j.When); other != "" {
			list = append(list, jobfact.ConditionsContradict.New(j.ID, other))
		}
		if j.Run == nil {
			return false
		}
		for _, name := range variablesIn(u, j.Run.Script) {
			if !j.Run.Passes(name) {
				own := strings.ToUpper(strings.NewReplacer(".", "_", "-", "_", "@", "_").Replace(name))
				list = append(list, jobfact.VariableInScript.New(j.ID, name, fmt.Sprintf(`env: {%s: "{{%s}}"}`, own, name)))
			}
		}
		if lacksShell(j.On) {
			return false
		}
		list = append(list, unexpandedPaths(j)...)
		if j.Run.IsStrict() && runshell.GetsPipefail(j.Run) {
			list = append(list, BrokenPipes(j.ID, cmp.Or(j.Run.Script, j.Run.Command))...)
		}
		return false
	})
	return list
}

// LacksShell returns the test for [Mistakes].
func LacksShell(nodes *node.Index) func(on string) bool {
	return func(on string) bool {
		members := nodes.Members(futago.FacilityID(on))
		return len(members) > 0 && !slices.ContainsFunc(members, func(n *futago.Node) bool { return runshell.HasShell(n.Platform) })
	}
}

// variablesIn returns the variables in a text that the unit declares or Futago provides.
func variablesIn(u *futago.JobUnit, text string) (names []string) {
	for _, p := range futago.ParseJobText(text) {
		names = append(names, p.Variable)
	}
	for _, m := range filtered().FindAllStringSubmatch(text, -1) {
		if dateFilter.MatchString(m[2]) {
			names = append(names, m[1])
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !u.HasVariable(name) })
}

var (
	unexpanded  = lazy.MustCompile(`\$[{A-Za-z_]|(^|:)~`)
	windowsPath = lazy.MustCompile(`^([A-Za-z]:[\\/]|\\\\)`)
)

// unexpandedPaths finds the paths that only a shell would complete.
func unexpandedPaths(j *futago.Job) (list []*futago.Fact) {
	dir := j.Run.Directory
	if dir != "" && !strings.HasPrefix(dir, "/") && !strings.HasPrefix(dir, "{{") && !windowsPath.MatchString(dir) {
		list = append(list, jobfact.RelativeDirectory.New(j.ID, dir))
	}
	for _, name := range slices.Sorted(maps.Keys(j.Run.Env)) {
		if strings.HasSuffix(name, "PATH") && unexpanded.MatchString(j.Run.Env[name]) {
			list = append(list, jobfact.UnexpandedPath.New(j.ID, name))
		}
	}
	return list
}

// contradicted returns a job of which a condition requires statuses that exclude each other, or "".
func contradicted(when *futago.JobCondition) futago.JobID {
	if when == nil {
		return ""
	}
	possible := map[futago.JobID][]futago.JobStatus{}
	for _, w := range required(*when) {
		statuses := w.Ended
		if statuses == nil && w.Values == "" {
			statuses = []futago.JobStatus{futago.JobNormal}
		}
		if w.Job == "" || w.Unit != "" || len(statuses) == 0 || slices.Contains(statuses, futago.JobAny) {
			continue
		}
		if earlier, isNamed := possible[w.Job]; isNamed {
			statuses = slices.DeleteFunc(slices.Clone(statuses), func(s futago.JobStatus) bool { return !slices.Contains(earlier, s) })
		}
		if len(statuses) == 0 {
			return w.Job
		}
		possible[w.Job] = statuses
	}
	return ""
}

// required returns the parts of a condition that must all be met.
func required(w futago.JobCondition) (list []futago.JobCondition) {
	if w.All == nil {
		return []futago.JobCondition{w}
	}
	for _, part := range w.All {
		list = append(list, required(part)...)
	}
	return list
}
