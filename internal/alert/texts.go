package alert

import (
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// EditTexts replaces each text that the alert's source has reported, now or earlier, and reports
// whether one has changed. What people have written stays as it is.
func (a *Alert) EditTexts(edit func(string) string) (changed bool) {
	noting := func(text string) string {
		edited := edit(text)
		changed = changed || edited != text
		return edited
	}
	a.Detail = noting(a.Detail)
	for i := range a.Earlier {
		a.Earlier[i].Detail = noting(a.Earlier[i].Detail)
	}
	a.eachStatement(func(text *string, f **futago.Fact) {
		*text = noting(*text)
		*f = fact.EditArgs(*f, noting)
	})
	return changed
}

// Args returns the different values of an argument in all that the alert's source has reported.
func (a *Alert) Args(name string) (values []string) {
	a.eachStatement(func(_ *string, f **futago.Fact) {
		fact.Edit(*f, func(part *futago.Fact) {
			if value := part.Args[name]; value != "" {
				values = append(values, value)
			}
		})
	})
	slices.Sort(values)
	return slices.Compact(values)
}

// Sessions returns the job sessions that the alert has been about. Some may repeat, or be empty.
func (a *Alert) Sessions() []string {
	ids := append(a.Args("session"), a.Session, sessionInText(a.Subject, a.Message))
	for _, p := range a.problems() {
		ids = append(ids, p.Session, sessionInText(a.Subject, p.Message))
	}
	return ids
}

// eachStatement visits the alert's message, its earlier ones, and the lines of its history that no person has caused.
func (a *Alert) eachStatement(visit func(text *string, f **futago.Fact)) {
	visit(&a.Message, &a.Fact)
	for _, p := range a.problems() {
		visit(&p.Message, &p.Fact)
	}
	for i := range a.History {
		if line := &a.History[i]; line.Request == "" {
			visit(&line.Text, &line.Fact)
		}
	}
}
