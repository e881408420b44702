package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/site/situation"
)

// jobRow is a job of a session with what a page shows of it.
type jobRow struct {
	*futago.SessionTree
	Is    State
	Above *jobRow   // the net around it, nil for the whole
	Jobs  []*jobRow // in place of those of the tree
	Depth int
	// Shut nets need no look.
	Shut bool
	// Lost are its runs of which nobody knows whether they have taken place.
	Lost []futago.SessionRun
	Bar  *jobBar

	// overtaken says that a later session has taken its work over, so that nothing is left to do here.
	overtaken bool
	// repeats are the finished jobs that starting it would run again. Only the job whose actions a page shows has them.
	repeats []futago.JobID
}

// maxDepth is how deep jobs are indented.
const maxDepth = 9

// tally counts the jobs of a session that are no nets.
type tally struct{ All, Well, Warned, Failed, NotRun, Busy int }

// Left are those that have not begun.
func (t tally) Left() int { return t.All - t.Well - t.Warned - t.Failed - t.NotRun - t.Busy }

// look makes the row of a job, and those of all in it.
func look(t *futago.SessionTree, above *jobRow, n *tally, visit func(*jobRow)) *jobRow {
	r := &jobRow{SessionTree: t, Is: stateOf(&t.SessionJob), Above: above}
	r.Is.Word += batch.NextTurn(t)
	if above != nil {
		r.Depth = min(above.Depth+1, maxDepth)
	}
	for _, run := range t.Runs {
		if unknown(&run) {
			r.Lost = append(r.Lost, run)
			r.Is = State{"outcome unknown", "bad"}
		}
	}
	if len(t.Runs) == 1 && standsForJob(&t.Runs[0]) && t.State == futago.JobEnded {
		r.Is = stateOfRun(t.Runs[0])
	}
	if r.question() {
		r.Is = State{"needs approval", "fair"}
	}
	visit(r)
	for i := range t.Jobs {
		r.Jobs = append(r.Jobs, look(&t.Jobs[i], r, n, visit))
	}
	if r.AwaitsAgent() {
		r.Is = awaitingAgent
	}
	if t.Jobs == nil {
		n.All++
		switch {
		case r.AwaitsAgent(): // it is still pending
		case t.State == futago.JobRunning:
			n.Busy++
		case t.State != futago.JobEnded:
		case t.Reason == futago.JobUnmet || t.Reason == futago.JobSkipped || t.Reason != futago.JobRan && t.Reason != futago.JobFailed && t.StartedAt.IsZero():
			n.NotRun++
		case t.Status == futago.JobNormal && t.Reason != futago.JobStopped:
			n.Well++
		case t.Status == futago.JobWarning:
			n.Warned++
		default:
			n.Failed++
		}
	}
	return r
}

// Busy returns the nodes where it is at work, none when it waits for anything else.
func (r *jobRow) Busy() (nodes []futago.FacilityID) {
	for _, w := range r.Waits {
		if w.For != "run" || w.Node == "" || w.Agent {
			return nil
		}
		nodes = append(nodes, w.Node)
	}
	return nodes
}

// AwaitsAgent reports whether it has been started, but nothing in it runs because an agent is missing.
func (r *jobRow) AwaitsAgent() bool {
	if r.State != futago.JobRunning || r.Stopping || r.Held || r.Lost != nil {
		return false
	}
	if r.SessionTree.Jobs == nil {
		return len(r.Waits) > 0 && !slices.ContainsFunc(r.Waits, func(w futago.JobWait) bool { return !w.Agent })
	}
	runs := func(j *jobRow) bool { return j.State == futago.JobRunning && !j.AwaitsAgent() }
	return slices.ContainsFunc(r.Jobs, (*jobRow).AwaitsAgent) && !slices.ContainsFunc(r.Jobs, runs)
}

// Began is when it began on a node, or zero if it has not.
func (r *jobRow) Began() time.Time {
	if r.Kept || r.AwaitsAgent() && r.BeganAt.IsZero() {
		return time.Time{}
	}
	return batch.Began(&r.SessionJob)
}

// noticeableWait is the time from a job's turn to its start that a page reports.
const noticeableWait = 2 * time.Second

// Waited is how long it has waited for its agent before it began, or "" if that was not noticeable.
func (r *jobRow) Waited() string {
	if r.Began().Sub(r.StartedAt) < noticeableWait {
		return ""
	}
	return took(r.StartedAt, r.Began())
}

// agentWait returns since and until when a job waits for its agent, if it does.
func (c *console) agentWait(ctx context.Context, job *jobRow) (v situationView) {
	if !job.AwaitsAgent() {
		return v
	}
	if wait := situation.AgentWait(ctx, c.o.Situations(ctx), job.SessionTree); wait != nil {
		v.Conditions = []conditionView{{Condition: *wait}}
	}
	return v
}

// Ran returns the nodes where it has ended.
func (r *jobRow) Ran() (nodes []futago.FacilityID) {
	for _, run := range r.Runs {
		if run.Node != "" && run.State == futago.JobEnded {
			nodes = append(nodes, run.Node)
		}
	}
	return nodes
}

// Took is how long it has run, "" while it does.
func (r *jobRow) Took() string { return took(r.Began(), r.EndedAt) }

// Asks reports whether it waits for a person, who can do something about it here.
func (r *jobRow) Asks() bool {
	return r.State != futago.JobEnded && slices.ContainsFunc(r.Waits, func(w futago.JobWait) bool { return w.For == "person" })
}

// manyJobs is how many a session has before nets that need no look are shut.
const manyJobs = 60

// sessionBody is a session with all its jobs.
type sessionBody struct {
	futago.SessionStart
	Whole    *jobRow
	Tally    tally
	Asks     []*jobRow // jobs that wait for a person
	Failures []*jobRow
	Chosen   jobBody
	Maps     []jobMap
	Wait     situationView
	Work     sessionWork
}

func (c *console) sessionPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	s, err := c.o.Services.Jobs.Session(r.Context(), chi.URLParam(r, "id"))
	if err != nil {
		return err
	}
	b := sessionBody{SessionStart: s.SessionStart}
	var all, nets []*jobRow
	b.Whole = look(&s.Whole, nil, &b.Tally, func(j *jobRow) {
		if all = append(all, j); j.Asks() {
			b.Asks = append(b.Asks, j)
		}
		if j.SessionTree.Jobs != nil && j.Above != nil {
			nets = append(nets, j)
		}
	})
	for _, j := range nets {
		j.Shut = b.Tally.All > manyJobs && (j.State == futago.JobWaiting || j.Is.Look == "good" || j.Is.Look == "dim")
	}
	slices.SortStableFunc(b.Asks, func(a, b *jobRow) int { return cmp.Compare(len(b.Lost), len(a.Lost)) })
	placeBars(all, b.StartedAt, cmp.Or(b.Whole.EndedAt, c.o.Now()))
	b.Failures, b.Wait = failuresOf(all), c.agentWait(r.Context(), b.Whole)
	if b.Work, err = c.workOfSession(r.Context(), &s, all); err != nil {
		return err
	}
	b.Chosen = jobBody{SessionStart: s.SessionStart, Job: chosenJob(all, b.Failures, futago.JobID(r.URL.Query().Get("job")))}
	if err := c.findRepeats(r.Context(), s.ID, all, b.Chosen.Job); err != nil {
		return err
	}
	if err := c.readRuns(r, &b.Chosen, shownOutputs); err != nil {
		return err
	}
	if b.Maps, err = c.drawSession(r.Context(), &b, all); err != nil {
		return err
	}
	return c.show(w, r, "session", page{Name: string(s.Unit) + " " + s.ID, Nav: "/sessions", Caller: who, Body: b})
}

// jobBody is one job of a session.
type jobBody struct {
	futago.SessionStart
	Job  *jobRow
	Path []*jobRow // the nets around it, the outermost first
	Runs []jobRun
	More int // runs that are not shown
	// Earlier are the runs of previous attempts, the newest first.
	Earlier []runBody
	Older   int // the order with which they continue, or 0

	// Wait and Work are only set on the job's own page.
	Wait situationView
	Work sessionWork
}

// jobRun is a job's run on a node.
type jobRun struct {
	futago.SessionRun
	Is State
	// Order is the command with its output, nil where that is not shown.
	Order *shownRun
}

// TimedOut reports whether it has failed because it was stopped at its job's timeout.
func (r jobRun) TimedOut() bool { return timedOut(&r.SessionRun) }

// OutcomeUnknown reports whether a person has to say what became of it.
func (r jobRun) OutcomeUnknown() bool { return unknown(&r.SessionRun) }

// How much the page of a job has, the worst first.
const (
	shownRuns    = 200
	shownOutputs = 5
)

func (c *console) jobPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	id, job := chi.URLParam(r, "id"), futago.JobID(chi.URLParam(r, "job"))
	s, err := c.o.Services.Jobs.Session(r.Context(), id)
	if err != nil {
		return err
	}
	b := jobBody{SessionStart: s.SessionStart}
	var all []*jobRow
	look(&s.Whole, nil, &tally{}, func(j *jobRow) {
		all = append(all, j)
		if j.Job == job {
			b.Job = j
		}
	})
	if b.Job == nil {
		return futago.Errorf(futago.CodeNotFound, "session %s has no job %q", id, job).WithAction("go back to the session")
	}
	for p := b.Job.Above; p != nil; p = p.Above {
		b.Path = append(b.Path, p)
	}
	slices.Reverse(b.Path)
	b.Wait = c.agentWait(r.Context(), b.Job)
	if b.Work, err = c.workOfSession(r.Context(), &s, all); err != nil {
		return err
	}
	if err := c.findRepeats(r.Context(), s.ID, all, b.Job); err != nil {
		return err
	}
	if err := c.readRuns(r, &b, shownRuns); err != nil {
		return err
	}
	return c.show(w, r, "job", page{Name: string(job) + " " + id, Nav: "/sessions", Caller: who, Body: b})
}

// readRuns adds up to limit runs of the job, and about as many of earlier attempts.
func (c *console) readRuns(r *http.Request, b *jobBody, limit int) error {
	runs, err := c.withKeptRuns(r.Context(), b.Job)
	if err != nil {
		return err
	}
	for _, run := range runs {
		is := stateOfRun(run)
		if run.State == futago.JobWaiting && b.Job.State == futago.JobEnded {
			is = State{"did not run", "dim"}
		}
		if slices.ContainsFunc(b.Job.Waits, func(w futago.JobWait) bool { return w.Agent && w.Node == run.Node }) {
			is = awaitingAgent
		}
		b.Runs = append(b.Runs, jobRun{SessionRun: run, Is: is})
	}
	slices.SortStableFunc(b.Runs, func(x, y jobRun) int { return cmp.Compare(x.urgency(), y.urgency()) })
	if b.More = max(0, len(b.Runs)-limit); b.More > 0 {
		b.Runs = b.Runs[:limit]
	}
	if err := c.fetchOutputs(r.Context(), b.Runs); err != nil {
		return err
	}
	b.Older = b.Job.Orders
	if n, err := strconv.Atoi(r.URL.Query().Get("attempt")); err == nil {
		b.Older = max(0, min(n, b.Older))
	}
	return c.earlierRuns(r.Context(), b, limit)
}

// shownAttempts is how many of a job's orders one page searches for earlier runs.
const shownAttempts = 50

// earlierRuns adds the runs of a job that later ones have replaced.
func (c *console) earlierRuns(ctx context.Context, b *jobBody, limit int) error {
	current := map[string]bool{}
	for _, run := range b.Job.Runs {
		current[run.Run] = run.State != futago.JobWaiting
	}
	for end := max(0, b.Older-shownAttempts); b.Older > end && len(b.Earlier) < limit; b.Older-- {
		page, err := c.o.Services.Runs.Runs(ctx, futago.RunQuery{Batch: fmt.Sprintf("%s~%s~%d", b.ID, b.Job.Job, b.Older), Limit: shownRuns})
		if err != nil {
			return err
		}
		for _, run := range page.Runs {
			if !current[run.Name] {
				b.Earlier = append(b.Earlier, runBody{shownRun{Run: run}, stateOfOrder(run)})
			}
		}
	}
	return nil
}

// urgency orders the runs of a job: what is wrong, what is under way, the rest.
func (r *jobRun) urgency() int {
	looks := []string{"bad", "poor", "fair", "busy"}
	if i := slices.Index(looks, r.Is.Look); i >= 0 {
		return i
	}
	return len(looks)
}

// fetchOutputs reads the first commands with what they have written.
func (c *console) fetchOutputs(ctx context.Context, runs []jobRun) error {
	for i := range runs[:min(len(runs), shownOutputs)] {
		r := &runs[i]
		if r.Run == "" || r.Node == "" {
			continue
		}
		order, err := c.shownRun(ctx, r.Run)
		switch {
		case futago.CodeOf(err) == futago.CodeNotFound: // it could not be ordered, or was removed
		case futago.CodeOf(err) == futago.CodeForbidden: // the role may read the job, but not its output
		case err != nil:
			return err
		default:
			r.Order = &order
		}
	}
	return nil
}

// runBody is one command on one node.
type runBody struct {
	shownRun
	Is State
}

func (c *console) runPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	run, err := c.shownRun(r.Context(), chi.URLParam(r, "name"))
	if err != nil {
		return err
	}
	return c.show(w, r, "run", page{Title: "Run", Name: run.Name, Nav: "/nodes", Caller: who, Body: runBody{run, stateOfOrder(run.Run)}})
}
