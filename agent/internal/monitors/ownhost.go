package monitors

import (
	"cmp"
	"context"
	"encoding/json"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/futago/futago/agent/internal/containers"
	"github.com/futago/futago/agent/internal/services"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

var hostFiles = os.DirFS("/")

// answerSurvey lists the host's services.
func (m *Monitors) answerSurvey(ctx context.Context, a *monitoring.Assignment) {
	limited, cancel := context.WithTimeout(ctx, a.Timeout.D())
	defer cancel()
	e := monitoring.Entry{Request: a.Request}
	listening, err := services.Find(limited, hostFiles)
	if err == nil {
		found := monitoring.Found{Services: append(containers.Runtimes(), listening...), DeniesRelay: m.Policy.DenyRelay}
		e.Page, err = json.Marshal(found.Bounded())
	}
	if err != nil {
		e.Result = monitoring.Unknown(err.Error())
	}
	_ = m.sendDirectly(ctx, a, e) // it has been logged
}

// localChecker returns a network check of the agent's own host. It follows the address at which the service listens.
func (m *Monitors) localChecker(a *monitoring.Assignment) monitoring.Checker {
	port := portOf(&a.Check)
	var check monitoring.Checker
	var checked netip.Addr
	return func(ctx context.Context) monitoring.Result {
		if address := services.Address(hostFiles, port); address != checked {
			own := *a
			own.Target = new(*a.Target)
			own.Target.Node.Addresses = []netip.Addr{address}
			check, checked = m.relay.checker(&own, m.outbox), address
		}
		if !staysOnHost(&a.Check) {
			return check(ctx)
		}
		return check(ctx).WithoutNetworkAdvice()
	}
}

// staysOnHost reports whether a check of the agent's own node names no other host.
func staysOnHost(c *monitoring.Check) bool {
	host := cmp.Or(c.Endpoint(), &monitoring.Endpoint{}).Host
	if c.Ping != nil {
		host = c.Ping.Host
	}
	if c.HTTP != nil {
		page, err := pageOf(c.HTTP)
		if err != nil {
			return false
		}
		host = page.Hostname()
	}
	address, _ := netip.ParseAddr(host) // a name is no loopback address
	return host == "" || host == "localhost" || address.IsLoopback()
}

func pageOf(h *monitoring.HTTP) (*url.URL, error) {
	return url.Parse(strings.ReplaceAll(h.Requests()[0].URL, "{{node.address}}", "localhost"))
}

// portOf returns the TCP port that a check connects to on its node, or 0.
func portOf(c *monitoring.Check) uint16 {
	if c.HTTP == nil {
		return cmp.Or(c.Endpoint(), &monitoring.Endpoint{}).Port
	}
	page, err := pageOf(c.HTTP)
	if err != nil {
		return 0
	}
	port, _ := strconv.ParseUint(cmp.Or(page.Port(), map[string]string{"http": "80", "https": "443"}[page.Scheme]), 10, 16)
	return uint16(port)
}

// tied reports a unit's fault in place of the check's result, because systemd_units leaves that unit to this monitor.
// A unit that is only stopped or gone explains a failure, but is none: the service may have moved to another unit.
func tied(r monitoring.Result, ofUnit monitoring.Item, unit string) monitoring.Result {
	if ofUnit.Outcome != monitoring.Failed {
		return r
	}
	item := monitoring.Item{Outcome: monitoring.Failed, SignIn: monitoring.Unreached}
	if unanswered(r) {
		item.Detail = r[0].Message
	}
	var said *futago.Fact
	switch {
	case fact.Is(ofUnit.Fact, alertfact.UnitFaults...):
		said = ofUnit.Fact
	case unanswered(r) && ofUnit.Fact == nil:
		said = alertfact.UnitStopped.New(unit)
	default:
		return r
	}
	return monitoring.Result{item.Saying(said)}
}
