package main

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
)

type accessCmds struct {
	Role        kindCmd[access.Role]     `cmd:"" aliases:"roles" set:"kind=role" help:"Define roles that are limited to scopes, job units and OS users."`
	Directory   directoryCmd             `cmd:"" aliases:"directories" set:"kind=directory" help:"Let LDAP or Active Directory users sign in."`
	OIDC        oidcCmd                  `cmd:"" name:"oidc" set:"kind=provider" help:"Let users sign in through an OpenID Connect provider (single sign-on)."`
	Certificate certificateCmd           `cmd:"" aliases:"certificates" set:"kind=certificate" help:"Serve the console and API with your own certificate or DNS names."`
	Endpoint    kindCmd[access.Endpoint] `cmd:"" aliases:"endpoints" set:"kind=endpoint" help:"Set the cluster's outside addresses and trusted proxies."`
	Key         keyCmd                   `cmd:"" help:"Rotate the key that seals secrets."`
	Audit       auditCmd                 `cmd:"" help:"List changes, sign-ins and refused requests."`
}

type certificateCmd struct {
	kindCmd[access.Certificate]
	Load certificateLoadCmd `cmd:"" help:"Create or replace a certificate from PEM files."`
}

type certificateLoadCmd struct {
	Name  string `arg:"" help:"Name of the certificate."`
	Chain string `arg:"" help:"File with the certificate, then its intermediates."`
	Key   string `arg:"" help:"File with the unencrypted private key."`
}

// Run sets the certificate.
func (c *certificateLoadCmd) Run(e *env) error {
	chain, err := readFile(c.Chain)
	key, failure := readFile(c.Key)
	if err = cmp.Or(err, failure); err != nil {
		return err
	}
	k := access.Certificates
	return call(e, func(cl *client.Client, out *access.Certificate) error {
		return cl.Do(e.ctx, http.MethodPut, objectPath(k.Info, c.Name), newKey(), access.Certificate{Name: c.Name, Chain: string(chain), Key: resource.Secret(key)}, out)
	}, func(t *tabwriter.Writer, v access.Certificate) {
		row(t, objectTitle(k.Info, c.Name)+" set: "+printable(strings.Join(k.Row(&v), ", "))+e.did())
	})
}

// showYAML prints one object.
func showYAML[T any](e *env, collection, name string) error {
	return call(e, func(cl *client.Client, out *T) error {
		return cl.Get(e.ctx, "/api/v1/"+collection+"/"+url.PathEscape(name), nil, out)
	}, func(t *tabwriter.Writer, v T) {
		_ = yamljson.Write(t, []T{v}) // Flush reports write errors
	})
}

type userShowCmd struct {
	Name string `arg:"" help:"Name of the user."`
}

// Run shows the user.
func (c *userShowCmd) Run(e *env) error { return showYAML[httpapi.UserView](e, "users", c.Name) }

type tokenShowCmd struct {
	ID string `arg:"" help:"ID of the token."`
}

// Run shows the token.
func (c *tokenShowCmd) Run(e *env) error { return showYAML[httpapi.TokenView](e, "tokens", c.ID) }

type userSetCmd struct {
	dryRunFlag
	Name string `arg:"" help:"Name of the user."`
	Role string `required:"" help:"admin, operator, viewer, or custom roles separated by commas."`
}

// Run changes the user's role.
func (c *userSetCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *httpapi.UserView) error {
		return cl.Do(e.ctx, http.MethodPut, "/api/v1/users/"+url.PathEscape(c.Name)+c.request(e), newKey(), userRequest{Role: c.Role}, out)
	}, func(t *tabwriter.Writer, _ httpapi.UserView) {
		has := " has"
		if c.DryRun {
			has = " would have"
		}
		row(t, "User "+c.Name+has+" the role "+c.Role+"."+e.did())
	})
}
