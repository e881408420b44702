package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/enrol"
	agentfleet "github.com/futago/futago/internal/run/fleet"
)

func agentSetup(ctx context.Context, c *client.Client) (s agentfleet.AgentSetup, err error) {
	err = c.Do(ctx, http.MethodGet, agentfleet.SetupPath, "", nil, &s)
	return s, err
}

type agentPackagesCmd struct{}

// Run lists the served files.
func (*agentPackagesCmd) Run(e *env) error {
	return call(e, func(c *client.Client, out *[]agentfleet.AgentPackage) error {
		s, err := agentSetup(e.ctx, c)
		*out = s.Packages
		return err
	}, func(t *tabwriter.Writer, all []agentfleet.AgentPackage) {
		row(t, "NAME", "SIZE", "SHA-256", "SOURCE")
		for _, p := range all {
			row(t, printable(p.Name), fmt.Sprintf("%.1f MB", float64(p.Size)/1e6), fmt.Sprintf("%.16s", p.SHA256), printable(p.Source))
		}
	})
}

type agentTokensCmd struct {
	List   agentTokensListCmd   `cmd:"" default:"1" help:"List the enrolment tokens that have not expired."`
	Revoke agentTokensRevokeCmd `cmd:"" help:"Revoke an enrolment token; its agents stay."`
}

type agentTokensListCmd struct{}

// Run lists the tokens.
func (*agentTokensListCmd) Run(e *env) error {
	return call(e, func(c *client.Client, out *[]agentfleet.EnrolmentToken) error {
		s, err := agentSetup(e.ctx, c)
		*out = s.Tokens
		return err
	}, func(t *tabwriter.Writer, all []agentfleet.EnrolmentToken) {
		row(t, "ID", "USED", "NODES", "BY", zoned("EXPIRES"))
		for _, k := range all {
			row(t, k.ID, fmt.Sprint(k.Used, " of ", k.Agents), dash(nodes(k.Facilities)), printable(k.CreatedBy), k.ExpiresAt.Local().Format(time.DateTime))
		}
	})
}

type agentTokensRevokeCmd struct {
	ID string `arg:"" help:"ID from futago agent tokens, or the token itself."`
}

// Run revokes the token.
func (c *agentTokensRevokeCmd) Run(e *env) error {
	if t, err := enrol.Parse(c.ID); err == nil {
		c.ID = t.Claims().ID
	}
	return call(e, func(cl *client.Client, _ *struct{}) error {
		return cl.Do(e.ctx, http.MethodDelete, agentfleet.TokensPath+"/"+url.PathEscape(c.ID), newKey(), nil, nil)
	}, func(t *tabwriter.Writer, _ struct{}) {
		row(t, "Token "+c.ID+" revoked. The agents that it has enrolled stay.")
	})
}
