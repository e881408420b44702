package alerting

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/acklink"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/task"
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
func (c Courier) Test(ctx context.Context, channel *notify.Channel) error {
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
	type help struct{ description, runbook string }
	r, nodes, known := replica.Records(), replica.Machine.Index(private.Key{}), map[alert.Subject]help{}
	for i := range m.Alerts {
		n := &m.Alerts[i]
		source := alert.Subject{Source: n.Source, Name: n.Name, Key: n.Unit}
		if _, read := known[source]; !read && n.Source == alert.FromMonitor {
			v, _, _ := monitoring.Monitors.Records().Get(ctx, r, n.Name)
			known[source] = help{v.Description, v.Runbook}
		} else if !read && n.Source == alert.FromRule {
			v, _, _ := eventrule.Rules.Records().Get(ctx, r, n.Name)
			known[source] = help{v.Description, v.Runbook}
		} else if !read && n.Source == alert.FromSystem && n.Unit != "" {
			u, _ := replica.Store.JobUnit(ctx, futago.JobID(n.Unit))
			known[source] = help{runbook: shorten(u.Runbook)}
		}
		n.Description, n.Runbook = shorten(known[source].description), known[source].runbook
		n.Labels = n.AllLabels(nodes)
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

// shorten bounds a description, which a monitor does not limit, for messages of 200 alerts.
func shorten(s string) string {
	if len(s) > alert.MaxRunbook {
		return strings.ToValidUTF8(s[:alert.MaxRunbook], "") + "…"
	}
	return s
}
