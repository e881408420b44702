package alertcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

type silenceCmd struct {
	cli.KindCmd[alert.Silence]
	Add silenceAddCmd `cmd:"" help:"Silence current and future alerts for a duration."`
}

type silenceAddCmd struct {
	alertFilter
	All     bool            `help:"Every alert."`
	For     futago.Duration `required:"" help:"How long it lasts." placeholder:"DURATION"`
	From    string          `help:"When it starts (local, or RFC 3339). Default: now." placeholder:"TIME"`
	Comment string          `short:"m" help:"The reason."`
}

// Help shows examples.
func (*silenceAddCmd) Help() string {
	return cli.Examples(`futago silence add --on web1 --for 2h -m "kernel update"`, `futago silence add --on SHOP --from "2027-01-31 23:00" --for 6h`)
}

// Run creates the silence.
func (c *silenceAddCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *alert.Silence) error { return c.create(e, cl, out) }, printSilence)
}

func printSilence(t *aligned.Writer, s alert.Silence) {
	cli.Row(t, "Silence "+s.Name+" lasts until "+cli.Shortly(s.Until)+". To end it: futago silence remove "+s.Name)
}

func (c *silenceAddCmd) create(e *cli.Env, cl *client.Client, s *alert.Silence) error {
	start, valid := time.Now(), true
	if c.From != "" {
		start, valid = textfile.Time(c.From, time.Local)
		s.From = start
	}
	s.Until, s.Comment = start.Add(c.For.D()).Round(time.Second), c.Comment
	switch {
	case !c.All && c.alertFilter == alertFilter{}:
		return futago.Errorf(futago.CodeInvalid, "select alerts with --on, --name, --priority or --all")
	case c.For <= 0:
		return futago.Errorf(futago.CodeInvalid, "a silence needs --for with a positive duration, such as 2h")
	case !valid:
		return futago.Errorf(futago.CodeInvalid, "--from: %q is not a valid time", c.From).WithAction("write it like 2027-01-31 23:00")
	case s.Until.Before(time.Now()):
		return futago.Errorf(futago.CodeInvalid, "the silence would have ended at %s", cli.Shortly(s.Until))
	}
	if c.On != "" {
		s.On = []futago.FacilityID{futago.FacilityID(c.On)}
	}
	if c.Name != "" {
		s.Alerts = []string{c.Name}
	}
	if c.Priority != "" {
		s.Priorities = []alert.Priority{alert.Priority(c.Priority)}
	}
	s.Name = fmt.Sprintf("%.50s-%.8s", cmp.Or(c.On, "silence"), cli.NewKey())
	s.Temporary = true // apply does not prune it
	return cl.Do(e.Ctx, http.MethodPut, cli.ObjectPath(alert.Silences.Info, s.Name), cli.NewKey(), s, nil)
}
