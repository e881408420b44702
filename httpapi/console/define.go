package console

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/futago/futago"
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
func define(j *futago.Job, depth int) []definition {
	d := definition{
		ID: j.ID, Name: j.Name, Net: j.Jobs != nil, Depth: min(depth, maxDepth),
		What: whatOf(j), On: j.On, Notes: notesOf(j),
	}
	if j.When != nil {
		d.When = inWords(j.When, false)
	}
	list := []definition{d}
	for i := range j.Jobs {
		list = append(list, define(&j.Jobs[i], depth+1)...)
	}
	return list
}

func whatOf(j *futago.Job) string {
	switch {
	case j.Run != nil && j.Run.Script != "":
		return strings.TrimSpace(fmt.Sprintf("%s script of %d lines", j.Run.Command, strings.Count(strings.TrimSpace(j.Run.Script), "\n")+1))
	case j.Run != nil:
		return j.Run.Command
	case j.File != nil:
		return fmt.Sprintf("waits for %s: %s", j.File.Path, cmp.Or(j.File.Event, "exists"))
	case j.Transfer != nil:
		return fmt.Sprintf("copies %s of %s to %s", j.Transfer.Path, j.Transfer.From, j.Transfer.Directory)
	case j.HTTP != nil:
		return cmp.Or(j.HTTP.Method, http.MethodGet) + " " + j.HTTP.URL
	case j.Monitor != nil:
		return "checks monitor " + j.Monitor.Name
	case j.Balancer.Drain != "":
		return "drains " + j.Balancer.Drain
	case j.Balancer.Enable != "":
		return "enables " + j.Balancer.Enable
	case j.Approval != nil:
		return "asks: " + j.Approval.Question
	case j.Start != nil:
		return strings.TrimSpace(fmt.Sprintf("session of %s %s", j.Start.Unit, j.Start.Job))
	}
	return ""
}

// notesOf has what else is worth knowing.
func notesOf(j *futago.Job) (notes []string) {
	note := func(is bool, format string, args ...any) {
		if is {
			notes = append(notes, fmt.Sprintf(format, args...))
		}
	}
	note(j.Nodes == futago.JobOnFailover, "on one node after another until it succeeds")
	note(j.Nodes == futago.JobOnAny, "on one of the nodes")
	note(j.Hold, "waits to be released")
	note(j.Skip, "is skipped")
	note(j.Calendar != "", "when calendar %s operates", j.Calendar)
	note(j.Queue != "", "in queue %s", j.Queue)
	if r := j.Repeat; r != nil {
		until := make([]string, len(r.Until))
		for i, s := range r.Until {
			until[i] = string(s)
		}
		note(until == nil, "%d times, every %s", r.Times, length(r.Interval))
		note(until != nil, "up to %d times, every %s, until %s", r.Times, length(r.Interval), strings.Join(until, " or "))
	}
	for _, d := range j.Deadlines {
		by := "at " + string(d.Time)
		switch {
		case d.Elapsed != 0:
			by = fmt.Sprintf("%s after the session's start", length(d.Elapsed))
		case d.Running != 0:
			by = fmt.Sprintf("%s after its own start", length(d.Running))
		}
		note(true, "must %s %s%s", d.Must, by, strings.TrimSuffix(", else "+string(d.Else), ", else "))
	}
	return notes
}

// inWords puts a condition into words. Groups within others are in brackets.
func inWords(w *futago.JobCondition, inner bool) string {
	group := func(list []futago.JobCondition, word string) string {
		parts := make([]string, len(list))
		for i := range list {
			parts[i] = inWords(&list[i], true)
		}
		text := strings.Join(parts, word)
		if inner && len(list) > 1 {
			return "(" + text + ")"
		}
		return text
	}
	switch {
	case w.All != nil:
		return group(w.All, " and ")
	case w.Any != nil:
		return group(w.Any, " or ")
	case w.Time != "":
		return "at " + string(w.Time)
	case w.Elapsed != 0:
		return fmt.Sprintf("%s after the start", length(w.Elapsed))
	case w.Variable != "":
		return w.Variable + " " + valueInWords(w)
	}
	what := string(w.Job)
	if w.Unit != "" {
		what = strings.TrimSpace(string(w.Job)+" of unit "+string(w.Unit)) + within(w.Within)
	}
	return "after " + what + endInWords(w)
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

func within(d futago.Duration) string {
	if d == 0 {
		return ""
	}
	return fmt.Sprintf(", also up to %s before the start,", length(d))
}

func valueInWords(w *futago.JobCondition) string {
	switch {
	case w.Is != nil:
		return fmt.Sprintf("is %q", *w.Is)
	case w.Not != nil:
		return fmt.Sprintf("is not %q", *w.Not)
	default:
		return "is in " + string(w.Values)
	}
}

// endInWords says which ends count; normal ones go without saying.
func endInWords(w *futago.JobCondition) string {
	var ends []string
	for _, s := range w.Ended {
		if s == futago.JobAny {
			return ", whatever became of it"
		}
		ends = append(ends, string(s))
	}
	text := ""
	if ends != nil && (len(ends) > 1 || ends[0] != string(futago.JobNormal)) {
		text = " ended as " + strings.Join(ends, " or ")
	}
	if w.Values != "" {
		text += " ended with " + string(w.Values)
	}
	return text
}
