package jobcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/runcmd"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/text/charset"
)

// chronicle tells how a session goes on, a line for each thing that happens.
type chronicle struct {
	*cli.Env
	client *client.Client
	id     string
	told   map[string]bool
	lines  []happened           // since the last look
	seen   map[string]time.Time // runs under way, since when
}

// happened is one line. Without a time, it is what goes on now.
type happened struct {
	at   time.Time
	job  futago.JobID
	text string
}

// add takes a line, unless the same was told before: what happened to a job at that time.
func (c *chronicle) add(at time.Time, job futago.JobID, what, text string) {
	if key := fmt.Sprint(at.UnixNano(), job, what); !c.told[key] {
		c.told[key] = true
		c.lines = append(c.lines, happened{at, job, text})
	}
}

// await tells how a session goes on until all of it has ended.
func await(e *cli.Env, cl *client.Client, id string) error {
	c := &chronicle{Env: e, client: cl, id: id, told: map[string]bool{}, seen: map[string]time.Time{}}
	for pause := runcmd.RunPause; ; pause = min(pause*5/4, runcmd.RunPauseMax) {
		s, err := currentSession(e, cl, id)
		if e.Ctx.Err() != nil {
			return leaveSession(e, id)
		}
		switch {
		case cli.LacksLeader(err): // a switch of the managers changes nothing
		case err != nil:
			return err
		default:
			c.tell(&s.Whole)
			if s.Whole.State != futago.JobEnded {
				break
			}
			return c.failure(&s.Whole)
		}
		select {
		case <-e.Ctx.Done():
		case <-time.After(pause):
		}
	}
}

// leaveSession says that an interruption has not stopped a session.
func leaveSession(e *cli.Env, id string) error {
	fmt.Fprintf(e.Err, "\nSession %[1]s continues in the background. See futago session %[1]s, or end it with futago session stop %[1]s\n", id)
	return e.Ctx.Err()
}

// failure says how an ended session has failed, or returns nil.
func (c *chronicle) failure(whole *futago.SessionTree) error {
	p, _ := operation.OfSession(whole)
	if p.Outcome == futago.OutcomeSucceeded {
		return nil
	}
	return fmt.Errorf("session %s ended: %s%s", c.id, jobState(&whole.SessionJob), c.firstFailure(whole))
}

// followSession shows the output of a session that has just started, and ends as [await] does.
func followSession(e *cli.Env, cl *client.Client, id string) error {
	s, err := currentSession(e, cl, id)
	log := sessionLogCmd{attemptOnly: true}
	if only := s.Whole.Jobs; len(only) == 1 && only[0].Jobs == nil { // its lines need no prefix
		log.Job = only[0].Job
	}
	if err == nil || cli.LacksLeader(err) {
		err = log.follow(runcmd.NewAudience(e, cl), id)
	}
	if e.Ctx.Err() != nil {
		return leaveSession(e, id)
	}
	if err != nil {
		return err
	}
	if s, err = currentSession(e, cl, id); err != nil || s.Whole.State != futago.JobEnded {
		return await(e, cl, id)
	}
	return (&chronicle{Env: e, client: cl, id: id}).failure(&s.Whole)
}

// currentSession reads a session, and confirms its end or absence with the leader:
// a standby may lack the start or the retry that was just accepted.
func currentSession(e *cli.Env, cl *client.Client, id string) (futago.SessionDetail, error) {
	s, err := cl.Session(e.Ctx, id)
	ended := err == nil && s.Whole.State == futago.JobEnded
	if ended || futago.CodeOf(err) == futago.CodeNotFound {
		return cl.WithStrongReads().Session(e.Ctx, id)
	}
	return s, err
}

// firstFailure names the first job that failed on a node, with the last line of its output.
func (c *chronicle) firstFailure(whole *futago.SessionTree) string {
	var failed []futago.SessionRun
	cli.EachJob(whole, "", func(j *futago.SessionTree, _ string) {
		for _, r := range j.Runs {
			if r.Node != "" && j.Status == futago.JobAbnormal && r.Status == futago.JobAbnormal {
				failed = append(failed, r)
			}
		}
	})
	if failed == nil {
		return ""
	}
	first := slices.MinFunc(failed, func(a, b futago.SessionRun) int { return a.EndedAt.Compare(b.EndedAt) })
	text := first.Detail
	if run, err := c.client.Run(c.Ctx, first.Run); err == nil && run.Result != nil { // a role may not read output
		declared := runcmd.CharsetOf(c.Env, run.Name)
		decoded := func(o futago.Output) string {
			return strings.TrimSpace(charset.Document(charset.Kept(o, declared), declared))
		}
		text = cmp.Or(decoded(run.Result.Stderr), decoded(run.Result.Stdout), text)
	}
	text = fmt.Sprintf("; job %s failed on %s: %.300s", first.Job, first.Node, cli.Printable(text[strings.LastIndexByte(text, '\n')+1:]))
	return fmt.Sprintf("%s; see futago session log %s %s", strings.TrimSuffix(text, ": "), c.id, first.Job)
}

// tell prints what is new, in the order in which it happened.
func (c *chronicle) tell(whole *futago.SessionTree) {
	c.ends(whole)
	width := 0
	cli.EachJob(whole, "", func(j *futago.SessionTree, _ string) {
		width = max(width, len(j.Job))
		if on := onNodes(j); on != "" && j.State == futago.JobRunning {
			c.add(j.StartedAt, j.Job, "ordered", "starting on "+on)
		}
	})
	slices.SortStableFunc(c.lines, func(a, b happened) int { return a.at.Compare(b.at) })
	cli.EachJob(whole, "", func(j *futago.SessionTree, _ string) {
		c.alone(j)
		for _, w := range j.Waits {
			if w.For == "person" {
				text := plea(c.id, j, w)
				c.add(time.Time{}, j.Job, text, text)
			}
		}
	})
	for _, l := range c.lines {
		at := "        "
		if !l.at.IsZero() {
			at = l.at.Local().Format(time.TimeOnly)
		}
		fmt.Fprintf(c.Err, "%s  %-*s  %s\n", at, width, l.job, cli.Printable(l.text))
	}
	c.lines = nil
}

// alone names the nodes of a job for which no agent comes, when it has run for a while.
func (c *chronicle) alone(j *futago.SessionTree) {
	var late []futago.FacilityID
	for _, r := range j.Runs {
		if r.Node == "" || r.Run == "" || r.State != futago.JobRunning {
			continue
		}
		since, known := c.seen[r.Run+string(r.Node)]
		switch {
		case !known:
			c.seen[r.Run+string(r.Node)] = time.Now()
		case !since.IsZero() && time.Since(since) > runcmd.SlowStart:
			c.seen[r.Run+string(r.Node)] = time.Time{} // looked at
			late = append(late, r.Node)
		}
	}
	if late == nil {
		return
	}
	if nodes := runcmd.Unserved(c.Env, c.client, late); nodes != "" {
		c.add(time.Time{}, j.Job, nodes, fmt.Sprintf("no agent serves %s now; see futago agents", nodes))
	}
}

// ends adds the jobs that have ended, each net after its jobs.
func (c *chronicle) ends(j *futago.SessionTree) {
	for i := range j.Jobs {
		c.ends(&j.Jobs[i])
	}
	if j.State != futago.JobEnded {
		return
	}
	text := jobState(&j.SessionJob)
	if took := j.EndedAt.Sub(batch.Began(&j.SessionJob)); !j.StartedAt.IsZero() && j.Reason == futago.JobRan {
		text += " after " + took.Round(time.Second/10).String()
	}
	c.add(j.EndedAt, j.Job, "ended", strings.TrimSuffix(text+": "+j.Detail, ": "))
}

// onNodes names the nodes where a job runs.
func onNodes(j *futago.SessionTree) string {
	var at []futago.FacilityID
	for _, r := range j.Runs {
		if r.Node != "" && r.State == futago.JobRunning {
			at = append(at, r.Node)
		}
	}
	return cli.SomeNodes(at)
}

// plea says what a job wants of a person, and by which command it gets that.
func plea(session string, j *futago.SessionTree, w futago.JobWait) string {
	switch {
	case j.Held:
		return fmt.Sprintf("is held: futago session release %s %s", session, j.Job)
	case w.Node == "":
		return fmt.Sprintf("asks: %s (futago session approve %s %s, or deny)", cmp.Or(w.Detail, "may it continue?"), session, j.Job)
	default:
		return fmt.Sprintf("may or may not have run on %s: %s. Check there; then futago job accept %s %s, or futago job retry %[3]s --unknown", w.Node, w.Detail, session, j.Job)
	}
}
