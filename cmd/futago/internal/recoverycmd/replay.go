package recoverycmd

import (
	"fmt"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/recovery/replay"
	"github.com/futago/futago/internal/text/aligned"
)

type ReplayCmd struct {
	Path string `arg:"" help:"Stopped data directory, or backup, of the manager whose history was abandoned." placeholder:"DIR|FILE"`
	Yes  bool   `help:"Import the events; the default is a dry run."`
}

// Help says when, and shows the steps.
func (*ReplayCmd) Help() string {
	return "Imports the events that one manager recorded before the cluster continued without it (futago seize). Each is imported once, " +
		"marked as replayed. Differing settings, and the alerts that those events would raise or end, are only listed, in a report beside PATH. After an interruption, repeat the command. " +
		"See futago help reference-recovery.\n\n" + cli.Examples(
		"futago replay /var/lib/futago.lost          # what there is to import",
		"futago replay /var/lib/futago.lost --yes",
		"futago replay plant1-a.tar.gz --yes         # where only a backup is left",
	)
}

// Run talks to the cluster as all commands do, and reads the history here.
func (c *ReplayCmd) Run(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	g := *e.Global
	if g.LogLevel == "info" {
		g.LogLevel = "warn" // the steps of the work are the daemons' news
	}
	h, err := replay.Open(e.Ctx, c.Path, cl, g.Logger())
	if err != nil {
		return err
	}
	defer h.Close()
	o := replay.Options{Send: c.Yes}
	told := time.Now()
	o.Progress = func(done, total uint64) {
		if time.Since(told) > 5*time.Second {
			told = time.Now()
			fmt.Fprintf(e.Err, "%d of %d events\n", done, total)
		}
	}
	r, err := replay.Run(e.Ctx, h, cl, o)
	if err != nil {
		return err
	}
	return e.Print(r, func(t *aligned.Writer) {
		r.Table(t)
		switch {
		case r.DryRun:
			fmt.Fprintf(t, "\nNothing was changed. To import the events: futago replay %s --yes\n", c.Path)
		case len(r.Files) > 0:
			fmt.Fprintf(t, "\nReport: %s\n        %s\n", r.Files[1], r.Files[0])
		case r.Replay.Ended:
			fmt.Fprintf(t, "\nThis history was already imported on %s.\n", r.Replay.At.Local().Format(time.DateTime))
		}
	})
}
