// Package work keeps one record for each piece of work: one due time, file, event or start by
// hand of a job unit, with its inputs. The record says for each job and node what is owed,
// unknown, done or waived. Sessions are attempts at it.
//
// The package is pure. [Identify] names the work of a session, [Record.Add] enters a session's
// results, and [Record.Continue] makes a new session run only what is owed.
package work

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// DayInput is the input of a unit that uses its business day.
const DayInput = "session.day"

// nodesInput is the input of a narrowed session, which makes it other work than that of the whole unit. No variable has such a name.
const nodesInput = "only on"

var builtInInput = regexp.MustCompile(`\{\{\s*(trigger\.[\w.-]+|session\.day)\s*(?:\|[^{}]*)?\}\}`)

var anyVariable = regexp.MustCompile(`\{\{\s*([\w.-]+)\s*(?:\|[^{}]*)?\}\}`)

// withoutLogName returns a job without its output file. A name for a log is no input.
func withoutLogName(j *futago.Job) *futago.Job {
	if j.Run == nil || j.Run.OutputFile == "" {
		return j
	}
	plain, run := *j, *j.Run
	run.OutputFile = ""
	plain.Run = &run
	return &plain
}

// LogNames returns the variables of a unit that only its output files refer to.
func LogNames(u *futago.JobUnit) (names []string) {
	inLog, elsewhere := map[string]bool{}, map[string]bool{}
	note := func(text string, in map[string]bool) string {
		for _, m := range anyVariable.FindAllStringSubmatch(text, -1) {
			in[m[1]] = true
		}
		return text
	}
	batch.First(&u.Job, func(j *futago.Job) bool {
		if j.Run != nil {
			note(j.Run.OutputFile, inLog)
		}
		j.When.Each(func(w *futago.JobCondition) { elsewhere[w.Variable] = true })
		withoutLogName(j).MapTexts(func(text string, _ bool) string { return note(text, elsewhere) })
		return false
	})
	for _, v := range u.Variables {
		if inLog[v.Name] && !elsewhere[v.Name] {
			names = append(names, v.Name)
		}
	}
	return names
}

// Uses returns the trigger values and the business day that a unit's jobs refer to, sorted.
func Uses(u *futago.JobUnit) []string {
	used := map[string]bool{}
	batch.First(&u.Job, func(j *futago.Job) bool {
		j.When.Each(func(w *futago.JobCondition) {
			if w.Variable == DayInput || strings.HasPrefix(w.Variable, "trigger.") {
				used[w.Variable] = true
			}
		})
		withoutLogName(j).MapTexts(func(text string, _ bool) string {
			for _, m := range builtInInput.FindAllStringSubmatch(text, -1) {
				used[m[1]] = true
			}
			return text
		})
		return false
	})
	for _, v := range u.Variables {
		if v.Value != nil && builtInInput.MatchString(*v.Value) && !slices.Contains(LogNames(u), v.Name) {
			for _, m := range builtInInput.FindAllStringSubmatch(*v.Value, -1) {
				used[m[1]] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(used))
}

// Identify returns the work of a new session, whose jobs use these built-in inputs. parent is the
// work of the session that started it, or nil.
//
// The ID of a due time's work derives from that time, so the schedule's session, its missed start
// and a run with --day agree on it. That of a nested unit derives from its parent's job.
func Identify(s *futago.JobSession, uses []string, parent *futago.JobWork) *futago.JobWork {
	w := &futago.JobWork{ID: s.ID, Uses: uses, MakeUp: batch.ForDay(s.Trigger)}
	run := strings.Split(s.Trigger.Run, "~")
	switch {
	case parent != nil && len(run) > 1:
		w.ID, w.Parent, w.MakeUp = ChildID(parent.ID, futago.JobID(run[1])), parent.ID, parent.MakeUp
		w.Arrived = parent.Arrived
		if parent.Helps != "" {
			w.Helps = ChildID(parent.Helps, futago.JobID(run[1]))
		}
	case s.Trigger.Run == "" && !s.Trigger.Due.IsZero():
		w.ID = derive(s.Unit.ID, s.Trigger.Values["name"], s.Trigger.Due.Unix(), chosen(inputs(s, uses)))
	}
	return w
}

// ChildID returns the ID of the work that a job of other work starts.
func ChildID(parent string, job futago.JobID) string { return derive(job, parent, 0, nil) }

func derive(id futago.JobID, origin string, due int64, values map[string]string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %d %q", id, origin, due, values))
	return "w" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:]))[:11]
}

// Inputs returns what a session works on: the variables that differ from their defaults, and the
// trigger values and business day that its unit uses. Secrets are credentials, not inputs.
func Inputs(s *futago.JobSession) map[string]string {
	values := inputs(s, s.Work.Uses)
	for _, name := range s.Work.LogNames {
		delete(values, name)
	}
	return values
}

// DistinctInputs returns the inputs that let two sessions of a unit run side by side. Their day and due time are not among them.
func DistinctInputs(s *futago.JobSession) map[string]string {
	values := inputs(s, nil)
	if s.Work != nil {
		values = Inputs(s)
	}
	delete(values, nodesInput) // their nodes may overlap
	return chosen(values)
}

func inputs(s *futago.JobSession, uses []string) map[string]string {
	values := map[string]string{}
	for _, v := range s.Unit.Variables {
		value, given := s.Given[v.Name]
		isDefault := v.Value != nil && *v.Value == value
		if given && !isDefault && v.Type != futago.JobTypeSecret {
			values[v.Name] = value
		}
	}
	if len(s.Trigger.Nodes) > 0 {
		values[nodesInput] = strings.Trim(fmt.Sprint(s.Trigger.Nodes), "[]")
	}
	for _, name := range uses {
		if name == DayInput {
			values[name] = s.Day
		} else {
			values[name] = s.Trigger.Values[strings.TrimPrefix(name, "trigger.")]
		}
	}
	return values
}

// chosen returns the inputs that do not follow from a due time.
func chosen(values map[string]string) map[string]string {
	values = maps.Clone(values)
	for _, name := range []string{DayInput, "trigger.name", "trigger.due", "trigger.date", "trigger.time"} {
		delete(values, name)
	}
	return values
}

// whole returns the job that stands for a session.
func whole(s *futago.JobSession) futago.JobID { return cmp.Or(s.Job, s.Unit.ID) }
