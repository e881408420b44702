package nodecmd

import (
	"net/url"
	"reflect"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/text/aligned"
)

type ScopesCmd struct{}

// Run shows the scopes as a tree.
func (*ScopesCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]httpapi.ScopeView) error {
		return cl.Get(e.Ctx, cli.ScopesPath, nil, out)
	}, func(t *aligned.Writer, all []httpapi.ScopeView) {
		cli.Row(t, "SCOPE", "NODES", "NAME")
		tree(t, all, "", 0)
	})
}

// tree writes the scopes below one, each indented by its depth.
func tree(t *aligned.Writer, all []httpapi.ScopeView, above futago.FacilityID, depth int) {
	for _, s := range all {
		if s.Parent == above {
			cli.Row(t, strings.Repeat("  ", depth)+string(s.ID), s.Count, cli.Printable(s.Name))
			tree(t, all, s.ID, depth+1)
		}
	}
}

type ScopeCmd struct {
	Show   scopeShowCmd   `cmd:"" default:"withargs" help:"Show one scope with its own members."`
	Set    scopeSetCmd    `cmd:"" help:"Add a scope, or change the given fields."`
	Edit   cli.EditScope  `cmd:"" help:"Change a scope in your editor."`
	Remove scopeRemoveCmd `cmd:"" help:"Remove a scope; its nodes stay."`
}

type scopeShowCmd struct {
	ID string `arg:"" help:"Id of the scope."`
}

// Run shows a scope.
func (c *scopeShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *futago.Scope) error {
		return cl.Get(e.Ctx, cli.ScopesPath+"/"+url.PathEscape(c.ID), nil, out)
	}, func(t *aligned.Writer, s futago.Scope) {
		cli.Row(t, "Scope", s.ID)
		cli.RowsOf(t, "Name", s.Name, "Description", s.Description, "Below", string(s.Parent), "Via", string(s.Via), "Credentials", strings.Join(s.Credentials, " "))
		cli.Row(t, "Nodes", cli.Spaced(s.Nodes))
	})
}

type scopeSetCmd struct {
	cli.DryRunFlag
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
	return cli.Examples("futago scope set SHOP --name 'The web shop'", "futago scope set DB --parent SHOP --add db2")
}

// Run changes what was given, and adds a scope that is not there.
func (c *scopeSetCmd) Run(e *cli.Env) error {
	noFields := reflect.DeepEqual(*c, scopeSetCmd{DryRunFlag: c.DryRunFlag, ID: c.ID})
	if noFields && namesFile(c.ID) {
		return setFacilityFile(e, c.DryRunFlag, c.ID, cli.ScopesPath, func(s *futago.Scope) futago.FacilityID { return s.ID })
	}
	fields := mergepatch.Object{}
	cli.Put(fields, "name", c.Name)
	cli.Put(fields, "description", c.Description)
	cli.Put(fields, "parent", c.Parent)
	cli.Put(fields, "via", c.Via)
	cli.PutList(fields, "credentials", c.Credential)
	cli.PutList(fields, mergepatch.AddNodes, c.Add)
	cli.PutList(fields, mergepatch.DropNodes, c.Drop)
	cli.RemoveEmpty(fields, "parent", "via")
	p := cli.Patch{Path: cli.ScopesPath + "/" + url.PathEscape(c.ID), Fields: fields, DryRun: c.DryRun, Create: true}
	return changeFacility(e, c.DryRunFlag, p.Path, func(cl *client.Client, out *httpapi.Imported) error { return p.Send(e, cl, out) })
}

type scopeRemoveCmd struct {
	cli.RemoveFlags
	ID string `arg:"" help:"Id of the scope."`
}

// Run removes the scope.
func (c *scopeRemoveCmd) Run(e *cli.Env) error {
	return c.Remove(e, cli.ScopesPath+"/"+url.PathEscape(c.ID), "Scope "+c.ID, "removed")
}
