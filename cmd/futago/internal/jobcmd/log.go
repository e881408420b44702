package jobcmd

import (
	"cmp"
	"fmt"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/runcmd"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

type sessionLogCmd struct {
	Session string            `arg:"" help:"ID of the session, or of a unit for its newest one."`
	Job     futago.JobID      `arg:"" optional:"" help:"One of its jobs, or a net; default is all."`
	Node    futago.FacilityID `aliases:"on" help:"Only on this node. Also --on."`
	Follow  bool              `short:"f" xor:"raw" help:"Follow the output until the jobs end."`
	Raw     bool              `xor:"raw" help:"Write both streams to standard output unchanged, as for a file."`

	// attemptOnly leaves out the runs from before a retry.
	attemptOnly bool
}

// Help shows examples.
func (*sessionLogCmd) Help() string {
	return cli.Examples("futago jobs log k3f9x2m7 dump", "futago jobs log -f nightly", "futago jobs log --raw nightly dump >dump.log")
}

// Run prints the output of each run, to where the node wrote it. When there may be several,
// each line begins with the job and the node.
func (c *sessionLogCmd) Run(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	s, err := findSession(e, cl, c.Session)
	if err != nil {
		return err
	}
	a := runcmd.NewAudience(e, cl)
	if c.Follow {
		return c.follow(a, s.ID)
	}
	top, err := c.pick(&s)
	if err != nil {
		return err
	}
	if err := addNested(e.Ctx, cl, top); err != nil {
		return err
	}
	said, asked := false, 0
	runs := c.runs(top)
	if runs == nil && c.Node != "" {
		if err := cli.KnownNode(e, cl, c.Node); err != nil {
			return err
		}
	}
	for _, r := range runs {
		run, err := cl.Run(e.Ctx, r.Run)
		if futago.CodeOf(err) == futago.CodeNotFound {
			err = futago.Errorf(futago.CodeNotFound, "the output of %s has expired", logName(r)).WithAction("see runs.days in the retention policy")
		}
		if err != nil {
			return err
		}
		runcmd.NoteEarlierRun(e, cl, a.Paper, top, &run)
		if run.State == futago.RunStateGranted && !c.Raw && asked < runcmd.MaxSoFar {
			asked++
			runcmd.WriteSoFar(e, cl, run.Name, runcmd.RunPen(e, a.Paper, run.Name, c.prefix(top, r)))
		}
		if run.Result == nil {
			a.Paper.Note("%s: %s%s", logName(r), runcmd.RunOutcome(run), map[bool]string{false: "; -f follows its output"}[run.State.Over()])
			said = true
			continue
		}
		if c.Raw {
			err = runcmd.CopyLog(e, cl, run.Name)
		} else {
			err = runcmd.WriteLog(e, cl, &run, runcmd.RunPen(e, a.Paper, run.Name, c.prefix(top, r)))
		}
		if err != nil {
			return err
		}
		said = said || run.Result.Stdout.Size+run.Result.Stderr.Size > 0
	}
	if !said {
		a.Paper.Note("No output. %s", standing(top))
	}
	return nil
}

// findSession returns a session by its id, or the newest one of a unit.
func findSession(e *cli.Env, cl *client.Client, id string) (s futago.SessionDetail, err error) {
	s, err = cl.Session(e.Ctx, id)
	if futago.CodeOf(err) != futago.CodeNotFound || !futago.JobID(id).Valid() {
		return s, err
	}
	p, perr := cl.Sessions(e.Ctx, futago.SessionQuery{Unit: futago.JobID(id), Limit: 1})
	switch {
	case perr != nil:
		return s, perr
	case len(p.Sessions) == 0:
		return s, futago.Errorf(futago.CodeNotFound, "no session or job unit with sessions is named %q", id).WithAction("see futago sessions")
	}
	return cl.Session(e.Ctx, p.Sessions[0].ID)
}

// pick returns the job that was asked for.
func (c *sessionLogCmd) pick(s *futago.SessionDetail) (top *futago.SessionTree, err error) {
	cli.EachJob(&s.Whole, "", func(j *futago.SessionTree, _ string) {
		if j.Job == cmp.Or(c.Job, s.Whole.Job) {
			top = j
		}
	})
	if top == nil {
		err = futago.Errorf(futago.CodeNotFound, "session %s has no job %q", s.ID, c.Job).WithAction("see futago session %s", s.ID)
	}
	return top, err
}

// runs returns what was ordered for a job and those in it.
func (c *sessionLogCmd) runs(top *futago.SessionTree) (runs []futago.SessionRun) {
	cli.EachJob(top, "", func(j *futago.SessionTree, _ string) {
		for _, r := range j.Runs {
			if c.attemptOnly && precedesAttempt(&r, top) {
				continue
			}
			if r.Run != "" && r.Node != "" && (c.Node == "" || c.Node == r.Node) {
				runs = append(runs, r)
			}
		}
	})
	return runs
}

// precedesAttempt reports whether the last order of a run is from before the current attempt of a job or net.
func precedesAttempt(r *futago.SessionRun, top *futago.SessionTree) bool {
	if r.State == futago.JobEnded {
		return r.From != "" || r.EndedAt.Before(top.StartedAt)
	}
	return r.State != futago.JobRunning
}

// logName tells the runs of a session apart.
func logName(r futago.SessionRun) string { return fmt.Sprintf("%s@%s", r.Job, r.Node) }

// prefix is what the lines of a run begin with: nothing when a job runs on one node.
func (c *sessionLogCmd) prefix(top *futago.SessionTree, r futago.SessionRun) string {
	if top.Jobs == nil && (len(top.Runs) == 1 || c.Node != "") {
		return ""
	}
	return logName(r) + ": "
}

// standing tells how far a job has come that has no output.
func standing(j *futago.SessionTree) string {
	text, m := jobState(&j.SessionJob), cli.Printable(more(j))
	switch {
	case m != "" && text == string(futago.JobWaiting):
		text = m
	case m != "":
		text += ", " + m
	}
	return fmt.Sprintf("%s: %s", j.Job, text)
}

// fetch returns the job that was asked for as it is now, with its nested sessions.
func (c *sessionLogCmd) fetch(a *runcmd.Audience, id string) (*futago.SessionTree, error) {
	s, err := a.Client.Session(a.Ctx, id)
	if err != nil {
		return nil, err
	}
	top, err := c.pick(&s)
	if err != nil {
		return nil, err
	}
	return top, addNested(a.Ctx, a.Client, top)
}

// follow shows the output of what runs, and of what begins, until the job has ended.
func (c *sessionLogCmd) follow(a *runcmd.Audience, id string) error {
	told := map[string]bool{}
	tell := func(text string) {
		if !told[text] {
			told[text] = true
			a.Paper.Note("%s", text)
		}
	}
	for pause := runcmd.RunPause; ; pause = min(pause*5/4, runcmd.RunPauseMax) {
		top, err := c.fetch(a, id)
		switch {
		case a.Ctx.Err() != nil:
			return a.Ctx.Err()
		case cli.LacksLeader(err): // others may still be at it
		case err != nil:
			return err
		default:
			if quiet := a.Attend(c.runs(top), func(r futago.SessionRun) string { return c.prefix(top, r) }); quiet && top.State == futago.JobEnded {
				a.Paper.Note("%s", standing(top))
				return nil
			}
			if top.StartedAt.IsZero() {
				tell(standing(top))
			}
			cli.EachJob(top, "", func(j *futago.SessionTree, _ string) {
				for _, w := range j.Waits {
					if w.For == "person" {
						tell(fmt.Sprintf("%s %s", j.Job, cli.Printable(plea(id, j, w))))
					}
				}
			})
		}
		select {
		case <-a.Ctx.Done():
		case <-time.After(pause):
		}
	}
}
