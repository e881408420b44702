package eventcmd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/event/late"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type EventsCmd struct {
	Text     []string `arg:"" optional:"" help:"Words to search for; also \"a phrase\", word*, *word, NOT word and OR."`
	From     string   `help:"Events from this time on (RFC 3339, or a duration like 15m ago)."`
	To       string   `help:"Events before this time."`
	Kind     []string `help:"syslog, snmptrap, customtrap, internal."`
	Severity string   `help:"At least this severe (emerg … debug)."`
	Source   string   `help:"From this address or prefix."`
	Host     string   `help:"Only events whose message names this host."`
	Facility []string `aliases:"on" help:"From this node, or from the nodes of this scope; UNREGISTERED for no known node. Also --on." placeholder:"ID"`
	Limit    int      `short:"n" default:"50" help:"Maximum number of events."`
	Before   uint64   `help:"Only events older than this ID, for the next page." placeholder:"NUMBER"`
	Late     bool     `help:"List the events that arrived after --to, and belong to the period by their sender's time."`
	All      bool     `help:"List every matching event, oldest first, instead of one page."`
	CSV      bool     `name:"csv" help:"Write every matching event as CSV."`
	Follow   bool     `short:"f" help:"Print events as they are recorded, until interrupted."`
	noteFlags
}

// Help shows examples.
func (*EventsCmd) Help() string {
	return cli.Examples(
		"futago events --from 15m --severity err",
		"futago events link down --source 192.0.2.0/24",
		"futago events -f --kind snmptrap -o json",
		"futago events --facility web1,db2 --from 24h",
		"futago events 'deny -guest' --from 24h --csv > denied.csv",
	)
}

// query turns the flags into a query.
func (c *EventsCmd) query(now time.Time) (q futago.EventQuery, err error) {
	q = futago.EventQuery{Host: c.Host, Text: strings.Join(c.Text, " "), Limit: c.Limit, Before: c.Before, Late: c.Late}
	if q.From, q.To, err = cli.ParsePeriod(c.From, c.To, now); err != nil {
		return q, err
	}
	for _, s := range c.Kind {
		k, err := futago.ParseKind(s)
		if err != nil {
			return q, err
		}
		q.Kinds = append(q.Kinds, k)
	}
	if c.Facility != nil {
		q.Facilities = cli.Facilities(c.Facility)
	}
	if c.Severity != "" {
		s, err := futago.ParseSeverity(c.Severity)
		if err != nil {
			return q, err
		}
		q.MaxSeverity = &s
	}
	if c.Source != "" {
		if q.Source, err = futago.ParsePrefix(c.Source); err != nil {
			return q, err
		}
	}
	return q, nil
}

// Run lists one page, or follows.
func (c *EventsCmd) Run(e *cli.Env) error {
	c.noteSearch(e)
	q, err := c.query(time.Now())
	if err != nil {
		return err
	}
	if c.Follow && c.given() {
		return futago.Errorf(futago.CodeInvalid, "--follow cannot be combined with --confirm, --unconfirm or --comment")
	}
	if (c.All || c.CSV) && (c.Follow || c.given()) {
		return futago.Errorf(futago.CodeInvalid, "--all and --csv cannot be combined with --follow, --confirm, --unconfirm or --comment")
	}
	if c.Follow {
		return c.follow(e, q)
	}
	if c.All || c.CSV {
		return c.export(e, q)
	}
	return cli.Call(e, func(cl *client.Client, out *futago.EventPage) (err error) {
		*out, err = c.page(e, cl, q)
		if err == nil {
			explainMisses(e, cl, q, len(out.Events) == 0 && out.Complete)
		}
		return err
	}, func(t *aligned.Writer, p futago.EventPage) {
		eventHeader(t)
		for _, ev := range p.Events {
			eventRow(t, ev)
		}
		if p.Next > 0 {
			fmt.Fprintf(t, "\nMore: --before %d\n", p.Next)
		}
		if !p.Complete {
			fmt.Fprintln(t, "The search timed out; the next page continues it.")
		}
	})
}

func eventHeader(t *aligned.Writer) {
	cli.Row(t, "ID", cli.Zoned("TIME"), "SEVERITY", "KIND", "SOURCE", "NODE", "SEEN BY", "COUNT", "MESSAGE")
}

// explainMisses says on standard error what a search may have missed.
func explainMisses(e *cli.Env, cl *client.Client, q futago.EventQuery, empty bool) {
	if at := late.First(e.Ctx, q, cl.WithoutWarnings().Events); !at.IsZero() {
		fmt.Fprintf(e.Err, "Note: %s; add --late to list them.\n", fact.Text(clusterfact.LateEvents.New(at.Local().Format(time.DateTime))))
	}
	if empty && q.Text != "" && !strings.Contains(q.Text, "*") && e.Global.Output != "json" {
		fmt.Fprintln(e.Err, "Only whole words match. '*word' also searches inside words.")
	}
}

func eventRow(t *aligned.Writer, ev futago.Event) {
	host := "-" // an event of Futago itself comes from no address
	if ev.Trap.Source.IsValid() {
		host = ev.Trap.Source.Addr().String()
	} else if ev.Trap.Custom != nil { // a log record
		host = cli.Printable(ev.Trap.Host)
	}
	if ev.Trap.Host != "" && ev.Trap.Host != host {
		host += " (" + cli.Printable(ev.Trap.Host) + ")"
	}
	message := cli.Printable(trapview.Marked(&ev.Trap))
	if sent := trapview.DifferingTime(&ev.Trap, ev.At); !sent.IsZero() {
		message += " [sender's time " + sent.Local().Format(time.DateTime) + "]"
	}
	cli.Row(t, ev.ID, ev.At.Local().Format("01-02 15:04:05.000"), ev.Trap.Severity, cli.Printable(trapview.Kind(&ev.Trap)), host, nodesOf(ev), seenBy(ev), ev.Count, message)
}

// nodesOf names the nodes that an event is from.
func nodesOf(ev futago.Event) string {
	if slices.Contains(ev.Facilities, futago.ScopeUnregistered) {
		return "-"
	}
	return cli.Spaced(ev.Facilities)
}

func seenBy(ev futago.Event) string {
	var s []string
	for _, r := range ev.Receipts {
		s = append(s, string(r.Member))
	}
	seen := strings.Join(s, ",")
	if ev.Reason == futago.ReasonReplayed {
		seen += " (replayed)"
	}
	return seen
}

// replayed tells what of an event came from another history, and when.
func replayed(ev futago.Event) string {
	what := "some receipts were"
	if ev.Reason == futago.ReasonReplayed {
		what = "the event was"
	}
	return fmt.Sprintf("%s imported from another history on %s", what, ev.Replayed.Local().Format(time.DateTime))
}

// follow prints what comes. A manager that does not answer at all is told at
// once; one that goes away later is waited for.
func (c *EventsCmd) follow(e *cli.Env, q futago.EventQuery) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	newest := q
	newest.Limit = 1
	p, err := cl.Events(e.Ctx, newest)
	if err != nil {
		return err
	}
	if len(p.Events) > 0 {
		q.After = p.Events[0].ID
	}
	t := aligned.NewWriter(e.Out)
	return cl.Follow(e.Ctx, q, func(ev futago.Event) error {
		if e.Global.Output == "json" {
			return cli.PrintRecord(e, ev)
		}
		eventRow(t, ev)
		return t.Flush()
	})
}

type EventCmd struct {
	ID   uint64   `arg:"" help:"ID of the event, from futago events."`
	More []uint64 `arg:"" optional:"" help:"Further events to confirm or comment on."`
	noteFlags
}

// Help shows examples.
func (*EventCmd) Help() string { return cli.Examples("futago event 4711", "futago event 4711 -o json") }

// Run shows all that is known of one event.
func (c *EventCmd) Run(e *cli.Env) error {
	if c.given() || len(c.More) > 0 {
		return c.note(e)
	}
	return cli.Call(e, func(cl *client.Client, out *notedEvent) error { return c.fetch(e, cl, out) }, func(t *aligned.Writer, noted notedEvent) {
		ev := noted.Event
		cli.Row(t, "Event", ev.ID)
		cli.Row(t, "Message", cli.Printable(trapview.Marked(&ev.Trap)))
		noteRows(t, noted.Note)
		if c := ev.Trap.Custom; c != nil && !ev.Trap.Source.IsValid() {
			cli.Row(t, "Kind", cli.Printable(fmt.Sprintf("log record from %s, monitor %s", c.Msg, c.Key)))
		} else if own := ev.Trap.Own; own != nil {
			cli.Row(t, "Kind", cli.Printable(fmt.Sprintf("report of manager %s, topic %s", own.Member, own.Topic)))
			cli.Row(t, "Severity", ev.Trap.Severity)
			cli.Row(t, "Time", cli.Since(ev.At))
			return
		} else {
			cli.Row(t, "Kind", fmt.Sprintf("%s over %s from %s", ev.Trap.Kind, ev.Trap.Transport, ev.Trap.Source))
		}
		cli.Row(t, "Node", nodesOf(ev))
		cli.Row(t, "Severity", ev.Trap.Severity)
		cli.Row(t, "Occurred", fmt.Sprintf("%d times, %d copies received; deduplication result: %s", ev.Count, ev.Copies, ev.Reason))
		for _, r := range ev.Receipts {
			cli.Row(t, "Received by "+string(r.Member), fmt.Sprintf("%d times, first %s, last %s", r.Count,
				r.First.Local().Format(time.RFC3339Nano), r.Last.Local().Format(time.RFC3339Nano)))
		}
		if !ev.Replayed.IsZero() {
			cli.Row(t, "Replayed", replayed(ev))
		}
		if ev.Trap.Problem != "" {
			cli.Row(t, "Problem", cli.Printable(ev.Trap.Problem))
		}
		detail, err := json.MarshalIndent(struct {
			Syslog *futago.SyslogFields `json:"syslog,omitempty"`
			SNMP   *futago.SNMPFields   `json:"snmp,omitempty"`
			Custom *futago.CustomFields `json:"custom,omitempty"`
		}{ev.Trap.Syslog, ev.Trap.SNMP, ev.Trap.Custom}, "", "  ")
		if err == nil {
			for i, line := range strings.Split(string(detail), "\n") {
				cli.Row(t, []string{"Fields", ""}[min(i, 1)], cli.Printable(line))
			}
		}
		cli.Row(t, "Raw", fmt.Sprintf("%q", ev.Trap.Raw))
	})
}

// noteSearch says that a single word is searched for, if it looks like a subcommand or an ID.
// Released versions search for any word, so it cannot be refused.
func (c *EventsCmd) noteSearch(e *cli.Env) {
	if len(c.Text) != 1 {
		return
	}
	word := c.Text[0]
	_, notID := strconv.ParseUint(word, 10, 64)
	switch {
	case notID == nil:
		fmt.Fprintf(e.Err, "Searching for the text %s. futago event show %[1]s shows the event with that ID.\n", word)
	case program.IsVerb(word):
		fmt.Fprintf(e.Err, "Searching for the text %q. The subcommands of events are list and show.\n", word)
	}
}
