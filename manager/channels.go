package manager

import (
	"context"
	"encoding/json"
	"net"
	"net/netip"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/config"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/catalog"
)

// channelTestTimeout is shorter than a client waits.
const channelTestTimeout = 12 * time.Second

// sender returns what sends notifications from this manager.
func (m *Manager) sender() *notify.Sender {
	return &notify.Sender{StartJob: m.jobScheduler().StartOnce}
}

// consoleURL is where the links in messages lead: to the floating address, which outlives
// this manager, if it leads and serves the console there.
func consoleURL(c *config.Config, own string, leads bool) string {
	host, _, _ := net.SplitHostPort(c.APIListen)
	_, port, err := net.SplitHostPort(own)
	if err != nil || c.APIListen == "" {
		return ""
	}
	if a, _ := netip.ParseAddr(host); leads && len(c.Floating.Addresses) > 0 && (host == "" || a.IsUnspecified()) {
		own = net.JoinHostPort(c.Floating.Addresses[0].Addr().String(), port)
	}
	return "https://" + own
}

// TestChannel sends a test message from this manager, bypassing the outbox.
func (s service) TestChannel(ctx context.Context, name string, draft json.RawMessage) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	c, found, err := notify.Channels.Records().Get(ctx, ses.replica.Records(), name)
	if draft != nil && err == nil {
		b, _, refusal := catalog.Of(ses.replica, s.m.dir.Keys()).Plan(ctx, notify.Channels, resource.Change{Set: []json.RawMessage{draft}})
		if refusal != nil {
			return refusal
		}
		c, found = notify.Channel{}, true
		err = json.Unmarshal(b.Writes[0].Value, &c)
	}
	if err != nil {
		return err
	} else if !found {
		return futago.Errorf(futago.CodeNotFound, "channel %q does not exist", name)
	}
	if err := resource.Open(&c, s.m.dir.Keys()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, channelTestTimeout)
	defer cancel()
	if err := s.m.courier().Test(ctx, &c); err != nil {
		return futago.Errorf(futago.CodeConflict, "channel %q failed from manager %s: %v", name, s.Member(), err)
	}
	return nil
}
