// Package checks turns the monitors that the leader or a relay runs into calls of probes, and the
// probes' findings into results.
package checks

import (
	"cmp"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/compiled"
)

// New returns the checker of a valid check whose node variables are filled in.
func New(c *monitoring.Check, n *futago.Node, keys resource.Keys) monitoring.Checker {
	switch {
	case c.HTTP != nil:
		return newHTTP(c.HTTP, n)
	case c.Ping != nil:
		return at(monitoring.Endpoint{Host: c.Ping.Host}, n, 0, ping(cmp.Or(c.Ping.Count, 3)))
	case c.IdentitySource() == monitoring.FromSSH:
		return at(c.TCP.Endpoint, n, 0, sshServer(monitoring.HostKeyOf(n.Inventory)))
	case c.TCP != nil && c.TCP.SSH:
		return at(c.TCP.Endpoint, n, 0, sshServer(""))
	case c.TCP != nil && c.TCP.ExpectsMySQL():
		return at(c.TCP.Endpoint, n, 0, mysqlPort(c.TCP, n))
	case c.TCP != nil:
		return at(c.TCP.Endpoint, n, 0, connect(c.TCP, n))
	case c.DNS != nil:
		return at(c.DNS.Endpoint, n, 53, resolve(c.DNS))
	case c.NTP != nil:
		return at(*c.NTP, n, 123, timeServer)
	case c.Samba != nil:
		return at(c.Samba.Endpoint, n, 0, share(c.Samba))
	case c.NFS != nil:
		return at(c.NFS.Endpoint, n, 0, export(c.NFS))
	case c.SNMP != nil:
		return newSNMP(c.SNMP, n, keys)
	case c.SQL != nil:
		return newSQL(c.SQL, n, false)
	case c.Redis != nil:
		return newRedis(c.Redis, cmp.Or(c.Redis.Host, monitoring.Address(n)), c.Endpoint().Port)
	case c.WindowsService != nil:
		return windowsService(c.WindowsService).on(n, keys)
	case c.WindowsResource != nil:
		return windowsResource(c.WindowsResource.Type).on(n, keys)
	case c.WQL != nil:
		return newWQL(c.WQL, n, keys)
	case c.Prometheus != nil:
		return newPrometheus(c.Prometheus)
	case c.Scrape != nil:
		return newScrape(c.Scrape, n)
	}
	return monitoring.Constant(fmt.Errorf("a check of type %q cannot run here", c.Type().Name))
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func latency(start time.Time) monitoring.Item {
	return monitoring.Item{}.With("latency_ms", milliseconds(time.Since(start)))
}

// textItem shows a value that is not a number, and fails if the value does not match.
func textItem(search *compiled.Search, text string, expect *compiled.Pattern) (item monitoring.Item) {
	if expect != nil && !search.Match(expect, text) {
		return monitoring.Item{Outcome: monitoring.Failed, Message: fmt.Sprintf("%.200q does not match %q", text, compiled.Source(expect))}
	}
	if _, numeric := monitoring.ParseNumber(text); !numeric {
		item.Message, item.Author = text, monitoring.ByTarget
	}
	return item
}
