package main

import (
	"encoding/json"
	"errors"
	"io"
	"net/url"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/run/runlog"
)

func logPath(run, format string) string {
	return "/api/v1/runs/" + url.PathEscape(run) + "/log?format=" + format
}

// writeLog prints the output of a run that has a result: its whole log if there is one, and otherwise the ends in the result.
func writeLog(e *env, cl *client.Client, run *futago.Run, to *pen) error {
	defer to.end()
	to.stored = true
	if runlog.Needed(run.Result) {
		err := readLog(e, cl, run.Name, to)
		olderManager := futago.CodeOf(err) == futago.CodeNotFound
		if !olderManager {
			return err
		}
	}
	for _, p := range run.Result.Kept() {
		to.write(p)
	}
	return nil
}

// replay prints the log of a run that ended before it was followed, and gives it a listener that is done.
// If the run cannot be read, an ordinary listener reports that.
func (a *audience) replay(name, prefix string) {
	run, err := a.client.Run(a.ctx, name)
	if err != nil || run.Result == nil {
		return
	}
	l := &listener{pen: a.runPen(a.paper, name, prefix), stop: func() {}, done: make(chan struct{})}
	l.err = writeLog(a.env, a.client, &run, l.pen)
	close(l.done)
	a.live[name] = l
}

func readLog(e *env, cl *client.Client, run string, to *pen) error {
	body, err := cl.Download(e.ctx, logPath(run, "ndjson"), nil)
	if err != nil {
		return err
	}
	defer body.Close()
	for lines := json.NewDecoder(body); to.paper.torn() == nil; {
		var line runlog.Line
		err := lines.Decode(&line)
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case line.Part != nil:
			to.write(*line.Part)
		default:
			to.paper.note("%s[%s]", to.prefix, printable(line.Missing))
		}
	}
	return nil
}

// copyLog writes a run's log to standard output as the node wrote it.
func copyLog(e *env, cl *client.Client, run string) error {
	body, err := cl.Download(e.ctx, logPath(run, "text"), nil)
	if err != nil {
		return err
	}
	defer body.Close()
	_, err = io.Copy(e.out, body)
	return err
}
