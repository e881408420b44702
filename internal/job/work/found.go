package work

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/found"
	"github.com/futago/futago/internal/text/shorten"
)

// A variable that a job finds in its output is an input of the jobs that use it. It is not known
// when the work begins, so it is compared job by job.

// UsesVariable reports whether the texts of a job itself refer to a variable that matches.
func UsesVariable(def *futago.Job, matches func(name string) bool) (uses bool) {
	def.MapTexts(func(text string, _ bool) string {
		uses = uses || refersTo(text, matches)
		return text
	})
	return uses
}

func refersTo(text string, matches func(name string) bool) bool {
	return slices.ContainsFunc(futago.ParseJobText(text), func(p futago.JobText) bool { return p.Variable != "" && matches(p.Variable) })
}

// foundFor returns the variables that a job uses, of those that other jobs find.
func foundFor(u *futago.JobUnit, def *futago.Job) (used []futago.JobVariable) {
	var names []string
	def.When.Each(func(w *futago.JobCondition) { names = append(names, w.Variable) })
	UsesVariable(def, func(name string) bool {
		names = append(names, name)
		return false
	})
	for _, v := range u.Variables {
		if v.Job != "" && v.Type != futago.JobTypeSecret && slices.Contains(names, v.Name) {
			used = append(used, v)
		}
	}
	return used
}

// foundOtherwise reports whether a job ran with another found value than the record has.
func (c *credit) foundOtherwise(def *futago.Job) bool {
	return slices.ContainsFunc(foundFor(&c.Start.Unit, def), func(v futago.JobVariable) bool {
		source := c.recorded[v.Job]
		if source == nil || source.State != Done {
			return false
		}
		var inSession map[string]string
		if j := c.byID[v.Job]; j != nil {
			inSession = found.Merged(&c.Start, j.def, j.runs)
		}
		return !maps.Equal(found.Of(source.Output, v.Name), found.Of(inSession, v.Name))
	})
}

// noteFound lists the found values that the jobs which are left depend on.
func (r *Record) noteFound(a *attempt) {
	r.Found = nil
	for _, left := range r.Left() {
		j := a.byID[left.Job]
		if j == nil {
			continue
		}
		for _, v := range foundFor(&a.Start.Unit, j.def) {
			source := r.Job(v.Job)
			_, noted := r.Found[v.Name]
			if noted || source == nil || source.State != Done || source.Output[v.Name] == "" {
				continue
			}
			if r.Found == nil {
				r.Found = map[string]string{}
			}
			value := source.Output[v.Name]
			if a.Mask != nil {
				value = a.Mask(value)
			}
			r.Found[v.Name] = shownValue(v.Name, value)
		}
	}
}

// shownValue returns a found value as messages and lists have it.
func shownValue(name, value string) string {
	switch {
	case futago.IsCredentialName(name), futago.Secret(value).Sealed():
		return futago.Masked
	case len(value) > found.ShortValue:
		return shorten.To(value, found.ShortValue) + "…"
	}
	return value
}
