package templates

import (
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
)

// The shipped template of a web site, and its monitor.
const (
	webSite = "web-site"
	webPage = "web-page"
)

// SiteURL returns the URL of a node that is a web site, and otherwise "".
func SiteURL(x *node.Index, n *futago.Node) string {
	url := n.Variables["url"]
	if url == "" || !slices.Contains(x.ScopesOf(n.ID), webSite) {
		return ""
	}
	return url
}

// SiteMonitor returns the name of the monitor that checks a node as a web site, or "". That is the shared one,
// unless the node or one of its scopes has a copy.
func (s Survey) SiteMonitor(id futago.FacilityID) string {
	p := s.find(webSite)
	if p == nil {
		return ""
	}
	n, _ := p.Index.Node(id)
	m := p.installed[p.through(id)][webPage]
	if m == nil || m.HTTP == nil || SiteURL(p.Index, &n) == "" {
		return ""
	}
	return m.Name
}

// pageMonitor returns the template's monitor on a node or scope, if the template is one HTTP request. Otherwise it is nil.
func (p *planner) pageMonitor(on futago.FacilityID) *monitoring.Monitor {
	t := p.baseOn(on)
	if len(t.Monitors) != 1 || t.Down != "" {
		return nil
	}
	m := p.current(t.Monitors[0].Name, on)
	if m == nil || m.HTTP == nil || len(m.HTTP.Steps) > 0 {
		return nil
	}
	return m
}

// checkOneNode validates the parts of a request that are about a single node.
func (p *planner) checkOneNode() error {
	if !p.Create && p.DisplayName == nil && p.HTTP == nil {
		return nil
	}
	if len(p.Names) != 1 || !p.Applies() {
		return invalidf("create, display_name and http need one node and the action set")
	}
	_, isNode := p.Index.Node(futago.FacilityID(p.Names[0]))
	isScope := p.isScope(p.Names[0])
	if p.Create && (isNode || isScope) {
		return fmt.Errorf("node %s: %w", p.Names[0], resource.ErrPrecondition)
	}
	if isScope {
		return invalidf("create, display_name and http need one node and the action set")
	}
	return nil
}

// plannedNode returns a node as the plan leaves it.
func (p *planner) plannedNode(id futago.FacilityID) *futago.Node {
	i := slices.IndexFunc(p.nodes, func(n futago.Node) bool { return n.ID == id })
	if i >= 0 {
		return &p.nodes[i]
	}
	n, _ := p.Index.Node(id)
	return &n
}

// planHTTP records the request's HTTP settings in its node's use, with the server that their secrets are for.
func (p *planner) planHTTP(u Use) error {
	current := p.pageMonitor(u.On)
	if current == nil {
		return invalidf("http: template %s is not a single HTTP request", p.Name)
	}
	checked, err := current.UsedBy(u.ID)
	if err != nil {
		return err
	}
	own := &monitoring.OwnHTTP{HTTPSettings: *p.HTTP}
	if own.HasSecrets() {
		own.Server = checked.HTTP.ServerFor(p.plannedNode(u.ID))
	}
	next, use := *current, current.UseOf(u.ID)
	if use.HTTP != nil && use.HTTP.Server != own.Server {
		if err := refuseMasks(p.HTTP); err != nil {
			return err
		}
	}
	use.HTTP = own
	next.SetUse(use)
	p.put(current, &next)
	return nil
}

// refuseMasks refuses to keep a stored secret for another server. The write would fail too, but
// would name the fields of the monitor in place of those of the request.
func refuseMasks(s *monitoring.HTTPSettings) (err error) {
	resource.EachSecret(s, func(field, text string) {
		if text == futago.Masked {
			err = resource.Retargeted("http."+field, "url")
		}
	})
	return err
}

// warnOfOtherServer warns if a node will not be checked, because its secrets are for its former URL.
func (p *planner) warnOfOtherServer(m *monitoring.Monitor, node futago.FacilityID) {
	if p.HTTP != nil || m.UseOf(node).HTTP == nil {
		return
	}
	own, _ := m.UsedBy(node) // finish reports an invalid value
	if err := own.HTTP.CheckServer(p.plannedNode(node)); err != nil {
		p.warnf("%v", err)
	}
}
