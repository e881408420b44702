package resource

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Classes that a [Ref] can name from a package that does not import their kind.
const (
	ClassCalendar = "calendar"
	ClassJobUnit  = "job unit"
	// ClassFacility is a node or scope.
	ClassFacility = "node or scope"
	// ClassJob is UNIT/JOB.
	ClassJob = "job"
	// ClassAlert is a monitor or rule, as the name of its alerts.
	ClassAlert = "alert"
)

// Target is what a reference names: an object, or one of a kind's aliases.
type Target struct {
	Class string `json:"class"`
	Name  string `json:"name"`
}

// Anything, as an assumed target, turns each missing target of a dry run into a warning. It is for
// a client that plans several changes, of which earlier ones create what later ones name.
var Anything = Target{"*", "*"}

func (t Target) String() string { return fmt.Sprintf("%s %q", t.Class, t.Name) }

// Ref is a reference from a field. Its target cannot be removed without force while the
// reference exists. A Ref without a Name is ignored.
type Ref struct {
	Field, Class, Name string
	// Optional lets the target be created later: until then, setting the object gives a
	// warning instead of an error. Quiet omits the warning, for a kind that has its own.
	Optional, Quiet bool
	// Code is that of the error for a missing target, if it is not CodeInvalid.
	Code futago.Code
	// Create is the command that creates the target, for that error.
	Create string
	// Pattern says that Name has wildcards. It never prevents a change, and only warns if nothing matches.
	Pattern bool
	// Owner says that the object serves only its target, and is removed with that node.
	Owner bool
	// Detach changes the object for the loss of its target. Without it, the object is Broken.
	Detach func() Effect
}

// Target returns what the reference names.
func (r Ref) Target() Target { return Target{r.Class, r.Name} }

// Matches reports whether the reference names a target.
func (r Ref) Matches(t Target) bool {
	if !r.Pattern || r.Class != t.Class {
		return r.Target() == t
	}
	matches, _ := path.Match(r.Name, t.Name) // a malformed pattern matches nothing
	return matches
}

// Effect is what the loss of a target does to an object that refers to it. The highest
// effect of its references applies.
type Effect int

// The effects.
const (
	// Dropped means that the object works on without the name.
	Dropped Effect = iota
	Disabled
	// Broken means that the object keeps the name, which the status then reports.
	Broken
	Removed
)

// Disable is the Detach of an object with a field "disabled".
func Disable(disabled *bool) func() Effect {
	return func() Effect {
		*disabled = true
		return Disabled
	}
}

// Remove is the Detach of an object that would do harm without its target.
func Remove() Effect { return Removed }

// Scheduled returns the references of an object that works on a node or scope while a calendar operates.
func Scheduled(on futago.FacilityID, calendar string, disabled *bool) []Ref {
	return []Ref{
		{Field: "on", Class: ClassFacility, Name: string(on), Owner: true, Detach: Disable(disabled)},
		{Field: "calendar", Class: ClassCalendar, Name: calendar, Detach: Disable(disabled)},
	}
}

// Each returns a copy of r for each name of a list, which detaches by leaving the list. The
// last name stays, because an empty list often means "all", and r.Detach decides for it.
func Each[S ~string](r Ref, list *[]S) (refs []Ref) {
	last := r.Detach
	for _, name := range *list {
		r.Name, r.Detach = string(name), func() Effect {
			switch rest := slices.DeleteFunc(slices.Clone(*list), func(n S) bool { return n == name }); {
			case len(rest) > 0:
				*list = rest
				return Dropped
			case last != nil:
				return last()
			}
			return Broken
		}
		refs = append(refs, r)
	}
	return refs
}

// Members is [Each] for a list that may become empty.
func Members[S ~string](r Ref, list *[]S) []Ref {
	r.Detach = func() Effect {
		*list = nil
		return Dropped
	}
	return Each(r, list)
}

// Patterns returns the optional references of a list of names with wildcards.
func Patterns(field, class string, list []string) (refs []Ref) {
	for _, p := range list {
		if p != "*" {
			refs = append(refs, Ref{Field: field, Class: class, Name: p, Optional: true, Pattern: strings.ContainsAny(p, `*?[\`)})
		}
	}
	return refs
}

// JobRefs returns the references to a unit and, if job is another, to that job in it.
func JobRefs[S ~string](unit Ref, job S) []Ref {
	if job == "" || string(job) == unit.Name {
		return []Ref{unit}
	}
	return []Ref{unit, {Field: unit.Field, Class: ClassJob, Name: unit.Name + "/" + string(job), Optional: true}}
}

// ReferencesPath is the REST path that lists links.
const ReferencesPath = "/api/v1/references"

// Link is a stored reference.
type Link struct {
	Kind    string `json:"kind" doc:"The kind of the object that has the reference."`
	Object  string `json:"object" doc:"Its name."`
	Field   string `json:"field"`
	To      Target `json:"to"`
	Problem string `json:"problem,omitempty" doc:"Why a target that exists is unsuitable."`
	Pattern bool   `json:"pattern,omitempty" doc:"The name has wildcards."`
}

func (l Link) user() string { return fmt.Sprintf("%s %q", l.Kind, l.Object) }

// Missing describes a link whose target does not exist or is unsuitable.
func (l Link) Missing() string {
	if l.Problem != "" {
		return l.user() + ": " + l.Problem
	} else if l.Pattern {
		return fmt.Sprintf("%s: %s: no %s matches %q", l.user(), l.Field, l.To.Class, l.To.Name)
	}
	if l.To.Class == ClassAlert {
		return fmt.Sprintf("%s: %s: %s does not exist, unless Prometheus sends it", l.user(), l.Field, l.To)
	}
	return fmt.Sprintf("%s: %s: %s does not exist", l.user(), l.Field, l.To)
}

// Unmatched describes a wildcard whose last match is being removed.
func (l Link) Unmatched() string {
	return fmt.Sprintf("this leaves %s without any %s that matches %q (%s)", l.user(), l.To.Class, l.To.Name, l.Field)
}
