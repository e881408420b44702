package console

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/timeline"
)

// Limits of one request's entry.
const (
	maxClauses   = 3
	namedObjects = 3
	maxPartDiffs = 100
)

// clause is what a request has done to some objects of one kind.
type clause struct {
	verb   timeline.Verb
	plural string
	// checks says that it is about the checks of these nodes, and not about the nodes themselves.
	checks bool
	names  []string
	// fields are those that differ in every one of them.
	fields string
}

// clausesOf groups the changes of a request. What it does to nodes leaves out the scopes and
// monitors that follow from that.
func clausesOf(parts []timeline.Entry) (list []clause) {
	for i := range parts {
		edit := parts[i].Edit
		plural, name, _ := strings.Cut(parts[i].Subject, "/")
		next := clause{verb: edit.Verb, plural: plural, names: []string{name}, fields: strings.Join(edit.Fields, ", ")}
		if edit.Nodes != nil {
			next = clause{verb: edit.Verb, plural: kinds.Nodes.Plural, checks: true}
			for _, node := range edit.Nodes {
				next.names = append(next.names, string(node))
			}
		}
		at := slices.IndexFunc(list, func(c clause) bool { return c.verb == next.verb && c.plural == next.plural && c.checks == next.checks })
		if at < 0 {
			list = append(list, next)
			continue
		}
		list[at].names = append(list[at].names, next.names...)
		if list[at].fields != next.fields {
			list[at].fields = ""
		}
	}
	for _, leads := range []func(clause) bool{
		func(c clause) bool { return c.plural == kinds.Nodes.Plural && !c.checks },
		func(c clause) bool { return c.checks },
	} {
		if slices.ContainsFunc(list, leads) {
			return slices.DeleteFunc(list, func(c clause) bool { return !leads(c) })
		}
	}
	return list
}

// objects names the objects of a clause, or counts them.
func (f formatter) objects(c clause) string {
	names := slices.Compact(slices.SortedFunc(slices.Values(c.names), compareNames))
	singular, plural, title := c.plural, strings.ReplaceAll(c.plural, "-", " "), c.plural
	if k := kindOf(c.plural); k != nil {
		singular = strings.ReplaceAll(k.Describe().Name, "-", " ")
	}
	if i := slices.IndexFunc(settings, func(s setting) bool { return s.Plural == c.plural }); i >= 0 {
		title = f(settings[i].Title)
	} else if c.plural == kinds.JobUnits.Plural {
		title = f("Job units")
	}
	listed := strings.Join(names, ", ")
	switch {
	case len(names) > namedObjects:
		return f("%[1]d %[2]s", len(names), plural, title)
	case c.checks:
		return listed
	case len(names) > 1:
		return f("%[2]s %[1]s", listed, plural, title)
	}
	return strings.TrimSpace(f("%[2]s %[1]s", listed, singular, title))
}

func (f formatter) clause(c clause) string {
	what := f.objects(c)
	if c.checks {
		what = f("the checks of %s", what)
	}
	switch c.verb {
	case timeline.Added:
		return f("added %s", what)
	case timeline.Removed:
		return f("removed %s", what)
	case timeline.Paused:
		return f("paused %s", what)
	case timeline.Resumed:
		return f("resumed %s", what)
	case timeline.Unmanaged:
		return f("set %s to unmanaged", what)
	case timeline.Managed:
		return f("set %s to managed", what)
	case timeline.Changed:
	}
	if c.fields == "" {
		return f("changed %s", what)
	}
	return f("changed %s (%s)", what, c.fields)
}

// act says what a request has done, as the rest of a sentence that begins with who sent it.
func (f formatter) act(parts []timeline.Entry) string {
	clauses := clausesOf(parts)
	var words []string
	for _, c := range clauses[:min(len(clauses), maxClauses)] {
		words = append(words, f.clause(c))
	}
	if len(clauses) > maxClauses {
		words = append(words, "…")
	}
	return strings.Join(words, "; ")
}

// Changes returns the objects of a request. Only the first get their diffs, which the audit trail has too.
func (e *timelineRow) Changes() []*timelineRow {
	rows := make([]*timelineRow, len(e.Parts))
	for i := range e.Parts {
		rows[i] = &timelineRow{Entry: e.Parts[i]}
		if i < maxPartDiffs {
			rows[i].Diff = timeline.Diff(*e.Parts[i].Change)
		}
	}
	return rows
}

// partsText is what a filter searches of a request.
func (e *timelineRow) partsText() string {
	lines := []string{e.Act}
	for i := range e.Parts {
		lines = append(append(lines, e.Parts[i].Subject), timeline.Diff(*e.Parts[i].Change)...)
	}
	return strings.Join(lines, "\n")
}

// withoutHeader drops the line numbers that begin a diff, unless the name of an item follows them.
func withoutHeader(diff []string) []string {
	if len(diff) > 0 && strings.HasPrefix(diff[0], "@@") && strings.HasSuffix(diff[0], "@@") {
		return diff[1:]
	}
	return diff
}
