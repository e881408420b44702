package jobcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/unixscript"
)

type jobsAddCmd struct {
	Name      futago.JobID      `arg:"" help:"Name of the unit, and of its trigger."`
	Command   []string          `arg:"" help:"After --: a program and its arguments, or one quoted line for the shell."`
	On        string            `required:"" help:"Node or scope where it runs." placeholder:"NODE"`
	Cron      string            `help:"When it starts, as in a crontab. Without it, only futago job run starts it." placeholder:"SCHEDULE"`
	TimeZone  string            `help:"Time zone of the schedule; the default is the site's." placeholder:"ZONE"`
	User      string            `help:"User to run as; the default is the agent's."`
	Timeout   time.Duration     `help:"Stop it after this long, as a failure."`
	Shell     string            `help:"Interpreter of the command; the default is bash, if the node has it."`
	Directory string            `name:"in" help:"Working directory; the default is the user's home." placeholder:"DIRECTORY"`
	Env       map[string]string `mapsep:"none" help:"An environment variable. Repeat it for more." placeholder:"NAME=VALUE"`
	IfBusy    string            `enum:",skip,wait" default:"" help:"If it is due while it still runs: skip, or wait. By default it waits only if every run counts."`
}

// Help shows examples.
func (*jobsAddCmd) Help() string {
	return "It creates an ordinary unit and trigger. Change them with futago job edit and futago trigger edit.\n\n" + cli.Examples(
		`futago job add backup --on db2 --cron "0 2 * * *" --user shop --timeout 1h -- backup.sh`,
		`futago job add sync --on web1 --cron "*/5 * * * *" -- 'cd /srv/site && git pull'`,
	)
}

// Run adds the job, and says when it starts and who is told of a failure.
func (c *jobsAddCmd) Run(e *cli.Env) error {
	add := batch.Addition{
		Name: c.Name, On: c.On, Command: commandLine(c.Command), Cron: c.Cron, TimeZone: c.TimeZone, User: c.User,
		Timeout: futago.Duration(c.Timeout), Shell: c.Shell, Directory: c.Directory, Env: c.Env, IfBusy: c.IfBusy,
	}
	if unit := add.Unit(); unit.Validate() != nil {
		return unit.Validate()
	}
	var site sitezone.Zone
	return cli.Call(e, func(cl *client.Client, out *batch.Added) error {
		site = cli.SiteZone(e, cl)
		if site == "" {
			add.TimeZone = cmp.Or(add.TimeZone, sitezone.OfHost())
		}
		if site.Or(add.TimeZone) == "" {
			return futago.Errorf(futago.CodeInvalid, "the name of this host's time zone is unknown").WithAction("give one with --time-zone, like Asia/Tokyo")
		}
		err := cl.Do(e.Ctx, http.MethodPost, batch.AdditionsPath, cli.NewKey(), add, out)
		for _, w := range out.Doubts {
			fmt.Fprintf(e.Err, "Warning: %s\n", cli.Printable(w))
		}
		return err
	}, func(t *aligned.Writer, added batch.Added) {
		cli.Row(t, fmt.Sprintf("Job %s runs on %s.%s", c.Name, cli.Printable(c.On), e.Did()))
		add.TimeZone = site.Or(add.TimeZone)
		cli.Row(t, nextStartOfAdded(&add, &added))
		if len(added.Channels) == 0 {
			cli.Row(t, "Nobody would be notified of a failure, because no route selects it. See futago help --manual alerts.")
		} else {
			cli.Row(t, fmt.Sprintf("A failure would be sent to %s.", cli.Printable(strings.Join(added.Channels, ", "))))
		}
	})
}

func nextStartOfAdded(add *batch.Addition, added *batch.Added) string {
	switch {
	case add.Cron == "":
		return fmt.Sprintf("Start it with futago job run %s --follow", add.Name)
	case added.Disabled:
		return fmt.Sprintf("Its trigger stays disabled. Enable it with futago trigger enable %s", add.Name)
	case added.Next.IsZero():
		return "It is not due within ten years."
	}
	return fmt.Sprintf("Next start: %s, by its schedule in %s.", cli.Shortly(added.Next), add.TimeZone)
}

// commandLine returns a single word as it is, and quotes several so that each stays one argument.
func commandLine(words []string) string {
	if len(words) == 1 {
		return words[0]
	}
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = unixscript.Word(word)
	}
	return strings.Join(quoted, " ")
}
