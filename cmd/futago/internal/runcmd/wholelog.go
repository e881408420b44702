package runcmd

import (
	"encoding/json"
	"errors"
	"io"
	"net/url"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
)

func logPath(run string) string {
	return "/api/v1/runs/" + url.PathEscape(run) + "/log?format=ndjson"
}

// WriteLog prints the output of a run that has a result: its whole log if there is one, and otherwise the ends in the result.
func WriteLog(e *cli.Env, cl *client.Client, run *futago.Run, to *pen) error {
	defer to.end()
	to.stored = true
	if runlog.Needed(run.Result) {
		err := readLog(e, cl, run.Name, to)
		if futago.CodeOf(err) != futago.CodeNotFound {
			return err
		}
		to.paper.Note("%s[the whole log is not available, so this is only its end: %s]", to.prefix, cli.Printable(err.Error()))
	}
	for _, p := range run.Result.Kept() {
		to.write(p)
	}
	return nil
}

// replay prints the log of a run that ended before it was followed, and gives it a listener that is done.
// If the run cannot be read, an ordinary listener reports that.
func (a *Audience) replay(name, prefix string) {
	run, err := a.Client.Run(a.Ctx, name)
	if err != nil || run.Result == nil {
		return
	}
	l := &listener{pen: RunPen(a.Env, a.Paper, name, prefix), stop: func() {}, done: make(chan struct{})}
	l.err = WriteLog(a.Env, a.Client, &run, l.pen)
	close(l.done)
	a.live[name] = l
}

func readLog(e *cli.Env, cl *client.Client, run string, to *pen) error {
	return eachLogLine(e, cl, run, func(line runlog.Line) bool {
		if line.Part != nil {
			to.write(*line.Part)
		} else {
			to.paper.Note("%s[%s]", to.prefix, cli.Printable(line.Missing))
		}
		return to.paper.torn() == nil
	})
}

// eachLogLine passes the lines of a run's log to a function, until that returns false.
func eachLogLine(e *cli.Env, cl *client.Client, run string, use func(runlog.Line) bool) error {
	body, err := cl.Download(e.Ctx, logPath(run), nil)
	if err != nil {
		return err
	}
	defer body.Close()
	for lines := json.NewDecoder(body); ; {
		var line runlog.Line
		err := lines.Decode(&line)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil || !use(line) {
			return err
		}
	}
}

// CopyLog writes a run's log to standard output as the node wrote it. It writes what
// there is of an incomplete log, and then fails, so that no script takes that for the whole.
func CopyLog(e *cli.Env, cl *client.Client, run string) error {
	var place futago.OutputPlace
	var lost uint64
	var errWrite error
	why := "only its start and its end were kept"
	err := eachLogLine(e, cl, run, func(line runlog.Line) bool {
		if line.Part == nil {
			why = line.Missing
			return true
		}
		lost += place.Pass(line.Part)
		_, errWrite = e.Out.Write(line.Part.Data)
		return errWrite == nil
	})
	if err = errors.Join(err, errWrite); err != nil || lost == 0 {
		return err
	}
	return futago.Errorf(futago.CodeConflict, "the log of %s lacks %d bytes: %s", run, lost, why)
}

// NoteEarlierRun names the previous run of a job on the same node, if the job has had several orders.
func NoteEarlierRun(e *cli.Env, cl *client.Client, to *paper, top *futago.SessionTree, run *futago.Run) {
	order, repeated := run.Batch.Order, false
	cli.EachJob(top, "", func(j *futago.SessionTree, _ string) {
		repeated = repeated || (string(j.Job) == order.Job && j.Orders > 1)
	})
	if !repeated {
		return
	}
	page, err := cl.Runs(e.Ctx, futago.RunQuery{Facility: run.Facility, Before: run.ID, Limit: futago.MaxPage})
	if err != nil {
		to.Note("the earlier runs of %s cannot be listed: %s", order.Job, cli.Printable(err.Error()))
	}
	for i := range page.Runs {
		earlier := &page.Runs[i]
		if earlier.Batch.Order.Session == order.Session && earlier.Batch.Order.Job == order.Job {
			to.Note("%s@%s ran before; see futago runs show --log %s", order.Job, run.Facility, earlier.Name)
			return
		}
	}
}
