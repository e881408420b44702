package main

import (
	"cmp"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"text/tabwriter"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/repository"
	"github.com/futago/futago/yamljson"
)

type monitorTemplateCmd struct {
	Template string            `arg:"" help:"linux-host, windows-host, snmp-switch, snmp-health or web-site."`
	On       futago.FacilityID `help:"The node or scope. Default: the scope named after the template."`
}

// Run prints the template's monitors.
func (c *monitorTemplateCmd) Run(e *env) error {
	list, err := templates.Monitors(c.Template, cmp.Or(c.On, futago.FacilityID(c.Template)))
	if err != nil {
		return err
	}
	return e.print(list, func(t *tabwriter.Writer) { _ = yamljson.Write(t, list) }) // Flush reports write errors
}

type monitorAddCmd struct {
	Template string   `arg:"" help:"linux-host, windows-host, snmp-switch, snmp-health or web-site."`
	Names    []string `arg:"" name:"name" help:"Nodes or enrolled agents. A node is created for an agent that has none."`
	URL      string   `help:"For web-site: the page to check. The node is created if necessary."`
}

// Help shows examples.
func (*monitorAddCmd) Help() string {
	return examples("futago monitor add linux-host web1", "futago monitor add web-site shop --url https://shop.example.com/")
}

// Run puts nodes in the template's scope, and creates the template's monitors on first use.
func (c *monitorAddCmd) Run(e *env) error {
	scope := futago.FacilityID(c.Template)
	monitors, err := templates.Monitors(c.Template, scope)
	if err != nil {
		return err
	}
	if u, err := url.Parse(c.URL); c.URL != "" && (err != nil || c.Template != "web-site" || u.Host == "" || u.User != nil || u.Scheme != "http" && u.Scheme != "https") {
		return futago.Errorf(futago.CodeInvalid, "--url needs the template web-site and an http:// or https:// URL without credentials")
	}
	return call(e, func(cl *client.Client, added *[]futago.FacilityID) error {
		var stored []monitoring.Monitor
		if err := cl.Get(e.ctx, monitoring.Monitors.Path(), nil, &stored); err != nil {
			return err
		}
		installed := false
		for _, s := range stored {
			if !slices.ContainsFunc(monitors, func(m monitoring.Monitor) bool { return m.Name == s.Name }) {
				continue
			}
			if installed = true; s.On != scope {
				return futago.Errorf(futago.CodeConflict, "monitor %q already runs on %s", s.Name, s.On).WithAction("add the nodes there, or rename that monitor")
			}
		}
		if *added, err = c.join(e, cl, scope); err != nil || installed {
			return err
		}
		if err := cl.Do(e.ctx, http.MethodPost, monitoring.Monitors.Path(), newKey(), monitors, nil); err != nil {
			return err
		}
		return c.addDependencies(e, cl, scope)
	}, func(t *tabwriter.Writer, added []futago.FacilityID) {
		for _, id := range added {
			row(t, fmt.Sprintf("Node %s is monitored as %s. See futago monitor status --on %[1]s.", id, c.Template))
		}
	})
}

// addDependencies leaves one of the same name as it is.
func (c *monitorAddCmd) addDependencies(e *env, cl *client.Client, scope futago.FacilityID) error {
	for _, d := range templates.Dependencies(c.Template, scope) {
		path := objectPath(alert.Dependencies.Info, d.Name)
		err := cl.Get(e.ctx, path, nil, new(alert.Dependency))
		if futago.CodeOf(err) == futago.CodeNotFound {
			err = cl.Do(e.ctx, http.MethodPut, path, newKey(), d, nil)
		}
		if err != nil {
			return fmt.Errorf("the monitors run, but dependency %s was not created: %w", d.Name, err)
		}
	}
	return nil
}

// join changes the nodes and the scope atomically.
func (c *monitorAddCmd) join(e *env, cl *client.Client, id futago.FacilityID) (added []futago.FacilityID, _ error) {
	var all futago.Repository
	agents, err := cl.Agents(e.ctx)
	if err := cmp.Or(err, cl.Get(e.ctx, repositoryPath, nil, &all)); err != nil {
		return nil, err
	}
	index, change := repository.Of(all), futago.Repository{Revision: all.Revision}
	for _, name := range c.Names {
		n, err := c.node(index, agents, name)
		if err != nil {
			return nil, err
		}
		if c.URL != "" {
			if n.Variables == nil {
				n.Variables = map[string]string{}
			}
			n.Variables["url"] = c.URL
		}
		switch {
		case c.Template == "web-site" && n.Variables["url"] == "":
			return nil, futago.Errorf(futago.CodeInvalid, "node %s has no variable url", n.ID).WithAction("pass --url")
		case n.Unmanaged:
			return nil, futago.Errorf(futago.CodeInvalid, "node %s is unmanaged, so it would not be monitored", n.ID)
		case !slices.Contains(added, n.ID):
			change.Nodes, added = append(change.Nodes, n), append(added, n.ID)
		}
	}
	scope, _ := index.Scope(id)
	scope.ID, scope.Nodes = id, slices.Compact(slices.Sorted(slices.Values(slices.Concat(scope.Nodes, added))))
	change.Scopes = []futago.Scope{scope}
	return added, cl.Do(e.ctx, http.MethodPut, repositoryPath, newKey(), change, nil)
}

func (c *monitorAddCmd) node(index *repository.Index, agents []futago.AgentStatus, name string) (futago.Node, error) {
	id := futago.FacilityID(name)
	if n, found := index.Node(id); found {
		return n, nil
	}
	if _, found := index.Scope(id); found {
		return futago.Node{}, futago.Errorf(futago.CodeInvalid, "%s is a scope", id).WithAction("run futago monitor template %s --on %s | futago monitor set -", c.Template, id)
	}
	for _, a := range agents {
		granted := slices.Contains(a.Facilities, id)
		if !a.Connected || !granted && a.Name != name {
			continue
		}
		if own := slices.Concat(a.Serves, a.Facilities); !granted && len(own) > 0 {
			id = own[0]
		}
		if n, found := index.Node(id); found {
			return n, nil
		}
		if slices.Contains(a.Addresses, a.Address) { // the others may be bridges that every host has
			a.Addresses = []netip.Addr{a.Address}
		}
		return futago.Node{ID: id, Platform: a.Platform, HostNames: a.HostNames, Addresses: a.Addresses}, nil
	}
	if c.URL != "" {
		return futago.Node{ID: id, Platform: futago.PlatformOther}, nil
	}
	return futago.Node{}, futago.Errorf(futago.CodeNotFound, "%q is neither a node nor a connected agent", name).WithAction("see futago nodes and futago agents")
}
