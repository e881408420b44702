package alerting

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/acklink"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/server/logalerts"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/shorten"
)

// maxThreads is for how many of a mail's alerts it names the earlier mail.
const maxThreads = 10

// Courier sends messages through stored channels.
type Courier struct {
	Keys   resource.Keys
	Sender *notify.Sender
	// Replica is read for each alert's context. A message is sent without what cannot be read.
	Replica func() (*task.Replica, error)
	// Console returns the console's URL, for channels without their own.
	Console func() string
	// LinkKey signs the links that acknowledge an alert, and Now dates them.
	LinkKey acklink.Key
	Now     func() time.Time
}

func (c Courier) send(ctx context.Context, stored []byte, m alert.Message) error {
	var channel notify.Channel
	if err := json.Unmarshal(stored, &channel); err != nil {
		return err
	}
	if err := resource.Open(&channel, c.Keys); err != nil {
		return err
	}
	m.Alerts = slices.Clone(m.Alerts)
	for i := range m.Alerts {
		m.Alerts[i].Link = c.link(&channel, m.Alerts[i].ID)
	}
	if replica, err := c.Replica(); err == nil {
		describe(ctx, replica, &m, channel.Mail != nil)
	}
	for i := 0; channel.Alertmanager == nil && i < len(m.Alerts); i++ {
		m.Alerts[i].MoreLabels = nil // they are among its labels now
	}
	return c.Sender.SendWithLinks(ctx, &channel, m, func(n *alert.Notice, recipient string) string { return c.ackLink(&channel, n, recipient) })
}

// Test sends a test message through a channel whose secrets are open.
func (c Courier) Test(ctx context.Context, channel *notify.Channel) (warnings []string, _ error) {
	return c.Sender.Test(ctx, channel, c.link(channel, 0))
}

func (c Courier) link(channel *notify.Channel, id uint64) string {
	base := strings.TrimSuffix(cmp.Or(channel.ConsoleURL, c.Console()), "/")
	if base == "" || id == 0 {
		return base
	}
	return fmt.Sprintf("%s/alerts/%d", base, id)
}

// ackLink is empty unless the channel has such links, and the notice is of a problem that nobody has taken.
func (c Courier) ackLink(channel *notify.Channel, n *alert.Notice, recipient string) string {
	open := n.Priority.Rank() > 0 && !n.Over() && n.Owner == ""
	if !channel.Acknowledge || !open || n.Link == "" || n.ID == 0 {
		return ""
	}
	link := acklink.Link{
		Alert: n.ID, Since: n.Since.Unix(), Expires: c.Now().Add(acklink.Life).Unix(),
		Channel: channel.Name, Serial: channel.LinkSerial, Recipient: recipient,
	}
	return c.link(channel, 0) + c.LinkKey.Sign(link)
}

func describe(ctx context.Context, replica *task.Replica, m *alert.Message, threads bool) {
	r, nodes, known := replica.Records(), replica.Machine.Index(), map[alert.Subject]origin{}
	for i := range m.Alerts {
		n := &m.Alerts[i]
		source := alert.Subject{Source: n.Source, Name: n.Name, Key: n.Unit}
		if known[source] == nil {
			known[source] = originOf(ctx, replica, n)
		}
		n.Labels = n.AllLabels(nodes)
		if n.Priority.Closes() {
			n.Was = endedProblem(ctx, r, n.ID)
		}
		known[source](n)
		if node, found := nodes.Node(futago.FacilityID(n.Node)); found {
			n.NodeName = node.Name
			if len(node.Addresses) > 0 {
				n.Address = node.Addresses[0].String()
			} else if len(node.HostNames) > 0 {
				n.Address = node.HostNames[0]
			}
		}
		if threads && i < maxThreads && n.Previous != "" {
			n.FirstMessage = alert.FirstMessage(ctx, r, n.ID, m)
		}
	}
}

// origin adds to a notice what its monitor, rule or job unit says about it.
type origin func(*alert.Notice)

// originOf reads what has raised a notice's alert. What cannot be read adds nothing.
func originOf(ctx context.Context, replica *task.Replica, of *alert.Notice) origin {
	switch of.Source {
	case alert.FromMonitor:
		m, _, _ := monitoring.Monitors.Records().Get(ctx, replica.Records(), of.Name)
		if of.Name == monitoring.AgentConnection {
			m.Agent = &monitoring.NoOptions{}
		}
		return func(n *alert.Notice) {
			n.Description, n.Runbook = shorten.Marked(m.Description, alert.MaxRunbook), m.Runbook
			m.Advise(n)
		}
	case alert.FromRule:
		rule := logalerts.Rule(ctx, replica.Records(), of.Name)
		return func(n *alert.Notice) { describeByRule(n, &rule) }
	case alert.FromSystem:
		var unit futago.JobUnit
		if of.Unit != "" {
			unit, _ = replica.Store.JobUnit(ctx, futago.JobID(of.Unit))
		}
		return func(n *alert.Notice) {
			n.Runbook = shorten.Marked(unit.Runbook, alert.MaxRunbook)
			if n.NeedsAction() && n.Runbook == "" {
				n.Advice = alert.BuiltInAdvice(n.Name, n.Fact)
			}
		}
	default:
		return func(*alert.Notice) {}
	}
}

// describeByRule also sums up a clearing event if the rule words its problem, because such events are unreadable as they come.
func describeByRule(n *alert.Notice, rule *eventrule.Rule) {
	n.Description, n.Runbook = shorten.Marked(rule.Description, alert.MaxRunbook), rule.Runbook
	if n.NeedsAction() {
		n.Advice = packs.Advice(rule)
	}
	clearedByEvent := n.Recovered() && rule.Clear != nil && !fact.Known(n.Fact)
	if clearedByEvent && rule.Message != "" && n.Was != nil {
		n.Summary = alertfact.Cleared.New(n.Was)
	}
}

// endedProblem returns what an alert had reported, or nil if it cannot be read.
func endedProblem(ctx context.Context, r record.Reader, id uint64) *futago.Fact {
	a, err := alert.Get(ctx, r, id)
	if err != nil || a.Open() {
		return nil
	}
	return a.WorstProblem()
}
