package futago

import (
	"fmt"
	"slices"
	"strings"
)

// texts checks the variables that a job contains.
func (c *jobCheck) texts(j *Job) error {
	where := j.On // is known before there is a node
	if j.Transfer != nil {
		where += " " + string(j.Transfer.From)
	}
	for _, p := range ParseJobText(where) {
		switch {
		case p.Variable == "":
		case !c.known(p.Variable, false):
			return unknownVariable(p.Variable)
		case c.secret(p.Variable):
			return misplaced(p.Variable)
		}
	}
	for _, name := range jobVariables(j) {
		if !c.known(name, j.OnNodes()) {
			return unknownVariable(name)
		}
		if j.Approval != nil && c.secret(name) {
			return misplaced(name)
		}
	}
	return nil
}

// secret reports whether a variable of the unit is one.
func (c *jobCheck) secret(name string) bool {
	return slices.ContainsFunc(c.unit.Variables, func(v JobVariable) bool { return v.Name == name && v.Type == JobTypeSecret })
}

func misplaced(secret string) error {
	return Errorf(CodeInvalid, "variable %q is secret, and cannot be read here", secret).WithAction("use secrets in what runs on nodes, best in env")
}

func unknownVariable(name string) error {
	return Errorf(CodeInvalid, "variable %q is unknown here", name).
		WithAction("add it to the variables of the unit; put text with literal braces in a script, which is sent unchanged")
}

// known reports whether a variable exists for a job, which runs on a node or not.
func (c *jobCheck) known(name string, onNode bool) bool {
	kind, rest, dotted := strings.Cut(name, ".")
	switch {
	case !dotted:
		return slices.ContainsFunc(c.unit.Variables, func(v JobVariable) bool { return v.Name == name })
	case kind == "node":
		return onNode
	case kind == "end":
		return c.jobs[JobID(rest)] != nil
	default:
		return kind == "trigger" || slices.Contains(sessionVariables, name)
	}
}

// jobVariables returns the names of the variables in the texts of a job, some perhaps twice.
func jobVariables(j *Job) (names []string) {
	j.MapTexts(func(text string, _ bool) string {
		for _, p := range ParseJobText(text) {
			if p.Variable != "" {
				names = append(names, p.Variable)
			}
		}
		return text
	})
	return names
}

// Sources returns the jobs whose output or end value j contains: it cannot start before
// they are over.
func (u *JobUnit) Sources(j *Job) (ids []JobID) {
	names := jobVariables(j)
	j.When.Each(func(w *JobCondition) {
		if w.Variable != "" {
			names = append(names, w.Variable)
		}
	})
	for _, name := range names {
		var id JobID
		if of, ok := strings.CutPrefix(name, "end."); ok {
			id = JobID(of)
		} else if i := slices.IndexFunc(u.Variables, func(v JobVariable) bool { return v.Name == name }); i >= 0 {
			id = u.Variables[i].Job
		}
		if id != "" && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Each calls f for each single condition of a group, in order. A nil group has none.
func (w *JobCondition) Each(f func(*JobCondition)) {
	switch {
	case w == nil:
	case w.All != nil:
		for i := range w.All {
			w.All[i].Each(f)
		}
	case w.Any != nil:
		for i := range w.Any {
			w.Any[i].Each(f)
		}
	default:
		f(w)
	}
}

// moment is the start or the end of a job.
type moment struct {
	job *Job
	end bool
}

// circle finds jobs that wait for each other, be it by their nets or by variables.
func (c *jobCheck) circle() error {
	before := map[moment][]moment{}
	var collect func(j, net *Job)
	collect = func(j, net *Job) {
		start, end := moment{j, false}, moment{j, true}
		before[end] = []moment{start}
		if net != nil {
			before[start] = []moment{{net, false}}
		}
		j.When.Each(func(w *JobCondition) {
			if w.Job != "" && w.Unit == "" {
				before[start] = append(before[start], moment{c.jobs[w.Job], true})
			}
		})
		for _, id := range c.unit.Sources(j) {
			before[start] = append(before[start], moment{c.jobs[id], true})
		}
		for i := range j.Jobs {
			before[end] = append(before[end], moment{&j.Jobs[i], true})
			collect(&j.Jobs[i], j)
		}
	}
	collect(&c.unit.Job, nil)

	done := map[moment]bool{} // false while it is on the path
	var path []moment
	var visit func(m moment) error
	visit = func(m moment) error {
		if over, seen := done[m]; over {
			return nil
		} else if seen {
			return endless(path[slices.Index(path, m):])
		}
		done[m] = false
		path = append(path, m)
		for _, b := range before[m] {
			if err := visit(b); err != nil {
				return err
			}
		}
		path = path[:len(path)-1]
		done[m] = true
		return nil
	}
	return visit(moment{&c.unit.Job, true})
}

// endless names the jobs on a circle, each once, in the order in which they wait.
func endless(circle []moment) error {
	var names []string
	for _, m := range circle {
		if name := fmt.Sprintf("%q", m.job.ID); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) == 1 {
		return Errorf(CodeInvalid, "job %s waits for itself", names[0]).WithAction("it cannot use its own output")
	}
	return Errorf(CodeInvalid, "jobs %s wait for each other in a cycle", strings.Join(names, ", ")).
		WithAction("remove one of these conditions or variables")
}

// Finders returns the jobs in whose output the variables of j are found.
func (u *JobUnit) Finders(j *Job) (ids []JobID) {
	names := jobVariables(j)
	j.When.Each(func(w *JobCondition) { names = append(names, w.Variable) })
	for _, v := range u.Variables {
		if v.Job != "" && slices.Contains(names, v.Name) && !slices.Contains(ids, v.Job) {
			ids = append(ids, v.Job)
		}
	}
	return ids
}

// UnfilledInScript returns a variable of the unit or of Futago that a job's script names in braces,
// although its env does not pass it. It returns "" if there is none.
func (u *JobUnit) UnfilledInScript(c *JobCommand) string {
	for _, p := range ParseJobText(c.Script) {
		if p.Variable != "" && u.HasVariable(p.Variable) && !c.Passes(p.Variable) {
			return p.Variable
		}
	}
	return ""
}

// HasVariable reports whether the unit declares a variable, or Futago provides it.
func (u *JobUnit) HasVariable(name string) bool {
	kind, _, dotted := strings.Cut(name, ".")
	if !dotted {
		return slices.ContainsFunc(u.Variables, func(v JobVariable) bool { return v.Name == name })
	}
	return slices.Contains([]string{"trigger", "node", "end"}, kind) || slices.Contains(sessionVariables, name)
}

var sessionVariables = []string{"session.id", "session.day", "session.start", "session.trigger", "job.id"}

// Passes reports whether the environment has a variable, by its name or in a value.
func (c *JobCommand) Passes(variable string) bool {
	for name, value := range c.Env {
		if name == variable || slices.ContainsFunc(ParseJobText(value), func(p JobText) bool { return p.Variable == variable }) {
			return true
		}
	}
	return false
}

// NeedsFoundValue reports whether a condition of a job would be met by a pattern that has found nothing,
// although the job does not ask for an empty value.
func (u *JobUnit) NeedsFoundValue(j *Job, w *JobCondition) bool {
	isFound := func(v JobVariable) bool { return v.Name == w.Variable && v.Job != "" && v.Value == nil }
	needs := w.Not != nil && *w.Not != "" && slices.ContainsFunc(u.Variables, isFound)
	j.When.Each(func(other *JobCondition) {
		asksForEmpty := other.Variable == w.Variable && other.Is != nil && *other.Is == ""
		rulesOutEmpty := other.Variable == w.Variable && other.Not != nil && *other.Not == ""
		needs = needs && !asksForEmpty && !rulesOutEmpty
	})
	return needs
}
