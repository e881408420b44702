package accesscmd

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

type AccessCmds struct {
	Role        cli.KindCmd[access.Role]     `cmd:"" aliases:"roles" set:"kind=role" help:"Define roles that are limited to scopes, job units and OS users."`
	Directory   directoryCmd                 `cmd:"" aliases:"directories" set:"kind=directory" help:"Let LDAP or Active Directory users sign in."`
	OIDC        oidcCmd                      `cmd:"" name:"oidc" set:"kind=provider" help:"Let users sign in through an OpenID Connect provider (single sign-on)."`
	Certificate certificateCmd               `cmd:"" aliases:"certificates" set:"kind=certificate" help:"Serve the console and API with your own certificate or DNS names."`
	Endpoint    cli.KindCmd[access.Endpoint] `cmd:"" aliases:"endpoints" set:"kind=endpoint" help:"Set the cluster's outside addresses and trusted proxies."`
	Key         keyCmd                       `cmd:"" help:"Rotate the key that seals secrets."`
	Audit       auditCmd                     `cmd:"" help:"List changes, sign-ins and refused requests."`
}

type certificateCmd struct {
	cli.KindCmd[access.Certificate]
	Load certificateLoadCmd `cmd:"" help:"Create or replace a certificate from PEM files."`
}

type certificateLoadCmd struct {
	Name  string `arg:"" help:"Name of the certificate."`
	Chain string `arg:"" help:"File with the certificate, then its intermediates."`
	Key   string `arg:"" help:"File with the unencrypted private key."`
}

// Run sets the certificate.
func (c *certificateLoadCmd) Run(e *cli.Env) error {
	chain, err := cli.ReadFile(c.Chain)
	key, failure := cli.ReadFile(c.Key)
	if err = cmp.Or(err, failure); err != nil {
		return err
	}
	k := access.Certificates
	return cli.Call(e, func(cl *client.Client, out *access.Certificate) error {
		return cl.Do(e.Ctx, http.MethodPut, cli.ObjectPath(k.Info, c.Name), cli.NewKey(), access.Certificate{Name: c.Name, Chain: string(chain), Key: resource.Secret(key)}, out)
	}, func(t *aligned.Writer, v access.Certificate) {
		cli.Row(t, cli.ObjectTitle(k.Info, c.Name)+" set: "+cli.Printable(strings.Join(k.Row(&v), ", "))+e.Did())
	})
}

// showYAML prints one object.
func showYAML[T any](e *cli.Env, collection, name string) error {
	return cli.Call(e, func(cl *client.Client, out *T) error {
		return cl.Get(e.Ctx, "/api/v1/"+collection+"/"+url.PathEscape(name), nil, out)
	}, func(t *aligned.Writer, v T) {
		_ = yamljson.Write(t, []T{v}) // Flush reports write errors
	})
}

type userShowCmd struct {
	Name string `arg:"" help:"Name of the user."`
}

// Run shows the user.
func (c *userShowCmd) Run(e *cli.Env) error { return showYAML[httpapi.UserView](e, "users", c.Name) }

type tokenShowCmd struct {
	ID string `arg:"" help:"ID of the token."`
}

// Run shows the token.
func (c *tokenShowCmd) Run(e *cli.Env) error { return showYAML[httpapi.TokenView](e, "tokens", c.ID) }

type userSetCmd struct {
	cli.DryRunFlag
	Name string `arg:"" help:"Name of the user."`
	Role string `required:"" help:"admin, operator, viewer, or custom roles separated by commas."`
	tokenChoice
}

// Run changes the user's role.
func (c *userSetCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *httpapi.UserView) error {
		return cl.Do(e.Ctx, http.MethodPut, withQuery("/api/v1/users/"+url.PathEscape(c.Name)+c.Request(e), c.query()), cli.NewKey(), UserRequest{Role: c.Role}, out)
	}, func(t *aligned.Writer, _ httpapi.UserView) {
		has := " has"
		if c.DryRun {
			has = " would have"
		}
		cli.Row(t, "User "+c.Name+has+" the role "+c.Role+"."+e.Did())
	})
}
