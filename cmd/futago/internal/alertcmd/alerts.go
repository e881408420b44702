package alertcmd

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
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

const alertsPath = "/api/v1/alerts"

// AlertingCmds are the commands of alerts and notifications.
type AlertingCmds struct {
	Alert      alertCmd                      `cmd:"" aliases:"alerts" help:"List, explain, acknowledge and silence alerts."`
	Channel    channelCmd                    `cmd:"" aliases:"channels" set:"kind=channel" help:"Where notifications are sent."`
	Route      cli.KindCmd[alert.Route]      `cmd:"" aliases:"routes" set:"kind=route" help:"Which alerts go to which channels."`
	Silence    silenceCmd                    `cmd:"" aliases:"silences" set:"kind=silence" help:"Silences and maintenance windows."`
	Dependency cli.KindCmd[alert.Dependency] `cmd:"" aliases:"dependencies" set:"kind=dependency" help:"Which nodes are reached through which."`
}

type channelCmd struct {
	cli.KindCmd[notify.Channel]
	Test channelTestCmd `cmd:"" help:"Send a test message now."`
}

type channelTestCmd struct {
	Name string `arg:"" help:"Name of the channel."`
}

// Run sends the test message.
func (c *channelTestCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		return cl.Do(e.Ctx, http.MethodPost, cli.ObjectPath(notify.Channels.Info, c.Name)+"/test", "", nil, nil)
	}, func(t *aligned.Writer, _ struct{}) { cli.Row(t, "Channel "+c.Name+" accepted the test message.") })
}

type alertCmd struct {
	List          alertListCmd    `cmd:"" default:"withargs" help:"List open alerts, worst first."`
	Scopes        alertScopesCmd  `cmd:"" help:"Count each scope's nodes by their worst alert."`
	Why           alertWhyCmd     `cmd:"" aliases:"show" help:"Show who was notified and when, or what withheld the notification."`
	Acknowledge   alertOperateCmd `cmd:"" aliases:"ack" help:"Take ownership, and stop reminders and escalation."`
	Unacknowledge alertOperateCmd `cmd:"" aliases:"unack" help:"Remove an acknowledgement."`
	Comment       alertOperateCmd `cmd:"" help:"Add a comment."`
	Silence       alertOperateCmd `cmd:"" help:"Withhold notifications for a time, also if the problem recurs."`
	Unsilence     alertOperateCmd `cmd:"" help:"End the silences that alert silence created."`
	Resolve       alertOperateCmd `cmd:"" help:"Resolve an alert that no event will clear."`
}

type alertFilter struct {
	On       string `help:"Only alerts of this node or scope."`
	Name     string `help:"Only alerts of this monitor or rule; * and ? are wildcards."`
	Priority string `help:"Only critical, warning or unknown alerts."`
}

// fetch reads pages until it has limit alerts or all of them.
func (f alertFilter) fetch(e *cli.Env, c *client.Client, resolved bool, limit int) (alert.Page, error) {
	all := alert.Page{Alerts: []alert.Alert{}}
	for {
		var page alert.Page
		err := c.Get(e.Ctx, alertsPath, url.Values{
			"on": {f.On}, "name": {f.Name}, "priority": {f.Priority}, "resolved": {fmt.Sprint(resolved)},
			"cursor": {fmt.Sprint(all.Next)}, "limit": {fmt.Sprint(min(limit-len(all.Alerts), futago.MaxPage))},
		}, &page)
		all = alert.Page{Alerts: append(all.Alerts, page.Alerts...), Next: page.Next, Scopes: append(all.Scopes, page.Scopes...)}
		if err != nil || all.Next == 0 || len(all.Alerts) >= limit {
			return all, err
		}
	}
}

type alertListCmd struct {
	alertFilter
	Resolved bool `help:"List resolved alerts, newest first."`
	Limit    int  `short:"n" default:"200" help:"List at most this many."`
}

// Run lists alerts.
func (c *alertListCmd) Run(e *cli.Env) error {
	e.Fit = true
	return cli.Call(e, func(cl *client.Client, out *alert.Page) (err error) {
		if *out, err = c.fetch(e, cl, c.Resolved, c.Limit); err == nil {
			cli.WarnIfLeaderless(e, cl)
		}
		return err
	}, func(t *aligned.Writer, page alert.Page) {
		if len(page.Alerts) == 0 {
			cli.Row(t, "No alerts.")
			return
		}
		cli.Row(t, "ID", "PRIORITY", cli.Zoned("SINCE"), "ALERT", "STATE", "MESSAGE")
		for _, a := range page.Alerts {
			p, state := a.LastProblem(), briefState(a)
			if a.Worst.Rank() > p.Priority.Rank() {
				state += ", was " + string(a.Worst)
			}
			cli.Row(t, a.ID, p.Priority, a.Since.Local().Format(time.DateTime), cli.Printable(a.Title()), cli.Printable(state), cli.Printable(p.Message))
		}
		if page.Next != 0 {
			cli.Row(t, "There are more; raise --limit or add a filter.")
		}
	})
}

// briefState keeps a receiver's long reply from widening the table. The alert's details have all of it.
func briefState(a alert.Alert) string {
	clip := func(text string, width int) string {
		if r := []rune(text); len(r) > width {
			return string(r[:width-1]) + "…"
		}
		return text
	}
	a.Withheld, a.Delayed, a.Outcomes = clip(a.Withheld, 70), clip(a.Delayed, 70), slices.Clone(a.Outcomes)
	for i, o := range a.Outcomes {
		a.Outcomes[i].Error = clip(o.Error, max(25, 64/len(a.Outcomes)))
	}
	return a.Status()
}

type alertScopesCmd struct{}

// Run prints the status grid.
func (*alertScopesCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]alert.ScopeStatus) error {
		page, err := alertFilter{}.fetch(e, cl, false, 1)
		if err == nil {
			cli.WarnIfLeaderless(e, cl)
		}
		*out = append([]alert.ScopeStatus{}, page.Scopes...)
		return err
	}, func(t *aligned.Writer, scopes []alert.ScopeStatus) {
		cli.Row(t, "SCOPE", "CRITICAL", "WARNING", "UNKNOWN", "OK", "NOT MONITORED")
		for _, s := range scopes {
			cli.Row(t, s.Scope, s.Nodes[alert.Critical], s.Nodes[alert.Warning], s.Nodes[alert.Unknown], s.Nodes[alert.OK], s.Nodes[alert.NotMonitored])
		}
	})
}

type alertWhyCmd struct {
	ID uint64 `arg:"" help:"ID of the alert."`
}

// Run prints an alert's history.
func (c *alertWhyCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *alert.Alert) error {
		return cl.Get(e.Ctx, fmt.Sprint(alertsPath, "/", c.ID), nil, out)
	}, func(t *aligned.Writer, a alert.Alert) {
		cli.RowsOf(t, fmt.Sprint("Alert ", a.ID), a.Title(), "Priority", string(a.Priority), "State", a.Status(), "Message", a.Message)
		var labels []string
		for _, name := range slices.Sorted(maps.Keys(a.Labels)) {
			labels = append(labels, alert.LabelPair(name, a.Labels[name]))
		}
		cli.RowsOf(t, "Labels", strings.Join(labels, ", "))
		for _, o := range a.Outcomes {
			cli.RowsOf(t, "Channel "+o.Channel, strings.TrimSuffix(o.State+": "+o.Error, ": "))
		}
		for _, p := range a.Protections {
			cli.RowsOf(t, "Held by", p.Describe(time.Local))
		}
		if a.Detail != "" {
			cli.Row(t)
			for line := range strings.SplitSeq(strings.TrimSpace(a.Detail), "\n") {
				cli.Row(t, cli.Printable(line))
			}
		}
		cli.Row(t)
		for _, h := range a.History {
			cli.Row(t, h.At.Local().Format(time.DateTime), cli.Printable(h.Text))
		}
	})
}

type alertOperateCmd struct {
	IDs []uint64 `arg:"" optional:"" name:"id" help:"IDs of alerts. Without any, use a filter or --all."`
	alertFilter
	All     bool            `help:"All open alerts."`
	Owner   string          `help:"Who takes care of it. Default: you."`
	Comment string          `short:"m" help:"A comment for the alert's history."`
	For     futago.Duration `help:"How long the acknowledgement or silence lasts. A silence needs it." placeholder:"DURATION"`
}

// Run applies the action that the subcommand is named after.
func (c *alertOperateCmd) Run(e *cli.Env, k *kong.Context) error {
	if filtered := c.All || cmp.Or(c.On, c.Name, c.Priority) != ""; filtered == (len(c.IDs) > 0) {
		return futago.Errorf(futago.CodeInvalid, "select alerts either by ID or with --on, --name, --priority or --all")
	}
	silences := k.Selected().Name == alert.ActionSilence && len(c.IDs) == 0
	var ahead alert.Silence
	return cli.Call(e, func(cl *client.Client, ids *[]uint64) error {
		*ids = append([]uint64{}, c.IDs...)
		if len(c.IDs) == 0 {
			page, err := c.fetch(e, cl, false, alert.MaxLive+1)
			if err != nil {
				return err
			}
			for _, a := range page.Alerts {
				*ids = append(*ids, a.ID)
			}
		}
		if silences && len(*ids) == 0 {
			return (&silenceAddCmd{alertFilter: c.alertFilter, All: c.All, For: c.For, Comment: c.Comment}).create(e, cl, &ahead)
		} else if silences {
			fmt.Fprintln(e.Err, "This silences only the alerts that are open now. To cover new ones too, use futago silence add.")
		}
		done := 0
		var refusal error // of some alerts, which holds up no others
		for chunk := range slices.Chunk(*ids, alert.MaxSignals) {
			op := alert.Operation{Action: k.Selected().Name, IDs: chunk, Owner: c.Owner, Comment: c.Comment, For: c.For}
			err := cl.Do(e.Ctx, http.MethodPost, alertsPath+"/operations", cli.NewKey(), op, nil)
			if fact.Is(fact.Of(err), inputfact.AlertsOweWork) {
				refusal = err
			} else if err != nil && done > 0 {
				return futago.Errorf(futago.CodeUnknown, "stopped after %d of %d alerts", done, len(*ids)).Wrap(err)
			} else if err != nil {
				return err
			}
			done += len(chunk)
		}
		return refusal
	}, func(t *aligned.Writer, ids []uint64) {
		cli.Row(t, fmt.Sprint("Alerts updated: ", len(ids)))
		if ahead.Name != "" {
			printSilence(t, ahead)
		}
	})
}
