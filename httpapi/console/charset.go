package console

import (
	"context"
	"net/url"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/text/charset"
)

// shownRun is a run with the character set of its node.
type shownRun struct {
	futago.Run
	charset string
}

func (c *console) shownRun(ctx context.Context, name string) (shownRun, error) {
	run, err := c.o.Services.Runs.Run(ctx, name)
	if err != nil {
		return shownRun{}, err
	}
	x, err := c.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return shownRun{}, err
	}
	n, _ := x.Node(run.Facility)
	return shownRun{run, charset.OfNode(n.Variables)}, nil
}

// LogURL is where the run's whole log is, or "" if its result has all of it.
func (r shownRun) LogURL() string {
	if !runlog.Needed(r.Result) {
		return ""
	}
	return "/api/v1/runs/" + url.PathEscape(r.Name) + "/log"
}

// Charset is that of the output, or "" if its node declares none.
func (r shownRun) Charset() string { return r.charset }

// Decoded converts the text of a stream for display.
func (r shownRun) Decoded(raw futago.Output, o output) output {
	return o.with(charset.Document(charset.Kept(raw, r.charset), r.charset))
}
