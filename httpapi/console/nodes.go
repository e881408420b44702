package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/situation"
	"github.com/futago/futago/internal/site/timeline"
)

// scopeRow is a scope in the tree.
type scopeRow struct {
	futago.Scope
	Count   int // its nodes, with those of the scopes below
	Chosen  bool
	Within  bool // the chosen one is below
	BuiltIn bool
	Status  alert.Priority
	Scopes  []*scopeRow
}

// scopesOf makes the tree of scopes, and that of the built-in ones.
func scopesOf(x *node.Index, chosen futago.FacilityID) (own, builtIn []*scopeRow) {
	rows := map[futago.FacilityID]*scopeRow{}
	all := x.Scopes()
	for _, s := range all {
		rows[s.ID] = &scopeRow{Scope: s, Count: len(x.Nodes(s.ID)), Chosen: s.ID == chosen, BuiltIn: node.BuiltIn(s.ID)}
	}
	for _, s := range byName(all, func(s futago.Scope) futago.FacilityID { return s.ID }) {
		row := rows[s.ID]
		switch above := rows[s.Parent]; {
		case row.BuiltIn && s.ID != futago.ScopeUnregistered && s.ID != futago.ScopeRegistered:
			builtIn = append(builtIn, row)
		case row.BuiltIn: // these are for events
		case above != nil:
			above.Scopes = append(above.Scopes, row)
		default:
			own = append(own, row)
		}
	}
	at := rows[chosen]
	for range all { // and no more, should they form a circle
		if at == nil {
			break
		}
		if at = rows[at.Parent]; at != nil {
			at.Within = true
		}
	}
	return own, builtIn
}

func textOfNode(n *futago.Node) string {
	parts := append([]string{string(n.ID), n.Name, n.Description, string(n.Platform), n.Notes, n.Variables["url"]}, n.HostNames...)
	for _, a := range n.Addresses {
		parts = append(parts, a.String())
	}
	return strings.ToLower(strings.Join(parts, "\n"))
}

// nodeBody is one node with what is known of it.
type nodeBody struct {
	futago.Node
	Access   []access
	Scopes   []futago.FacilityID // those that list it, or are above one that does
	Agents   []*agentRow
	NoAgents *futago.Error
	Timeline *timelineList
	Topology topology
	Monitors *monitorsBody
	Monitor  string // whose graphs are shown; all if empty
	Alerts   []*alertRow
	// Exceptions are those of the monitors that the reader may see.
	Exceptions []monitoring.Exception
	// SiteMonitor is the monitor that checks the node as a web site, if any.
	SiteMonitor string
	// Status is empty if the alerts cannot be read.
	Status alert.Priority
	URL    string // if it is a web site
	Bars   []availabilityBar
}

// NeedsAgent reports whether a monitor runs on the node's agent.
func (b nodeBody) NeedsAgent() bool {
	return b.Monitors != nil && slices.ContainsFunc(b.Monitors.Rows, func(r monitorRow) bool { return r.Monitor == monitoring.AgentConnection })
}

// HasOtherDevice reports whether an open alert is about a device that an operator can accept.
func (b nodeBody) HasOtherDevice() bool { return slices.ContainsFunc(b.Alerts, (*alertRow).Acceptable) }

// access is a way to a node, without its secrets.
type access struct{ Kind, Text string }

func accessOf(n *futago.Node) (list []access) {
	secret := func(s futago.Secret, name string) string {
		if s == "" {
			return ""
		}
		return ", with a " + name
	}
	if s := n.SNMP; s != nil {
		text := "version " + cmp.Or(s.Version, "2c") + port(s.Port, 161) + secret(s.Community, "community")
		if s.User != nil {
			text += ", user " + s.User.Name + secret(s.User.AuthPass, "password") + secret(s.User.PrivPass, "key for privacy")
		}
		list = append(list, access{"SNMP", text})
	}
	if s := n.SSH; s != nil {
		list = append(list, access{"SSH", "user " + s.User + port(s.Port, 22) + secret(s.Password, "password") + secret(s.PrivateKey, "private key")})
	}
	if s := n.WinRM; s != nil {
		standard, tls := uint16(5985), ""
		if s.TLS {
			standard, tls = 5986, ", TLS"
		}
		list = append(list, access{"WinRM", "user " + s.User + port(s.Port, standard) + tls + secret(s.Password, "password")})
	}
	return list
}

func port(n, standard uint16) string { return fmt.Sprintf(", port %d", cmp.Or(n, standard)) }

// shownLatest is how many entries of the timeline a node's page has.
const shownLatest = 50

func (c *console) nodePage(w http.ResponseWriter, r *http.Request, who Caller) error {
	x, err := c.o.Services.Nodes.Repository(r.Context())
	if err != nil {
		return err
	}
	id := futago.FacilityID(chi.URLParam(r, "id"))
	if _, scope := x.Scope(id); scope { // so that a link need not know what an ID names
		http.Redirect(w, r, link("/nodes", url.Values{"scope": {string(id)}}), http.StatusSeeOther)
		return nil
	}
	n, ok := x.Node(id)
	if !ok {
		return futago.Errorf(futago.CodeNotFound, "there is no node %q", id).WithAction("search for it in the list")
	}
	b := nodeBody{Node: n, Access: accessOf(&n), Monitor: r.URL.Query().Get("monitor"), URL: templates.SiteURL(x, &n)}
	part := r.Header.Get(partHeader)
	headsSite := b.URL != "" && (part == "health" || part == "readings")
	if part == "" || part == "health" || part == "monitors" || part == "disks" || part == "agent" || headsSite {
		b.Monitors = c.monitorsOf(r.Context(), id)
		b.SiteMonitor = c.siteMonitor(r.Context(), id)
	}
	if (part == "" || part == "exceptions") && c.reads("monitors") {
		b.Exceptions, err = c.exceptionsOf(r.Context(), x, id)
		if err != nil {
			return err
		}
	}
	if b.URL != "" && (part == "" || part == "bars") {
		b.Bars = c.availabilityBars(r, id)
	}
	if part == "" || part == "health" || headsSite {
		open, err := c.openAlertsOf(r, id)
		if err != nil && part != "" {
			return err
		}
		b.Status, b.Alerts = open.status[id], open.where(func(a *alertRow) bool { return a.Node == string(id) })
		b.Status = situation.NodeState(b.Status, b.Monitors.Worst())
		b.Alerts = c.withLatestOfFirst(r.Context(), b.Alerts, briefRows)
	}
	b.Scopes = slices.DeleteFunc(slices.Clone(x.ScopesOf(id)), node.BuiltIn)
	if agents, err := c.agents.get(r.Context()); err != nil {
		b.NoAgents = asError(err)
	} else {
		b.Agents = agents.serving[id]
		if b.Agents == nil && b.URL == "" {
			b.Agents = agents.silentOf(id)
		}
	}
	if part == "" || part == "timeline" {
		b.Timeline = c.readTimeline(r, timeline.Query{On: id, From: "7d", Limit: shownLatest})
	}
	if part == "" {
		b.Topology = c.topologyOf(r.Context(), x, id)
	}
	return c.show(w, r, "node", page{Name: cmp.Or(plain(n.Name), string(id)), Nav: "/nodes", Caller: who, Body: b})
}
