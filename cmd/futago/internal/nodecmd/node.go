package nodecmd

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

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/text/aligned"
)

type NodesCmd struct {
	Scope string `arg:"" optional:"" help:"Only nodes in this scope; see futago scopes."`
	On    string `help:"The same as the argument."`
}

// Help shows examples.
func (*NodesCmd) Help() string {
	return cli.Examples("futago nodes", "futago nodes SHOP", "futago nodes windows -o json")
}

// Run lists the nodes.
func (c *NodesCmd) Run(e *cli.Env) error {
	q := url.Values{}
	if c.Scope != "" && c.On != "" {
		return futago.Errorf(futago.CodeInvalid, "give the scope either as an argument or with --on")
	} else if scope := c.Scope + c.On; scope != "" {
		q.Set("scope", scope)
	}
	return cli.Call(e, func(cl *client.Client, out *[]httpapi.NodeView) error {
		return cl.Get(e.Ctx, cli.NodesPath, q, out)
	}, func(t *aligned.Writer, ns []httpapi.NodeView) {
		if len(ns) == 0 {
			cli.Row(t, "There is no such node. futago node set adds one.")
			return
		}
		cli.Row(t, "NODE", "PLATFORM", "HOST NAMES", "ADDRESSES", "SCOPES", "NAME")
		for _, n := range ns {
			platform := string(n.Platform)
			if n.Unmanaged {
				platform += ", unmanaged"
			}
			cli.Row(t, n.ID, platform, cli.Spaced(n.HostNames), cli.Spaced(n.Addresses), cli.Spaced(*n.Scopes), cli.Printable(n.Name))
		}
	})
}

type NodeCmd struct {
	Show   nodeShowCmd   `cmd:"" default:"withargs" help:"Show one node."`
	Set    nodeSetCmd    `cmd:"" help:"Add a node, or change the given fields."`
	Edit   cli.EditNode  `cmd:"" help:"Change a node in your editor."`
	Accept nodeAcceptCmd `cmd:"" help:"Accept the device that checks have found at a node's address as that node."`
	Remove nodeRemoveCmd `cmd:"" help:"Remove a node; its events stay."`
}

type nodeShowCmd struct {
	ID string `arg:"" help:"Id of the node."`
}

// Run shows all that is known of a node, secrets apart.
func (c *nodeShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *httpapi.NodeView) error {
		return cl.Get(e.Ctx, cli.NodesPath+"/"+url.PathEscape(c.ID), nil, out)
	}, func(t *aligned.Writer, n httpapi.NodeView) {
		cli.Row(t, "Node", n.ID)
		cli.RowsOf(t, "Name", n.Name, "Description", n.Description)
		cli.Row(t, "Platform", n.Platform)
		cli.Row(t, "Host names", cli.Spaced(n.HostNames))
		cli.Row(t, "Addresses", cli.Spaced(n.Addresses))
		cli.Row(t, "Scopes", cli.Spaced(*n.Scopes))
		if i := n.Inventory; i != nil {
			inventoryRows(t, i)
		}
		cli.RowsOf(t, "Via", string(n.Via), "Credentials", strings.Join(n.Credentials, " "))
		if n.Unmanaged {
			cli.Row(t, "Unmanaged", "excluded from jobs and monitoring")
		}
		slots := "any number"
		if n.JobSlots > 0 {
			slots = strconv.Itoa(n.JobSlots)
		}
		cli.Row(t, "Jobs", fmt.Sprintf("priority %d, concurrent jobs %s", n.JobPriority, slots))
		if s := n.SNMP; s != nil && s.Port != 0 && *s == (futago.SNMPAccess{Port: s.Port}) { // a credential may decide the version
			cli.Row(t, "SNMP", fmt.Sprint("port ", s.Port))
		} else if s != nil {
			cli.Row(t, "SNMP", "version "+cmp.Or(n.SNMP.Version, "2c"))
		}
		if n.SSH != nil {
			cli.Row(t, "SSH", "as "+cmp.Or(cli.Printable(n.SSH.User), "its credential's user"))
		}
		if n.WinRM != nil {
			cli.Row(t, "WinRM", "as "+cmp.Or(cli.Printable(n.WinRM.User), "its credential's user"))
		}
		for _, name := range slices.Sorted(maps.Keys(n.Variables)) {
			cli.Row(t, "Variable "+name, cli.Printable(n.Variables[name]))
		}
		for line := range strings.Lines(n.Notes) {
			cli.Row(t, "Notes", cli.Printable(strings.TrimRight(line, "\n")))
		}
	})
}

type nodeSetCmd struct {
	cli.DryRunFlag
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
	PlainVar    []string           `help:"Variables that are no secrets, although their names are those of credentials." placeholder:"NAME"`
	Notes       *string            `help:"Notes."`
}

// Help shows examples, and where the rest is set.
func (*nodeSetCmd) Help() string {
	return "For SNMP and databases, see futago credential. Access by SSH and WinRM is set by futago repository import.\n\n" + cli.Examples(
		"futago node set web1 --platform linux --host web1.example.com --address 192.0.2.11",
		"futago node set web1 --scope SHOP --var RACK=7",
	)
}

// Run changes what was given, and adds a node that is not there.
func (c *nodeSetCmd) Run(e *cli.Env) error {
	noFields := reflect.DeepEqual(*c, nodeSetCmd{DryRunFlag: c.DryRunFlag, ID: c.ID})
	if noFields && namesFile(c.ID) {
		return setFacilityFile(e, c.DryRunFlag, c.ID, cli.NodesPath, func(n *httpapi.NodeView) futago.FacilityID { return n.ID })
	}
	fields, err := c.fields()
	if err != nil {
		return err
	}
	p := cli.Patch{
		Path: cli.NodesPath + "/" + url.PathEscape(c.ID), Fields: fields, DryRun: c.DryRun,
		Create: true,
	}
	return changeFacility(e, c.DryRunFlag, p.Path, func(cl *client.Client, out *httpapi.Imported) error { return p.Send(e, cl, out) })
}

// fields returns the flags that were given, as a patch.
func (c *nodeSetCmd) fields() (mergepatch.Object, error) {
	for _, s := range cli.Given(c.Address) {
		_, err := netip.ParseAddr(s)
		if err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "%q is not a valid address", s).WithAction("write it like 192.0.2.11 or 2001:db8::11")
		}
	}
	fields := mergepatch.Object{}
	cli.Put(fields, "name", c.Name)
	cli.Put(fields, "description", c.Description)
	cli.Put(fields, "notes", c.Notes)
	cli.Put(fields, "via", c.Via)
	cli.Put(fields, "unmanaged", c.Unmanaged)
	cli.Put(fields, "awake_port", c.AwakePort)
	cli.Put(fields, "job_priority", c.JobPriority)
	cli.Put(fields, "job_slots", c.JobSlots)
	cli.PutList(fields, "credentials", c.Credential)
	cli.PutList(fields, "host_names", c.Host)
	cli.PutList(fields, "addresses", c.Address)
	cli.PutList(fields, "scopes", c.Scope)
	cli.PutList(fields, "plain_variables", c.PlainVar)
	cli.RemoveEmpty(fields, "via")
	if c.Platform != "" {
		fields["platform"] = c.Platform
	}
	variables := mergepatch.Object{}
	for name, value := range c.Var {
		variables[name] = value
		cli.RemoveEmpty(variables, name)
	}
	if len(variables) > 0 {
		fields["variables"] = variables
	}
	return fields, nil
}

type nodeRemoveCmd struct {
	cli.RemoveFlags
	ID string `arg:"" help:"Id of the node."`
}

// Help says what goes with the node.
func (*nodeRemoveCmd) Help() string {
	return "The node leaves every list that names it. Its overrides go with it, and so do the monitors,\nrules, routes, silences and dependencies for only this node. Its alerts close as removed."
}

// Run removes the node.
func (c *nodeRemoveCmd) Run(e *cli.Env) error {
	return c.Remove(e, cli.NodesPath+"/"+url.PathEscape(c.ID), "Node "+c.ID, "removed")
}
