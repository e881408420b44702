package main

import (
	"net/url"
	"reflect"
	"strings"
	"text/tabwriter"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
)

type scopesCmd struct{}

// Run shows the scopes as a tree.
func (*scopesCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *[]httpapi.ScopeView) error {
		return cl.Get(e.ctx, scopesPath, nil, out)
	}, func(t *tabwriter.Writer, all []httpapi.ScopeView) {
		row(t, "SCOPE", "NODES", "NAME")
		tree(t, all, "", 0)
	})
}

// tree writes the scopes below one, each indented by its depth.
func tree(t *tabwriter.Writer, all []httpapi.ScopeView, above futago.FacilityID, depth int) {
	for _, s := range all {
		if s.Parent == above {
			row(t, strings.Repeat("  ", depth)+string(s.ID), s.Count, printable(s.Name))
			tree(t, all, s.ID, depth+1)
		}
	}
}

type scopeCmd struct {
	Show   scopeShowCmd   `cmd:"" default:"withargs" help:"Show one scope with its own members."`
	Set    scopeSetCmd    `cmd:"" help:"Add a scope, or change the given fields."`
	Edit   editScope      `cmd:"" help:"Change a scope in your editor."`
	Remove scopeRemoveCmd `cmd:"" help:"Remove a scope; its nodes stay."`
}

type scopeShowCmd struct {
	ID string `arg:"" help:"Id of the scope."`
}

// Run shows a scope.
func (c *scopeShowCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *futago.Scope) error {
		return cl.Get(e.ctx, scopesPath+"/"+url.PathEscape(c.ID), nil, out)
	}, func(t *tabwriter.Writer, s futago.Scope) {
		row(t, "Scope", s.ID)
		rowsOf(t, "Name", s.Name, "Description", s.Description, "Below", string(s.Parent), "Via", string(s.Via), "Credentials", strings.Join(s.Credentials, " "))
		row(t, "Nodes", spaced(s.Nodes))
	})
}

type scopeSetCmd struct {
	dryRunFlag
	ID          string             `arg:"" help:"Id of the scope, or a file from futago scope show or futago repository export."`
	Name        *string            `help:"Display name."`
	Description *string            `help:"Description."`
	Parent      *string            `help:"Parent scope; \"\" for none."`
	Via         *futago.FacilityID `help:"Node or scope whose agent runs the network checks of its nodes; \"\" for that of its parent, _leader for none." placeholder:"RELAY"`
	Credential  []string           `help:"Credentials of its nodes; replaces the list, and \"\" clears it." placeholder:"NAME"`
	Add         []string           `help:"Nodes to add." placeholder:"NODE"`
	Drop        []string           `help:"Nodes to remove from the scope." placeholder:"NODE"`
}

// Help shows examples.
func (*scopeSetCmd) Help() string {
	return examples("futago scope set SHOP --name 'The web shop'", "futago scope set DB --parent SHOP --add db2")
}

// Run changes what was given, and adds a scope that is not there.
func (c *scopeSetCmd) Run(e *env) error {
	noFields := reflect.DeepEqual(*c, scopeSetCmd{dryRunFlag: c.dryRunFlag, ID: c.ID})
	if noFields && namesFile(c.ID) {
		return setFacilityFile(e, c.dryRunFlag, c.ID, scopesPath, func(s *futago.Scope) futago.FacilityID { return s.ID })
	}
	fields := mergepatch.Object{}
	put(fields, "name", c.Name)
	put(fields, "description", c.Description)
	put(fields, "parent", c.Parent)
	put(fields, "via", c.Via)
	putList(fields, "credentials", c.Credential)
	putList(fields, mergepatch.AddNodes, c.Add)
	putList(fields, mergepatch.DropNodes, c.Drop)
	removeEmpty(fields, "parent", "via")
	p := patch{path: scopesPath + "/" + url.PathEscape(c.ID), fields: fields, dryRun: c.DryRun, blank: mergepatch.Object{"id": c.ID}}
	return changeFacility(e, c.dryRunFlag, p.path, func(cl *client.Client, out *httpapi.Imported) error { return p.send(e, cl, out) })
}

type scopeRemoveCmd struct {
	removeFlags
	ID string `arg:"" help:"Id of the scope."`
}

// Run removes the scope.
func (c *scopeRemoveCmd) Run(e *env) error {
	return c.remove(e, scopesPath+"/"+url.PathEscape(c.ID), "Scope "+c.ID, "removed")
}
