package monitors

import (
	"net/netip"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// A site at a node's address depends on that node, and so does the port that leads to it. Each names the checks of
// that node as its explainers, and the alert engine decides which channel gets which alert.

// server is the node and port of a web check. The port is empty for 80 and 443, because one program usually serves both.
type server struct {
	node futago.FacilityID
	port string
}

// checksHost reports whether an instance fails when its node is down: it is a ping, or the check of the agent.
func (in *instance) checksHost() bool {
	pings := in.policy.Ping != nil && in.policy.Ping.Host == "" && !in.policy.ChecksLocalhost()
	return pings || in.policy.Agent != nil
}

// findSiteChecks returns the checks of each server that are on other nodes. Only a server's own check needs them.
func (c *config) findSiteChecks() map[server][]*instance {
	found := map[server][]*instance{}
	for _, in := range c.instances {
		if s, known := c.serverOf(in); known && s.node != in.node {
			found[s] = append(found[s], in)
		}
	}
	return found
}

func (in *instance) page() string { return in.policy.Page(in.host) }

// serverOf returns the server of a web check whose URL has the address of exactly one node.
func (c *config) serverOf(in *instance) (_ server, known bool) {
	page := in.page()
	if page == "" {
		return server{}, false
	}
	u, err := url.Parse(page)
	if err != nil {
		return server{}, false
	}
	address, err := netip.ParseAddr(u.Hostname())
	if err != nil {
		return server{}, false
	}
	port := u.Port()
	if port == "80" || port == "443" {
		port = ""
	}
	if slices.Contains(in.host.Addresses, address) {
		return server{in.node, port}, true
	}
	at := c.nodes.Origin(futago.Origin{Address: address.Unmap()})
	if len(at) != 1 || !c.hasNode(at[0]) {
		return server{}, false
	}
	return server{at[0], port}, true
}

// hostOfSite returns the other node that serves an instance's page, or "".
func (c *config) hostOfSite(in *instance) futago.FacilityID {
	if in.policy.HTTP == nil {
		return ""
	}
	if s, _ := c.serverOf(in); s.node != in.node {
		return s.node
	}
	return ""
}

// explainersOfPage returns those of a web check that gets no response. It waits for the check of its host, but not for
// the server's own check, which it explains in turn: whichever of the two fails first is sent.
func (c *config) explainersOfPage(in *instance, now time.Time) (list []alert.Explainer) {
	s, known := c.serverOf(in)
	if !known {
		return nil
	}
	if s.node != in.node {
		list = c.explainersOfHost(s.node, in.policy.FailurePriority(), now)
		list = slices.DeleteFunc(list, func(x alert.Explainer) bool { return slices.Contains(in.outlived, x.Subject) })
	}
	return c.withCounterparts(list, in, func(other *instance) bool { return !slices.Contains(in.outlived, other.subject("")) })
}

// explainersOfResponse returns those of a web check that gets a wrong response. Another page may fail for another reason.
func (c *config) explainersOfResponse(in *instance) []alert.Explainer {
	return c.withCounterparts(nil, in, func(other *instance) bool { return other.page() == in.page() })
}

// counterparts returns the server's own checks for a site, and its sites for its own check.
func (c *config) counterparts(in *instance) []*instance {
	s, known := c.serverOf(in)
	switch {
	case !known:
		return nil
	case in.node == s.node:
		return c.siteChecks()[s]
	}
	return c.checksOf(s.node, func(own *instance) bool {
		other, _ := c.serverOf(own)
		return other == s
	})
}

// withCounterparts adds the counterparts that fit to the explainers of a web check.
func (c *config) withCounterparts(list []alert.Explainer, in *instance, fits func(*instance) bool) []alert.Explainer {
	s, _ := c.serverOf(in)
	for _, other := range c.counterparts(in) {
		if fits(other) && len(list) < alert.MaxExplainers {
			list = append(list, alert.Explainer{Subject: other.subject(""), Priority: other.policy.FailurePriority(), OnlyIfSent: other.node != s.node})
		}
	}
	return list
}

// failedCounterparts returns those whose failure has an open alert. The caller holds mu.
func (c *config) failedCounterparts(in *instance) (list []alert.Subject) {
	isFailure := func(v monitoring.Verdict) bool { return v.Concern != alert.Threshold }
	for _, other := range c.counterparts(in) {
		if slices.ContainsFunc(other.state.Open(), isFailure) {
			list = append(list, other.subject(""))
		}
	}
	return list
}

// explainersOfHost returns the alerts that say that a node is down, for a problem of some priority that depends on it.
func (c *config) explainersOfHost(node futago.FacilityID, own alert.Priority, now time.Time) (list []alert.Explainer) {
	const most = 2
	for _, check := range c.checksOf(node, (*instance).checksHost) {
		if len(list) < most && c.operates(check.policy.Calendar, now) {
			list = append(list, check.asExplainer("", check.policy.FailurePriority(), own, now))
		}
	}
	return list
}

// problemsOfHost returns the checks that now say that a node is down. The caller holds mu.
func (c *config) problemsOfHost(node futago.FacilityID) (list []alert.Subject) {
	for _, check := range c.checksOf(node, (*instance).checksHost) {
		if len(check.state.Open()) > 0 {
			list = append(list, check.subject(""))
		}
	}
	return list
}

// relate adds the explainers on other nodes to those of a result. The caller holds mu.
func (e *Engine) relate(c *config, in *instance, r monitoring.Result) {
	add := func(key string, list []alert.Explainer) {
		if len(list) == 0 {
			return
		}
		if in.explainers == nil {
			in.explainers = map[string][]alert.Explainer{}
		}
		in.explainers[key] = append(in.explainers[key], list...)
	}
	switch {
	case in.policy.HTTP == nil:
	case r.FailedWhole() && !r[0].HasResponded(in.policy):
		add("", c.explainersOfPage(in, e.env.Now()))
	default:
		in.outlived = append(c.problemsOfHost(c.hostOfSite(in)), c.failedCounterparts(in)...)
		if r.FailedWhole() {
			add("", c.explainersOfResponse(in))
		}
	}
	for n := 0; in.policy.Kind.ListsPorts && n < len(r); n++ {
		if r[n].Outcome == monitoring.Down {
			port, _ := in.state.FindPort(r[n].Key, "")
			add(r[n].Key, c.explainersOfPort(&port, in.policy.FailurePriority(), e.env.Now()))
		}
	}
}

// endReplacedPage closes the alerts of a web check that has got another URL. Its answer says nothing of the former one. The caller holds mu.
func (e *Engine) endReplacedPage(in, next *instance) {
	if before, after := in.page(), next.page(); before != after && before != "" && after != "" {
		e.remove(in, next.state.Retire(), "the monitor now checks another URL")
	}
}
