package main

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
)

const (
	nodesPath  = "/api/v1/nodes"
	scopesPath = "/api/v1/scopes"
)

type nodesCmd struct {
	Scope string `arg:"" optional:"" help:"Only nodes in this scope; see futago scopes."`
	On    string `help:"The same as the argument."`
}

// Help shows examples.
func (*nodesCmd) Help() string {
	return examples("futago nodes", "futago nodes SHOP", "futago nodes windows -o json")
}

// Run lists the nodes.
func (c *nodesCmd) Run(e *env) error {
	q := url.Values{}
	if c.Scope != "" && c.On != "" {
		return futago.Errorf(futago.CodeInvalid, "give the scope either as an argument or with --on")
	} else if scope := c.Scope + c.On; scope != "" {
		q.Set("scope", scope)
	}
	return call(e, func(cl *client.Client, out *[]httpapi.NodeView) error {
		return cl.Get(e.ctx, nodesPath, q, out)
	}, func(t *tabwriter.Writer, ns []httpapi.NodeView) {
		if len(ns) == 0 {
			row(t, "There is no such node. futago node set adds one.")
			return
		}
		row(t, "NODE", "PLATFORM", "HOST NAMES", "ADDRESSES", "SCOPES", "NAME")
		for _, n := range ns {
			platform := string(n.Platform)
			if n.Unmanaged {
				platform += ", unmanaged"
			}
			row(t, n.ID, platform, spaced(n.HostNames), spaced(n.Addresses), spaced(*n.Scopes), printable(n.Name))
		}
	})
}

// spaced writes a list in one cell.
func spaced[T any](list []T) string {
	if len(list) == 0 {
		return "-"
	}
	return printable(strings.Trim(fmt.Sprint(list), "[]"))
}

type nodeCmd struct {
	Show   nodeShowCmd   `cmd:"" default:"withargs" help:"Show one node."`
	Set    nodeSetCmd    `cmd:"" help:"Add a node, or change the given fields."`
	Edit   editNode      `cmd:"" help:"Change a node in your editor."`
	Accept nodeAcceptCmd `cmd:"" help:"Accept the device that checks have found at a node's address as that node."`
	Remove nodeRemoveCmd `cmd:"" help:"Remove a node; its events stay."`
}

type nodeShowCmd struct {
	ID string `arg:"" help:"Id of the node."`
}

// Run shows all that is known of a node, secrets apart.
func (c *nodeShowCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *httpapi.NodeView) error {
		return cl.Get(e.ctx, nodesPath+"/"+url.PathEscape(c.ID), nil, out)
	}, func(t *tabwriter.Writer, n httpapi.NodeView) {
		row(t, "Node", n.ID)
		rowsOf(t, "Name", n.Name, "Description", n.Description)
		row(t, "Platform", n.Platform)
		row(t, "Host names", spaced(n.HostNames))
		row(t, "Addresses", spaced(n.Addresses))
		row(t, "Scopes", spaced(*n.Scopes))
		if i := n.Inventory; i != nil {
			inventoryRows(t, i)
		}
		rowsOf(t, "Via", string(n.Via), "Credentials", strings.Join(n.Credentials, " "))
		if n.Unmanaged {
			row(t, "Unmanaged", "excluded from jobs and monitoring")
		}
		slots := "any number"
		if n.JobSlots > 0 {
			slots = strconv.Itoa(n.JobSlots)
		}
		row(t, "Jobs", fmt.Sprintf("priority %d, concurrent jobs %s", n.JobPriority, slots))
		if s := n.SNMP; s != nil && s.Port != 0 && *s == (futago.SNMPAccess{Port: s.Port}) { // a credential may decide the version
			row(t, "SNMP", fmt.Sprint("port ", s.Port))
		} else if s != nil {
			row(t, "SNMP", "version "+cmp.Or(n.SNMP.Version, "2c"))
		}
		if n.SSH != nil {
			row(t, "SSH", "as "+cmp.Or(printable(n.SSH.User), "its credential's user"))
		}
		if n.WinRM != nil {
			row(t, "WinRM", "as "+cmp.Or(printable(n.WinRM.User), "its credential's user"))
		}
		for _, name := range slices.Sorted(maps.Keys(n.Variables)) {
			row(t, "Variable "+name, printable(n.Variables[name]))
		}
		for line := range strings.Lines(n.Notes) {
			row(t, "Notes", printable(strings.TrimRight(line, "\n")))
		}
	})
}

type nodeSetCmd struct {
	dryRunFlag
	ID          string             `arg:"" help:"Id of the node, or a file from futago node show or futago repository export."`
	Name        *string            `help:"Display name."`
	Description *string            `help:"Description."`
	Platform    string             `help:"linux, windows, network or other; a new node is other until its agent reports one." enum:"linux,windows,network,other," default:"" placeholder:"PLATFORM"`
	Host        []string           `help:"Host names, the primary one first; replaces the list." placeholder:"NAME"`
	Address     []string           `help:"Addresses; replaces the list."`
	Scope       []string           `help:"Scopes that contain it; replaces the list, and \"\" clears it."`
	Unmanaged   *bool              `help:"Exclude it from jobs and monitoring." negatable:""`
	Via         *futago.FacilityID `help:"Node or scope whose agent runs its network checks; \"\" for that of its scopes, _leader for none." placeholder:"RELAY"`
	Credential  []string           `help:"Credentials, before those of its scopes; replaces the list, and \"\" clears it." placeholder:"NAME"`
	AwakePort   *uint16            `help:"UDP port on which its agent receives wake-ups."`
	JobPriority *int               `help:"Priority among a job's nodes, highest first."`
	JobSlots    *int               `help:"Number of concurrent jobs; 0 is unlimited."`
	Var         map[string]string  `help:"Variables; one with no value is removed." placeholder:"NAME=VALUE"`
	Notes       *string            `help:"Notes."`
}

// Help shows examples, and where the rest is set.
func (*nodeSetCmd) Help() string {
	return "For SNMP and databases, see futago credential. Access by SSH and WinRM is set by futago repository import.\n\n" + examples(
		"futago node set web1 --platform linux --host web1.example.com --address 192.0.2.11",
		"futago node set web1 --scope SHOP --var RACK=7",
	)
}

// Run changes what was given, and adds a node that is not there.
func (c *nodeSetCmd) Run(e *env) error {
	noFields := reflect.DeepEqual(*c, nodeSetCmd{dryRunFlag: c.dryRunFlag, ID: c.ID})
	if noFields && namesFile(c.ID) {
		return setFacilityFile(e, c.dryRunFlag, c.ID, nodesPath, func(n *httpapi.NodeView) futago.FacilityID { return n.ID })
	}
	fields, err := c.fields()
	if err != nil {
		return err
	}
	p := patch{
		path: nodesPath + "/" + url.PathEscape(c.ID), fields: fields, dryRun: c.DryRun,
		blank: mergepatch.Object{"id": c.ID, "platform": futago.PlatformOther},
	}
	return changeFacility(e, c.dryRunFlag, p.path, func(cl *client.Client, out *httpapi.Imported) error { return p.send(e, cl, out) })
}

// fields returns the flags that were given, as a patch.
func (c *nodeSetCmd) fields() (mergepatch.Object, error) {
	for _, s := range given(c.Address) {
		_, err := netip.ParseAddr(s)
		if err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "%q is not a valid address", s).WithAction("write it like 192.0.2.11 or 2001:db8::11")
		}
	}
	fields := mergepatch.Object{}
	put(fields, "name", c.Name)
	put(fields, "description", c.Description)
	put(fields, "notes", c.Notes)
	put(fields, "via", c.Via)
	put(fields, "unmanaged", c.Unmanaged)
	put(fields, "awake_port", c.AwakePort)
	put(fields, "job_priority", c.JobPriority)
	put(fields, "job_slots", c.JobSlots)
	putList(fields, "credentials", c.Credential)
	putList(fields, "host_names", c.Host)
	putList(fields, "addresses", c.Address)
	putList(fields, "scopes", c.Scope)
	removeEmpty(fields, "via")
	if c.Platform != "" {
		fields["platform"] = c.Platform
	}
	variables := mergepatch.Object{}
	for name, value := range c.Var {
		variables[name] = value
		removeEmpty(variables, name)
	}
	if len(variables) > 0 {
		fields["variables"] = variables
	}
	return fields, nil
}

// given leaves out the empty value by which a list is emptied.
func given(list []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == "" })
}

func facilities(list []string) []futago.FacilityID {
	out := []futago.FacilityID{}
	for _, s := range given(list) {
		out = append(out, futago.FacilityID(s))
	}
	return out
}

type nodeRemoveCmd struct {
	removeFlags
	ID string `arg:"" help:"Id of the node."`
}

// Help says what goes with the node.
func (*nodeRemoveCmd) Help() string {
	return "The node leaves every list that names it. Its overrides go with it, and so do the monitors,\nrules, routes, silences and dependencies for only this node. Its alerts close as removed."
}

// Run removes the node.
func (c *nodeRemoveCmd) Run(e *env) error {
	return c.remove(e, nodesPath+"/"+url.PathEscape(c.ID), "Node "+c.ID, "removed")
}
