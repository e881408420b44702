package console

import (
	"slices"
	"strings"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
)

// navItem is a page in the sidebar. One with a Section starts that section.
type navItem struct{ Path, Name, Section, Icon string }

var nav = []navItem{
	{"/", "Overview", "Overview", "layout-dashboard"},
	{"/timeline", "Timeline", "Timeline", "clock"},
	{"/alerts", "Open alerts", "Alerts", "bell"},
	{Path: "/alerts?resolved", Name: "History"},
	{Path: "/silences", Name: "Silences"},
	{Path: "/config?kind=channels", Name: "Channels"},
	{Path: "/config?kind=routes", Name: "Routes"},
	{"/nodes", "All nodes", "Nodes", "server"},
	{Path: "/agents", Name: "Agents"},
	{"/monitors", "Monitors", "Monitors", "activity"},
	{"/explore", "Explore", "Metrics", "chart-line"},
	{Path: "/dashboards", Name: "Dashboards"},
	{"/events", "Search", "Events", "list"},
	{Path: "/config?kind=rules", Name: "Rules"},
	{"/jobs", "Job units", "Jobs", "workflow"},
	{Path: "/sessions", Name: "Sessions"},
	{Path: "/work", Name: "Unfinished work"},
	{Path: "/schedule", Name: "Schedule"},
	{Path: "/calendars", Name: "Calendars"},
	{"/reports", "Reports", "Reports", "file-text"},
	{"/config?kind=displays", "Status pages", "Status pages", "globe"},
	{"/cluster", "Status", "Cluster", "network"},
	{Path: "/groups", Name: "Groups"},
	{Path: "/lb", Name: "Load balancer"},
	{Path: "/guests", Name: "Guests"},
	{"/config", "Configuration", "Settings", "settings"},
	{Path: "/tokens", Name: "API tokens"},
	{Path: "/audit", Name: "Audit"},
	{"/docs", "Manual", "Manual", "file-text"},
}

// customRole is the view of a role that is not built in.
type customRole interface {
	RoleName() futago.Role
	Shows(rest.Permission) bool
	Reads(kind string) bool
	EachRole() []Options
	Writes(kind string) bool
}

// reads reports whether the role may list a kind of object, named by its plural.
func (c *console) reads(kind string) bool {
	role := c.o.Role
	return role == nil || role.Reads(kind)
}

// opens reports whether the caller may open a page.
func (c *console) opens(who Caller, address string) bool {
	path, query, _ := strings.Cut(address, "?")
	if role := c.o.Role; role != nil {
		kind, named := strings.CutPrefix(query, "kind=")
		return role.Shows(PermissionOf("GET:"+path)) && (!named || role.Reads(kind))
	}
	switch path {
	case "/audit":
		return who.Role == futago.RoleAdmin
	case "/tokens":
		return who.Role == futago.RoleAdmin
	}
	return true
}

// Opens reports whether the reader may open another page.
func (p page) Opens(address string) bool { return p.console.opens(p.Caller, address) }

// Writes reports whether the reader may change a kind of object that operators may change.
func (p page) Writes(kind string) bool {
	if role := p.console.o.Role; role != nil {
		return role.Writes(kind)
	}
	return p.Operates()
}

// RoleName is the reader's role. Caller has only a custom role's rights on this page.
func (p page) RoleName() futago.Role {
	if role := p.console.o.Role; role != nil {
		return role.RoleName()
	}
	return p.Caller.Role
}

type navSection struct {
	Name, Icon string
	Pages      []navItem
	Current    bool
}

// Menu returns the sidebar. It leaves out the pages of what the site does not use.
func (p page) Menu() []navSection { return p.sections(p.console.unusedNow()) }

// Sections returns all the pages that the reader may open.
func (p page) Sections() []navSection { return p.sections(nil) }

func (p page) sections(unused map[string]bool) (list []navSection) {
	for _, n := range nav {
		if n.Section != "" {
			list = append(list, navSection{Name: n.Section, Icon: n.Icon})
		}
		if s := &list[len(list)-1]; p.Opens(n.Path) && (!unused[n.Path] || n.Path == p.Nav) {
			s.Pages, s.Current = append(s.Pages, n), s.Current || n.Path == p.Nav
		}
	}
	return slices.DeleteFunc(list, func(s navSection) bool { return s.Pages == nil })
}
