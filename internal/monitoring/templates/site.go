package templates

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/repository"
)

// The shipped template of a web site, and its monitor.
const (
	webSite = "web-site"
	webPage = "web-page"
)

// SiteURL returns the URL of a node that is a web site, and otherwise "".
func SiteURL(x *repository.Index, n *futago.Node) string {
	url := n.Variables["url"]
	if url == "" || !slices.Contains(x.ScopesOf(n.ID), webSite) {
		return ""
	}
	return url
}

// IsSiteMonitor reports whether a name is that of the web sites' monitor, or of one site's copy of it.
func IsSiteMonitor(name string) bool {
	return name == webPage || strings.HasPrefix(name, webPage+"-")
}

// HTTPSettings are the fields of a node's HTTP check that no parameter can set, because they are secrets or lists.
type HTTPSettings struct {
	User     string            `json:"user,omitempty" doc:"For basic authentication."`
	Password resource.Secret   `json:"password,omitempty"`
	Headers  map[string]string `json:"headers,omitempty"`
	Status   []int             `json:"status,omitempty" doc:"Default: 200 to 399."`
}

func settingsOf(h *monitoring.HTTP) HTTPSettings {
	return HTTPSettings{User: h.User, Password: h.Password, Headers: h.Headers, Status: h.Status}
}

// applyTo returns a monitor whose check has these settings.
func (s *HTTPSettings) applyTo(m monitoring.Monitor) monitoring.Monitor {
	check := *m.HTTP
	check.Login = monitoring.Login{User: s.User, Password: s.Password}
	check.Headers, check.Status = nil, nil
	if len(s.Headers) > 0 {
		check.Headers = s.Headers
	}
	if len(s.Status) > 0 {
		check.Status = s.Status
	}
	m.HTTP = &check
	return m
}

// pageMonitor returns the template's monitor on a node or scope, if the template is one HTTP request. Otherwise it is nil.
func (p *planner) pageMonitor(on futago.FacilityID) *monitoring.Monitor {
	if len(p.Template.Monitors) != 1 || p.Down != "" {
		return nil
	}
	m := p.current(p.Template.Monitors[0].Name, on)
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

// planHTTP gives the request's HTTP settings to its node. A shared monitor must not hold one
// node's secret, so the node gets a copy of it.
func (p *planner) planHTTP(u *Use) error {
	current := p.pageMonitor(u.On)
	if current == nil {
		return invalidf("http: template %s is not a single HTTP request", p.Name)
	}
	next := p.HTTP.applyTo(*current)
	if err := p.checkKeptSecrets(u.ID, &next); err != nil {
		return err
	}
	if u.On == u.ID {
		p.put(current, &next)
		return nil
	}
	if reflect.DeepEqual(current.HTTP, next.HTTP) {
		return nil
	}
	own, err := p.splitOff(current, u.ID)
	if err != nil {
		return err
	}
	p.Plan.Monitors = append(p.Plan.Monitors, p.HTTP.applyTo(own))
	u.On, u.Monitors = u.ID, []string{own.Name}
	return nil
}

// checkKeptSecrets refuses to send a stored secret to another server. The monitor's own check
// cannot see that change, because the URL is a variable of the node.
func (p *planner) checkKeptSecrets(node futago.FacilityID, m *monitoring.Monitor) (err error) {
	n, _ := p.Index.Node(node)
	url := p.Values["url"]
	if url == "" || credential.Origin(url) == credential.Origin(n.Variables["url"]) {
		return nil
	}
	resource.EachSecret(m, func(field, text string) {
		if text == futago.Masked {
			err = resource.Retargeted(field, "url")
		}
	})
	return err
}

// splitOff exempts a node from a shared monitor, and returns a copy that checks it as before.
func (p *planner) splitOff(shared *monitoring.Monitor, node futago.FacilityID) (monitoring.Monitor, error) {
	own, err := shared.UsedBy(node)
	if err != nil {
		return own, err
	}
	if own.Name, err = p.nameFor(p.Template.Monitors[0].Name, node); err != nil {
		return own, err
	}
	own.On = node
	own.SetUse(monitoring.NodeUse{Node: node, Paused: shared.UseOf(node).Paused})
	own.Overrides = nil
	rest := *shared
	rest.SetUse(monitoring.NodeUse{Node: node})
	rest.Overrides = nil
	for _, o := range shared.Overrides {
		if o.On == "" || o.On == node || p.isScope(string(o.On)) {
			own.Overrides = append(own.Overrides, o)
		}
		if o.On != node {
			rest.Overrides = append(rest.Overrides, o)
		}
	}
	rest.Overrides = append(rest.Overrides, monitoring.Override{On: node, Disabled: true})
	p.put(shared, &rest)
	p.copied[node] = true
	return own, nil
}
