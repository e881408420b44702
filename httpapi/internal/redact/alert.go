package redact

import (
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
)

// inputsParam is the parameter of [workfact.Subject] that lists the inputs of a piece of work.
const inputsParam = "inputs"

// AlertInputs masks the inputs of work in the messages of a job alert. The alert does not say where
// they came from, so the role must read all events and all runs to see them.
func AlertInputs(role *access.Role, a alert.Alert) alert.Alert {
	if readsAll(role, "runs", "events") {
		return a
	}
	a.Message, a.Fact = withoutInputs(a.Message, a.Fact)
	if a.Problem != nil {
		a.Problem = new(*a.Problem)
		a.Problem.Message, a.Problem.Fact = withoutInputs(a.Problem.Message, a.Problem.Fact)
	}
	if a.Peak != nil {
		a.Peak = new(*a.Peak)
		a.Peak.Message, a.Peak.Fact = withoutInputs(a.Peak.Message, a.Peak.Fact)
	}
	a.Earlier = slices.Clone(a.Earlier)
	for i := range a.Earlier {
		o := &a.Earlier[i]
		o.Message, o.Fact = withoutInputs(o.Message, o.Fact)
	}
	a.History = slices.Clone(a.History)
	for i := range a.History {
		e := &a.History[i]
		e.Text, e.Fact = withoutInputs(e.Text, e.Fact)
	}
	return a
}

// withoutInputs masks the inputs in a fact, and in a text that contains its sentence.
func withoutInputs(text string, f *futago.Fact) (string, *futago.Fact) {
	hasInputs := func(subject *futago.Fact) bool { return fact.Arg(subject, inputsParam) != "" }
	if !slices.ContainsFunc(fact.FindAll(f, workfact.Subject), hasInputs) {
		return text, f
	}
	masked := maskInputs(f)
	before, after, found := strings.Cut(text, fact.Text(f))
	if !found { // the text was cut, or an earlier release has worded it
		return fact.Text(masked), masked
	}
	return before + fact.Text(masked) + after, masked
}

// maskInputs returns a copy, because alerts are shared between requests.
func maskInputs(f *futago.Fact) *futago.Fact {
	if f == nil {
		return nil
	}
	masked := &futago.Fact{Code: f.Code, Args: maps.Clone(f.Args), Cause: maskInputs(f.Cause), Parts: maps.Clone(f.Parts)}
	if fact.Is(f, workfact.Subject) && f.Args[inputsParam] != "" {
		masked.Args[inputsParam] = futago.Masked
	}
	for name, parts := range f.Parts {
		masked.Parts[name] = make([]*futago.Fact, len(parts))
		for i, part := range parts {
			masked.Parts[name][i] = maskInputs(part)
		}
	}
	return masked
}
