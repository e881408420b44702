package recoverycmd

import (
	"fmt"
	"net/http"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/text/aligned"
)

// RetentionCmds are the commands that delete history.
type RetentionCmds struct {
	Destination    destinationCmd                        `cmd:"" aliases:"destinations" set:"kind=destination" help:"External stores that receive a copy of the samples or events."`
	BackupSchedule cli.KindCmd[retention.BackupSchedule] `cmd:"" aliases:"backup-schedules" set:"kind=backup schedule" help:"Backups that the leader writes to a directory at intervals."`
	Retention      cli.KindCmd[retention.HistoryPolicy]  `cmd:"" set:"kind=retention policy" help:"How long the history is kept, and how large it may grow."`
	Purge          purgeCmd                              `cmd:"" help:"Delete old events now, also on a cluster that has stopped for lack of space."`
}

type purgeCmd struct {
	Before     string        `required:"" help:"Delete the events that arrived before this time, or this long ago."`
	Kind       []futago.Kind `help:"Only events of these kinds."`
	Severities []string      `help:"Only events of exactly these severities."`
	NoArchive  bool          `help:"Do not write them to the retention policy's archive."`
	DryRun     bool          `help:"Only count them."`
	Yes        bool          `help:"Confirm the deletion, which cannot be undone."`
}

// Help gives examples.
func (*purgeCmd) Help() string {
	return cli.Examples("futago purge --before 720h --dry-run", "futago purge --before 24h --severities debug,info --yes")
}

// Run repeats the request until the manager has reached the end.
func (c *purgeCmd) Run(e *cli.Env) error {
	before, err := cli.ParseTime(c.Before, time.Now())
	if err != nil {
		return err
	}
	if !c.Yes && !c.DryRun {
		return futago.Errorf(futago.CodeInvalid, "nothing was deleted").WithAction("add --dry-run to count the events, or --yes to delete them")
	}
	req := retention.PurgeRequest{
		Kinds: c.Kind, Severities: c.Severities, Before: before, DryRun: c.DryRun, NoArchive: c.NoArchive,
	}
	return cli.Call(e, func(cl *client.Client, total *retention.PurgeResult) error {
		for {
			var step retention.PurgeResult
			err := cl.Do(e.Ctx, http.MethodPost, retention.PurgePath, cli.NewKey(), req, &step)
			total.Events += step.Events
			req.From = step.Next
			if err != nil || step.Next == 0 {
				return err
			}
		}
	}, func(t *aligned.Writer, total retention.PurgeResult) {
		verb := "Deleted"
		if c.DryRun {
			verb = "Would delete"
		}
		cli.Row(t, fmt.Sprintf("%s %d events from before %s.", verb, total.Events, before.Local().Format(time.DateTime)))
	})
}
