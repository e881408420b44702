package console

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// definition is a job of a unit in words.
type definition struct {
	ID    futago.JobID
	Name  string
	Net   bool
	Depth int
	What  string
	On    string // a node or scope, perhaps with variables
	When  string
	Notes []string
}

// define puts a job and all in it into words.
func (f formatter) define(j *futago.Job, depth int) []definition {
	d := definition{
		ID: j.ID, Name: j.Name, Net: j.Jobs != nil, Depth: min(depth, maxDepth),
		What: f.whatOf(j), On: j.On, Notes: f.notesOf(j),
	}
	if j.When != nil {
		d.When = f.inWords(j.When, false)
	}
	list := []definition{d}
	for i := range j.Jobs {
		list = append(list, f.define(&j.Jobs[i], depth+1)...)
	}
	return list
}

func (f formatter) whatOf(j *futago.Job) string {
	switch {
	case j.Run != nil && j.Run.Script != "" && !strings.Contains(strings.TrimSpace(j.Run.Script), "\n"):
		return strings.TrimSpace(f("%s script of 1 line", j.Run.Command))
	case j.Run != nil && j.Run.Script != "":
		return strings.TrimSpace(f("%s script of %d lines", j.Run.Command, strings.Count(strings.TrimSpace(j.Run.Script), "\n")+1))
	case j.Run != nil:
		return j.Run.Command
	case j.File != nil:
		return f("waits for %s: %s", j.File.Path, cmp.Or(j.File.Event, "exists"))
	case j.Transfer != nil:
		return f("copies %s of %s to %s", j.Transfer.Path, j.Transfer.From, j.Transfer.Directory)
	case j.HTTP != nil:
		return cmp.Or(j.HTTP.Method, http.MethodGet) + " " + j.HTTP.URL
	case j.Monitor != nil:
		return f("checks monitor %s", j.Monitor.Name)
	case j.Balancer.Drain != "":
		return f("drains %s", j.Balancer.Drain)
	case j.Balancer.Enable != "":
		return f("enables %s", j.Balancer.Enable)
	case j.Approval != nil:
		return f("asks: %s", j.Approval.Question)
	case j.Start != nil:
		return strings.TrimSpace(f("session of %s %s", j.Start.Unit, j.Start.Job))
	}
	return ""
}

// notesOf has what else is worth knowing.
func (f formatter) notesOf(j *futago.Job) (notes []string) {
	note := func(is bool, format string, args ...any) {
		if is {
			notes = append(notes, f(format, args...))
		}
	}
	note(j.Nodes == futago.JobOnFailover, "on one node after another until it succeeds")
	note(j.Nodes == futago.JobOnAny, "on one of the nodes")
	note(j.Timeout != 0, "times out after %s", length(j.Timeout))
	note(j.AtOnce > 0, "on %d nodes at once", j.AtOnce)
	if run := j.Run; run != nil {
		note(run.User != "", "as user %s", run.User)
		note(run.Directory != "", "in directory %s", run.Directory)
		note(run.Shell != "", "with the shell %s", run.Shell)
	}
	note(j.Hold, "waits to be released")
	note(j.Skip, "is skipped")
	note(j.Calendar != "", "when calendar %s operates", j.Calendar)
	note(j.Queue != "", "in queue %s", j.Queue)
	if r := j.Repeat; r != nil {
		until := make([]string, len(r.Until))
		for i, s := range r.Until {
			until[i] = f(string(s))
		}
		note(len(until) == 0, "%d times, every %s", r.Times, length(r.Interval))
		note(len(until) > 0, "up to %d times, every %s, until %s", r.Times, length(r.Interval), strings.Join(until, f(" or ")))
	}
	for _, d := range j.Deadlines {
		by := f("at %s", d.Time)
		switch {
		case d.Elapsed != 0:
			by = f("%s after the session's start", length(d.Elapsed))
		case d.Running != 0:
			by = f("%s after its own start", length(d.Running))
		}
		note(d.Else == "", "must %s %s", f(string(d.Must)), by)
		note(d.Else != "", "must %s %s, else %s", f(string(d.Must)), by, f(string(d.Else)))
	}
	return notes
}

// inWords puts a condition into words. Groups within others are in brackets.
func (f formatter) inWords(w *futago.JobCondition, inner bool) string {
	group := func(list []futago.JobCondition, word string) string {
		parts := make([]string, len(list))
		for i := range list {
			parts[i] = f.inWords(&list[i], true)
		}
		text := strings.Join(parts, word)
		if inner && len(list) > 1 {
			return "(" + text + ")"
		}
		return text
	}
	switch {
	case w.All != nil:
		return group(w.All, f(" and "))
	case w.Any != nil:
		return group(w.Any, f(" or "))
	case w.Time != "":
		return f("at %s", w.Time)
	case w.Elapsed != 0:
		return f("%s after the start", length(w.Elapsed))
	case w.Variable != "":
		return w.Variable + " " + f.valueInWords(w)
	}
	what := string(w.Job)
	if w.Unit != "" {
		what = strings.TrimSpace(f("%s of unit %s", w.Job, w.Unit)) + f.within(w.Within)
	}
	return f("after %s%s", what, f.endInWords(w))
}

// length writes a duration as in a definition, without the units that are zero.
func length(d futago.Duration) string {
	s := d.D().String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

func (f formatter) within(d futago.Duration) string {
	if d == 0 {
		return ""
	}
	return f(", also up to %s before the start,", length(d))
}

func (f formatter) valueInWords(w *futago.JobCondition) string {
	switch {
	case w.Is != nil:
		return f("is %q", *w.Is)
	case w.Not != nil:
		return f("is not %q", *w.Not)
	default:
		return f("is in %s", w.Values)
	}
}

// endInWords says which ends count; normal ones go without saying.
func (f formatter) endInWords(w *futago.JobCondition) string {
	var ends []string
	for _, s := range w.Ended {
		if s == futago.JobAny {
			return f(", whatever its outcome")
		}
		ends = append(ends, f(string(s)))
	}
	text := ""
	if ends != nil && (len(ends) > 1 || w.Ended[0] != futago.JobNormal) {
		text = f(" ended as %s", strings.Join(ends, f(" or ")))
	}
	if w.Values != "" {
		text += f(" ended with %s", w.Values)
	}
	return text
}
