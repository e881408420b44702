package jobcmd

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/batch/sessioncsv"
	"github.com/futago/futago/internal/text/aligned"
)

type SessionsCmd struct {
	Unit   futago.JobID `help:"Only sessions of this unit."`
	Open   bool         `help:"Only sessions that have not ended."`
	Failed bool         `help:"The same as --state failed."`
	State  string       `enum:",open,succeeded,failed,skipped" default:"" help:"Only sessions in this state: open, succeeded, failed (also with a warning) or skipped."`
	From   string       `help:"Only sessions that had not ended before this time (local, RFC 3339, or a duration like 24h ago)."`
	To     string       `help:"Only sessions that started before this time."`
	Limit  int          `short:"n" default:"50" help:"Maximum number of sessions."`
	Before uint64       `help:"Only sessions older than this number, for the next page." placeholder:"NUMBER"`
	Day    string       `help:"Only sessions of this business day." placeholder:"YYYY-MM-DD"`
	CSV    bool         `name:"csv" help:"Write CSV: all matching sessions, unless --limit is given."`
	Jobs   bool         `help:"With --csv: add a row for each job."`
}

// Help shows examples.
func (*SessionsCmd) Help() string {
	return cli.Examples("futago sessions --open", "futago sessions --state failed --from 24h", "futago session k3f9x2m7", "futago session log k3f9x2m7 dump", "futago session hold k3f9x2m7 copy")
}

// Run lists one page.
func (c *SessionsCmd) Run(e *cli.Env, k *kong.Context) (err error) {
	from, to, err := cli.ParsePeriod(c.From, c.To, time.Now())
	if err != nil {
		return err
	}
	if c.From != "" && c.To != "" && to.Before(from) {
		fmt.Fprintln(e.Err, "Warning: --to is not after --from. A date means its 00:00, so give the next day as --to.")
	}
	if c.Failed {
		if c.State = cmp.Or(c.State, "failed"); c.State != "failed" || c.Open {
			return futago.Errorf(futago.CodeInvalid, "--failed cannot be combined with another state")
		}
	}
	q := futago.SessionQuery{Unit: c.Unit, Open: c.Open, Result: c.State, From: from, To: to, Before: c.Before, Limit: c.Limit}
	if c.State == "open" {
		q.Open, q.Result = true, ""
	}
	if c.Day != "" {
		if q.Day, err = businessDay(c.Day); err != nil {
			return err
		}
	}
	if c.CSV {
		return c.export(e, k, q)
	} else if c.Jobs {
		return futago.Errorf(futago.CodeInvalid, "--jobs needs --csv")
	}
	return cli.Call(e, func(cl *client.Client, out *futago.SessionPage) (err error) {
		*out, err = cl.Sessions(e.Ctx, q)
		if err == nil && len(out.Sessions) == 0 && c.Unit != "" {
			return cli.KnownUnit(e, cl, c.Unit)
		}
		return err
	}, func(t *aligned.Writer, p futago.SessionPage) {
		if len(p.Sessions) == 0 {
			cli.Row(t, "There is no such session. futago jobs run starts one.")
			return
		}
		listSessions(t, p.Sessions, cli.TerminalWidth(e.Out))
		if p.Next > 0 {
			fmt.Fprintf(t, "\nMore: --before %d\n", p.Next)
		}
	})
}

// wideSessions is the width of a terminal that gets all columns of the list.
const wideSessions = 130

// listSessions prints the rows. columns is the width of the terminal, or 0.
func listSessions(t *aligned.Writer, list []futago.SessionHead, columns int) {
	narrow := columns > 0 && columns < wideSessions
	if narrow {
		cli.Row(t, "SESSION", "UNIT", cli.Zoned("STARTED"), "DURATION", "STATE")
	} else {
		cli.Row(t, "SESSION", "UNIT", cli.Zoned("STARTED"), "BY", "DAY", "ENDED", "DURATION", "STATE")
	}
	for i := range list {
		s := &list[i]
		unit, started := ofUnit(&s.SessionStart, s.Whole.Job), s.StartedAt.Local().Format(time.DateTime)
		if narrow {
			cli.Row(t, s.ID, unit, started, duration(s), sessionState(s))
		} else {
			cli.Row(t, s.ID, unit, started, cli.Printable(batch.StartedBy(s.Trigger)), s.Day, cli.Since(s.Whole.EndedAt), duration(s), sessionState(s))
		}
	}
}

func (c *SessionsCmd) export(e *cli.Env, k *kong.Context, q futago.SessionQuery) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	if !slices.ContainsFunc(k.Path, func(p *kong.Path) bool { return p.Flag != nil && p.Flag.Name == "limit" }) {
		q.Limit = 0
	}
	return sessioncsv.Export{Query: q, Jobs: c.Jobs, Zone: time.Local}.Write(e.Ctx, e.Out, cl)
}

// ofUnit names the unit, and the job where a part was started.
func ofUnit(s *futago.SessionStart, whole futago.JobID) string {
	if whole == s.Unit {
		return string(s.Unit)
	}
	return fmt.Sprintf("%s %s", s.Unit, whole)
}

// endWords are those of the filter --state.
var endWords = map[futago.JobStatus]string{futago.JobNormal: "succeeded", futago.JobWarning: "warning", futago.JobAbnormal: "failed"}

// jobState tells how far a job has come, in a few words.
func jobState(j *futago.SessionJob) string {
	text := string(j.State)
	switch {
	case j.State == futago.JobEnded && j.Status == "":
		text = string(j.Reason)
	case j.State == futago.JobEnded:
		text = endWords[j.Status]
		if j.Value != 0 && j.Value != -1 { // which stands for an end without an exit code
			text += fmt.Sprintf(" (%d)", j.Value)
		}
		if j.Reason != futago.JobRan && string(j.Reason) != endWords[j.Status] {
			text = string(j.Reason) + ", " + text
		}
	case j.Stopping:
		text = "stopping"
	}
	if j.Held || j.HeldBy != "" {
		text += ", held"
	}
	if j.Skip {
		text += ", to be skipped"
	}
	return text
}

type SessionCmd struct {
	Show sessionShowCmd `cmd:"" default:"withargs" help:"Show a session: its jobs, and what each waits for."`
	Log  sessionLogCmd  `cmd:"" help:"Print or follow the output of its jobs."`

	Start   sessionStartCmd `cmd:"" help:"Run a job now, ignoring its wait conditions. A finished job reruns, and its successors wait again."`
	Hold    sessionVerbCmd  `cmd:"" help:"Pause a job, its children and their nested sessions. Running commands continue."`
	Release sessionVerbCmd  `cmd:"" help:"Cancel a hold or skip."`
	Skip    sessionVerbCmd  `cmd:"" help:"Skip a job when its turn comes."`
	Stop    sessionStopCmd  `cmd:"" help:"Stop a job and its running commands."`
	End     sessionEndCmd   `cmd:"" help:"End a job without waiting for nodes, or change its end value."`
	Approve sessionVerbCmd  `cmd:"" help:"Approve a job that waits for approval."`
	Deny    sessionVerbCmd  `cmd:"" help:"Deny a job that waits for approval."`
}

type sessionShowCmd struct {
	Session string `arg:"" help:"ID of the session, from futago sessions, or of a unit for its newest one."`
}

// Run shows the session as a tree.
func (c *sessionShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *futago.SessionDetail) (err error) {
		*out, err = findSession(e, cl, c.Session)
		return err
	}, func(t *aligned.Writer, s futago.SessionDetail) {
		fmt.Fprintf(t, "Session %s of %s, started %s by %s\n", s.ID, ofUnit(&s.SessionStart, s.Whole.Job),
			s.StartedAt.Local().Format(time.DateTime), cli.Printable(batch.StartedBy(s.Trigger)))
		if s.Whole.RetriedBy != "" {
			fmt.Fprintf(t, "  retried %s by %s\n", s.Whole.RetriedAt.Local().Format(time.DateTime), cli.Printable(s.Whole.RetriedBy))
		}
		if s.Day != "" {
			fmt.Fprintf(t, "  business day %s\n", s.Day)
		}
		for _, name := range slices.Sorted(maps.Keys(s.Given)) {
			fmt.Fprintf(t, "  %s=%s\n", name, cli.Printable(s.Given[name]))
		}
		fmt.Fprintln(t)
		cli.Row(t, "JOB", "STATE", "STARTED", "ENDED", "MORE")
		cli.EachJob(&s.Whole, "", func(j *futago.SessionTree, indent string) {
			cli.Row(t, indent+string(j.Job), jobState(&j.SessionJob)+batch.NextTurn(j), cli.Since(batch.Began(&j.SessionJob)), cli.Since(j.EndedAt), cli.Printable(more(j)))
		})
	})
}

// more says what a job waits for, or what else is known of its end.
func more(j *futago.SessionTree) string {
	if j.State == futago.JobEnded && len(j.Runs) == 1 && j.Runs[0].From != "" {
		return "kept from session " + j.Runs[0].From
	}
	if j.State == futago.JobEnded {
		return j.Detail
	}
	if j.State == futago.JobRunning && !j.Held && len(j.Runs) == 1 && j.Runs[0].Child != "" && j.Runs[0].State == futago.JobRunning {
		return "waits for its session " + j.Runs[0].Child
	}
	const most = 4
	var list []string
	for _, w := range j.Waits[:min(len(j.Waits), most)] {
		list = append(list, waitText(w))
	}
	if n := len(j.Waits) - most; n > 0 {
		list = append(list, fmt.Sprintf("and %d more", n))
	}
	if list == nil {
		return ""
	}
	return "waits for " + strings.Join(list, ", ")
}

func waitText(w futago.JobWait) string {
	switch {
	case w.For == "time":
		return strings.TrimSuffix(w.Until.Local().Format(time.DateTime)+": "+w.Detail, ": ")
	case w.For == "person":
		return "an operator: " + w.Detail
	case w.For == "room":
		return "a slot in " + w.Detail
	case w.Agent:
		return "the agent of node " + string(w.Node)
	case w.For == "run" && w.Node != "":
		return "node " + string(w.Node)
	case w.For == "run":
		return "its session"
	default: // jobs of this and of other sessions
		return w.Detail
	}
}

// sessionVerbCmd is a verb that says all.
type sessionVerbCmd struct {
	Session string       `arg:"" help:"ID of the session, or of a unit for its open or newest one."`
	Job     futago.JobID `arg:"" optional:"" help:"One of its jobs; default is the session itself."`
	Comment string       `short:"m" help:"Reason to record with the job."`
}

// Run does what the command is called.
func (c *sessionVerbCmd) Run(e *cli.Env, k *kong.Context) error {
	return c.operate(e, k, httpapi.Operation{})
}

func (c *sessionVerbCmd) operate(e *cli.Env, k *kong.Context, o httpapi.Operation) error {
	o.Job, o.Verb, o.Comment = c.Job, futago.JobVerb(k.Selected().Name), c.Comment
	later := ""
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		send := func() error {
			return cl.Do(e.Ctx, http.MethodPost, client.SessionsPath+"/"+url.PathEscape(c.Session)+"/operate", cli.NewKey(), o, nil)
		}
		err := send()
		mayBeUnit := futago.CodeOf(err) == futago.CodeNotFound && futago.JobID(c.Session).Valid()
		if mayBeUnit {
			if c.Session, err = sessionToOperate(e, cl, c.Session, o.Verb); err == nil {
				err = send()
			}
		}
		if err == nil && (o.Verb == futago.JobVerbHold || o.Verb == futago.JobVerbSkip) {
			s, _ := cl.Session(e.Ctx, c.Session) // the operation has succeeded in any case
			cli.EachJob(&s.Whole, "", func(j *futago.SessionTree, _ string) {
				if j.Job == c.Job && batch.NextTurn(j) != "" {
					later = " at its next turn, because it has already ended"
				}
			})
		}
		return err
	}, func(t *aligned.Writer, _ struct{}) {
		cli.Row(t, fmt.Sprintf("%s: %s%s. See futago session %s", cmp.Or(string(c.Job), c.Session), o.Verb, later, c.Session))
	})
}

// sessionToOperate returns the only open session of a unit, or else its newest one, unless that is to be stopped.
// It returns any other name as it is.
func sessionToOperate(e *cli.Env, cl *client.Client, name string, verb futago.JobVerb) (string, error) {
	id, err := openSessionOf(e, cl, name)
	if id != name || err != nil || verb == futago.JobVerbStop {
		return id, err
	}
	if newest, err := findSession(e, cl, name); err == nil {
		return newest.ID, nil
	}
	return name, nil
}

type sessionStartCmd struct {
	sessionVerbCmd
	Node     []futago.FacilityID `aliases:"on" help:"Rerun only on this node. Also --on."`
	Fresh    bool                `help:"For a job whose nested session failed: start a new one instead of resuming it."`
	Unknown  bool                `help:"Only while its outcome is unknown, so that a second call repeats nothing."`
	IfFailed bool                `help:"Only while a job of the session has failed, so that a second call repeats nothing."`
}

// Run starts the job.
func (c *sessionStartCmd) Run(e *cli.Env, k *kong.Context) error {
	return c.operate(e, k, httpapi.Operation{Nodes: c.Node, Fresh: c.Fresh, IfUnknown: c.Unknown, IfFailed: c.IfFailed})
}

type sessionStopCmd struct {
	sessionVerbCmd
	Value int `default:"-1" help:"End value to record."`
}

// Run stops the job.
func (c *sessionStopCmd) Run(e *cli.Env, k *kong.Context) error {
	return c.operate(e, k, httpapi.Operation{Value: &c.Value})
}

type sessionEndCmd struct {
	sessionVerbCmd
	Value int `required:"" help:"End value; 0 is normal for most jobs."`
}

// Run ends the job.
func (c *sessionEndCmd) Run(e *cli.Env, k *kong.Context) error {
	return c.operate(e, k, httpapi.Operation{Value: &c.Value})
}
