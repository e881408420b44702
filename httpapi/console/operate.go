package console

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
)

// choice is something that a person can do to a job now.
type choice struct {
	Verb futago.JobVerb
	Name string
	Does string // what follows from it
	// Value is what it would end with, where that can be chosen.
	Value *int
	// Grave ones cannot be taken back, and take one step more.
	Grave bool
	// Failed are the nodes where the job failed, if it has others.
	Failed []futago.FacilityID
	// Repeats are the finished jobs that it would run again.
	Repeats []futago.JobID
}

// Choices returns what can be done to a job now. The engine has the last word: it knows more
// of the jobs that come after an ended one.
func (r *jobRow) Choices() (list []choice) {
	if r.overtaken {
		return nil
	}
	verbs := engine.Verbs(r.State)
	if r.NextTurn {
		verbs = append(verbs, futago.JobVerbHold, futago.JobVerbRelease, futago.JobVerbSkip)
	}
	for _, v := range verbs {
		if c := r.choice(v); c.Does != "" {
			list = append(list, c)
		}
	}
	return list
}

func (r *jobRow) choice(v futago.JobVerb) choice {
	c := choice{Verb: v, Name: strings.ToUpper(string(v[:1])) + string(v[1:])}
	waits := r.State == futago.JobWaiting || r.State == futago.JobQueued
	switch v {
	case futago.JobVerbStart:
		if r.State == futago.JobEnded || r.Lost != nil {
			c.Name, c.Repeats = "Run again", r.repeats
		}
		c.Does, c.Grave, c.Failed = r.starts(), r.State == futago.JobEnded || r.Lost != nil, r.failedNodes()
	case futago.JobVerbHold:
		if !r.Held && !r.WasHeld && !r.Stopping {
			c.Does = "It pauses until it is released. Running commands continue."
		}
	case futago.JobVerbRelease:
		switch {
		case r.Held, r.WasHeld:
			c.Does = "It continues."
		case r.Skip, r.WasSkip:
			c.Does = "It is not skipped."
		}
	case futago.JobVerbSkip:
		if !r.Skip && !r.WasSkip {
			c.Does = "It is skipped when its turn comes."
		}
	case futago.JobVerbStop:
		switch {
		case waits:
			c.Does, c.Value, c.Grave = "It ends without having run.", new(-1), true
		case !r.Stopping:
			c.Does, c.Value, c.Grave = "Its running commands are stopped, and the job ends.", new(-1), true
		}
	case futago.JobVerbEnd:
		c.Name, c.Value, c.Grave = "Set the result", new(int), true
		switch {
		case r.State != futago.JobEnded:
			c.Does = "It ends at once, without waiting for any node. 0 is normal for most jobs."
		case r.Above == nil || !r.Above.StartedAt.IsZero():
			c.Does = "Its end value changes. Jobs whose conditions were unmet are evaluated again."
		}
	case futago.JobVerbApprove:
		if r.question() {
			c.Does = "The answer is yes."
		}
	case futago.JobVerbDeny:
		if r.question() {
			c.Does = "The answer is no."
		}
	}
	return c
}

// findRepeats asks the engine which finished jobs a start of one of a session's jobs would run again.
func (c *console) findRepeats(ctx context.Context, session string, all []*jobRow, job *jobRow) error {
	if job.State != futago.JobEnded {
		return nil
	}
	unit, err := c.o.Services.Jobs.SessionUnit(ctx, session)
	if err != nil {
		return err
	}
	states := make([]futago.SessionJob, len(all))
	for i, j := range all {
		states[i] = j.SessionJob
	}
	job.repeats = engine.Repeats(&unit, all[0].Job, states, job.Job)
	return nil
}

// failedNodes returns the nodes where an ended job did not succeed, or nil if those are all.
func (r *jobRow) failedNodes() (nodes []futago.FacilityID) {
	for _, run := range r.Runs {
		if run.Node != "" && run.Status != futago.JobNormal {
			nodes = append(nodes, run.Node)
		}
	}
	if r.State != futago.JobEnded || r.Status == futago.JobNormal || len(nodes) == len(r.Runs) {
		return nil
	}
	return nodes
}

// starts says what a start would do, "" when it would be refused.
func (r *jobRow) starts() string {
	for net := r.Above; net != nil; net = net.Above {
		open := net.State == futago.JobRunning && !net.Stopping && net.NextAt.IsZero()
		if net.Held || net.HeldBy != "" || !open && (net.State != futago.JobEnded || net.StartedAt.IsZero()) {
			return ""
		}
	}
	switch {
	case r.HeldBy != "":
		return ""
	case r.Status == futago.JobAbnormal && len(r.Runs) == 1 && r.Runs[0].Child != "":
		return "Its nested session resumes where it failed, and its successors wait for it. A session from before cluster version 3 starts a new one."
	case r.State == futago.JobEnded:
		return "It runs as it was defined when this session began, and its successors wait for it."
	case r.Lost != nil:
		return "It runs again where its outcome is unknown. First make sure that it is no longer running there."
	case r.State != futago.JobRunning:
		return "It runs now, ignoring its conditions."
	case !r.NextAt.IsZero():
		return "It is repeated now."
	}
	return ""
}

// question reports whether it asks a person something.
func (r *jobRow) question() bool {
	return slices.ContainsFunc(r.Runs, func(run futago.SessionRun) bool {
		return run.State == futago.JobRunning && run.Node == "" && run.Start == nil
	})
}

// Answers returns what ends the wait for a person.
func (r *jobRow) Answers() []choice {
	return slices.DeleteFunc(r.Choices(), func(c choice) bool {
		switch c.Verb {
		case futago.JobVerbApprove, futago.JobVerbDeny:
			return false
		case futago.JobVerbRelease:
			return !r.Held
		case futago.JobVerbStart, futago.JobVerbEnd:
			return r.Lost == nil
		default:
			return true
		}
	})
}

// How much a form may contain, in bytes.
const (
	maxForm     = 8 << 10
	maxAnswers  = 256 << 10 // of those that start a session
	maxComment  = 1000
	changeLimit = 20 * time.Second
)

// readForm reads what a browser has sent.
func readForm(w http.ResponseWriter, r *http.Request, limit int64) error {
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(formTimeout)) // a recorder of a test has none
	r.Body = http.MaxBytesReader(w, r.Body, limit)
	if err := r.ParseForm(); err != nil {
		return futago.Errorf(futago.CodeInvalid, "the form could not be read").WithAction("try again")
	}
	return nil
}

// operate does to a job what a button says.
func (c *console) operate(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxAnswers); err != nil { // it may list many nodes
		return err
	}
	f := r.PostForm
	by, err := c.actor(r)
	if err != nil {
		return err
	}
	op := futago.JobOperation{
		Session: chi.URLParam(r, "id"), Job: futago.JobID(f.Get("job")), Verb: futago.JobVerb(f.Get("verb")), Comment: typed(f.Get("comment")),
	}
	if !slices.Contains([]futago.JobVerb{
		futago.JobVerbStart, futago.JobVerbHold, futago.JobVerbRelease, futago.JobVerbSkip,
		futago.JobVerbStop, futago.JobVerbEnd, futago.JobVerbApprove, futago.JobVerbDeny,
	}, op.Verb) || len(op.Comment) > maxComment {
		return errNoAction()
	}
	if op.Verb == futago.JobVerbStart {
		for node := range strings.FieldsSeq(f.Get("nodes")) {
			op.Nodes = append(op.Nodes, futago.FacilityID(node))
		}
	}
	if text := typed(f.Get("value-" + string(op.Verb))); text != "" {
		value, err := strconv.Atoi(text)
		if err != nil {
			return futago.Errorf(futago.CodeInvalid, "%q is not a valid end value", text).WithAction("write a whole number")
		}
		op.Value = &value
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	if _, err := c.o.Services.Jobs.OperateSession(ctx, by, op); err != nil {
		return err
	}
	next := local(f.Get("next"))
	if next == "/" {
		next = "/sessions/" + url.PathEscape(op.Session)
	}
	http.Redirect(w, r, next, http.StatusSeeOther)
	return nil
}
