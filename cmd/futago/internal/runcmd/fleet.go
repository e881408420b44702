package runcmd

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/enrol"
	agentfleet "github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/text/aligned"
)

func agentSetup(ctx context.Context, c *client.Client) (s agentfleet.AgentSetup, err error) {
	err = c.Do(ctx, http.MethodGet, agentfleet.SetupPath, "", nil, &s)
	return s, err
}

type AgentPackagesCmd struct{}

// Run lists the served files.
func (*AgentPackagesCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]agentfleet.AgentPackage) error {
		s, err := agentSetup(e.Ctx, c)
		*out = s.Packages
		return err
	}, func(t *aligned.Writer, all []agentfleet.AgentPackage) {
		cli.Row(t, "NAME", "SIZE", "SHA-256", "SOURCE")
		for _, p := range all {
			cli.Row(t, cli.Printable(p.Name), fmt.Sprintf("%.1f MB", float64(p.Size)/1e6), fmt.Sprintf("%.16s", p.SHA256), cli.Printable(p.Source))
		}
	})
}

type AgentTokensCmd struct {
	List   agentTokensListCmd   `cmd:"" default:"1" help:"List the enrolment tokens that have not expired."`
	Revoke agentTokensRevokeCmd `cmd:"" help:"Revoke an enrolment token; its agents stay."`
}

type agentTokensListCmd struct{}

// Run lists the tokens.
func (*agentTokensListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]agentfleet.EnrolmentToken) error {
		s, err := agentSetup(e.Ctx, c)
		*out = s.Tokens
		return err
	}, func(t *aligned.Writer, all []agentfleet.EnrolmentToken) {
		cli.Row(t, "ID", "USED", "NODES", "BY", cli.Zoned("EXPIRES"))
		for _, k := range all {
			cli.Row(t, k.ID, fmt.Sprint(k.Used, " of ", k.Agents), cli.Dash(cli.SomeNodes(k.Facilities)), cli.Printable(k.CreatedBy), k.ExpiresAt.Local().Format(time.DateTime))
		}
	})
}

type agentTokensRevokeCmd struct {
	ID string `arg:"" help:"ID from futago agent tokens, or the token itself."`
}

// Run revokes the token.
func (c *agentTokensRevokeCmd) Run(e *cli.Env) error {
	if t, err := enrol.Parse(c.ID); err == nil {
		c.ID = t.Claims().ID
	}
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		return cl.Do(e.Ctx, http.MethodDelete, agentfleet.TokensPath+"/"+url.PathEscape(c.ID), cli.NewKey(), nil, nil)
	}, func(t *aligned.Writer, _ struct{}) {
		cli.Row(t, "Token "+c.ID+" revoked. The agents that it has enrolled stay.")
	})
}
