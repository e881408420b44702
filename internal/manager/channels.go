package manager

import (
	"net"
	"net/netip"

	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/config"
)

// sender returns what sends notifications from this manager.
func (m *Manager) sender() *notify.Sender {
	return &notify.Sender{StartJob: m.jobScheduler().StartOnce, Replaced: alerting.Tokens{Env: m.taskEnv(), Keys: m.dir.Keys()}}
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
