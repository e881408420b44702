package accesscmd

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	agentfleet "github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/text/aligned"
)

type UserCmd struct {
	List     userListCmd     `cmd:"" default:"1" help:"List the users."`
	Show     userShowCmd     `cmd:"" help:"Show one user."`
	Set      userSetCmd      `cmd:"" help:"Change a user's role."`
	Add      userAddCmd      `cmd:"" help:"Add a user; the password is asked for, or read from standard input."`
	Password userPasswordCmd `cmd:"" help:"Set a user's password."`
	Disable  userDisableCmd  `cmd:"" help:"Keep a user from signing in."`
	Enable   userEnableCmd   `cmd:"" help:"Let a disabled user sign in again."`
	Remove   userRemoveCmd   `cmd:"" help:"Remove a user."`
}

type userListCmd struct{}

// Run lists the users.
func (*userListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]httpapi.UserView) error {
		return c.Get(e.Ctx, "/api/v1/users", nil, out)
	}, func(t *aligned.Writer, us []httpapi.UserView) {
		cli.Row(t, "NAME", "ROLE", cli.Zoned("CREATED"), "STATE")
		for _, u := range us {
			state := "enabled"
			if u.Disabled {
				state = "disabled"
			}
			cli.Row(t, u.Name, u.Role, u.CreatedAt.Local().Format(time.DateTime), state)
		}
	})
}

type userAddCmd struct {
	cli.DryRunFlag
	Name string `arg:"" help:"Name of the user."`
	Role string `help:"admin, operator, viewer, or custom roles separated by commas." default:"viewer"`
}

// Help shows examples.
func (*userAddCmd) Help() string {
	return cli.Examples("futago user add me --role admin", "futago user add monitor < password-file")
}

// UserRequest is the body of a change of a user.
type UserRequest struct {
	Name     string `json:"name,omitempty"`
	Role     string `json:"role,omitempty"`
	Password string `json:"password,omitempty"`
}

// Run adds the user.
func (c *userAddCmd) Run(e *cli.Env) error {
	pw, err := cli.ReadPassword(e)
	if err != nil {
		return err
	}
	return cli.Call(e, func(cl *client.Client, out *struct{}) error {
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/users"+cli.DryRunQuery(c.DryRun), cli.NewKey(), UserRequest{c.Name, c.Role, pw}, out)
	}, func(t *aligned.Writer, _ struct{}) { cli.Row(t, "User "+c.Name+" "+c.Outcome("added")+"."+e.Did()) })
}

type userPasswordCmd struct {
	cli.DryRunFlag
	Name string `arg:"" help:"Name of the user."`
}

// Run sets the password.
func (c *userPasswordCmd) Run(e *cli.Env) error {
	pw, err := cli.ReadPassword(e)
	if err != nil {
		return err
	}
	return cli.Call(e, func(cl *client.Client, out *struct{}) error {
		return cl.Do(e.Ctx, http.MethodPut, "/api/v1/users/"+url.PathEscape(c.Name)+cli.DryRunQuery(c.DryRun), cli.NewKey(), UserRequest{Password: pw}, out)
	}, func(t *aligned.Writer, _ struct{}) {
		cli.Row(t, "Password of "+c.Name+" "+c.Outcome("set")+"."+e.Did())
	})
}

// tokenChoice says what becomes of the API tokens of a user who loses access.
type tokenChoice struct {
	RevokeTokens bool `xor:"tokens" help:"Also remove the API and enrolment tokens that the user created."`
	KeepTokens   bool `xor:"tokens" help:"Keep them. A user with tokens loses access only with one of these flags."`
}

func (c tokenChoice) query() url.Values {
	q := url.Values{}
	if c.RevokeTokens {
		q.Set("revoke_tokens", "true")
	}
	if c.KeepTokens {
		q.Set("keep_tokens", "true")
	}
	return q
}

type userRemoveCmd struct {
	cli.DryRunFlag
	Name string `arg:"" help:"Name of the user."`
	tokenChoice
}

// Run removes the user.
func (c *userRemoveCmd) Run(e *cli.Env) error {
	return cli.RemoveFlags{DryRun: c.DryRun}.RemoveWith(e, "/api/v1/users/"+url.PathEscape(c.Name), c.query(), "User "+c.Name, "removed")
}

type TokenCmd struct {
	List   tokenListCmd   `cmd:"" default:"1" help:"List the API tokens."`
	Show   tokenShowCmd   `cmd:"" help:"Show one API token, without its secret."`
	Create tokenCreateCmd `cmd:"" help:"Create an API token; it is shown once."`
	Remove tokenRemoveCmd `cmd:"" help:"Remove an API token."`
	Join   tokenJoinCmd   `cmd:"" help:"Create a one-time token for futago join on another host."`
	Agent  tokenAgentCmd  `cmd:"" help:"Create a token for futago agent on another host."`
}

type tokenListCmd struct{}

// Run lists the tokens.
func (*tokenListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]httpapi.TokenView) error {
		return c.Get(e.Ctx, "/api/v1/tokens", nil, out)
	}, func(t *aligned.Writer, ts []httpapi.TokenView) {
		cli.Row(t, "ID", "NAME", "ROLE", "CREATED BY", cli.Zoned("EXPIRES"))
		for _, k := range ts {
			expires := "never"
			if !k.ExpiresAt.IsZero() {
				expires = k.ExpiresAt.Local().Format(time.DateTime)
			}
			cli.Row(t, k.ID, k.Name, k.Role, k.CreatedBy, expires)
		}
	})
}

type tokenCreateCmd struct {
	cli.DryRunFlag
	Name    string        `arg:"" help:"Name that describes the token's purpose."`
	Role    string        `help:"admin, operator, viewer, or custom roles separated by commas." default:"viewer"`
	Expires time.Duration `help:"Validity period; 0 never expires." default:"0"`
}

// Help shows examples.
func (*tokenCreateCmd) Help() string {
	return cli.Examples(
		"futago token create monitoring --expires 8760h > /root/futago.token",
		"FUTAGO_TOKEN=$(cat futago.token) futago status --api hostA:7700,hostB:7700 --ca ca.crt",
	)
}

// Run prints the token alone, so that it can be piped.
func (c *tokenCreateCmd) Run(e *cli.Env) error {
	in := struct {
		Name      string          `json:"name"`
		Role      string          `json:"role"`
		ExpiresIn futago.Duration `json:"expires_in,omitempty"`
	}{c.Name, c.Role, futago.Duration(c.Expires)}
	type created struct {
		Token string `json:"token"`
		ID    string `json:"id"`
	}
	return cli.Call(e, func(cl *client.Client, out *created) error {
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/tokens"+cli.DryRunQuery(c.DryRun), cli.NewKey(), in, out)
	}, func(t *aligned.Writer, k created) { cli.Row(t, cmp.Or(k.Token, "The token would be created.")) })
}

type tokenRemoveCmd struct {
	cli.DryRunFlag
	ID string `arg:"" help:"ID of the token, from futago token list."`
}

// Run removes the token.
func (c *tokenRemoveCmd) Run(e *cli.Env) error {
	return cli.RemoveFlags{DryRun: c.DryRun}.Remove(e, "/api/v1/tokens/"+url.PathEscape(c.ID), "Token "+c.ID, "removed")
}

type tokenJoinCmd struct {
	Member string        `help:"Which member joins: ${enum}." enum:"a,b,w" default:"b"`
	Valid  time.Duration `name:"expires" field:"valid" help:"Validity period of the token." default:"1h"`
}

// Help tells the uses.
func (*tokenJoinCmd) Help() string {
	return "For a new member, or one whose data directory is lost. The host that joins with the token replaces that member.\n\n" +
		cli.Examples("futago token join --member b", "futago token join --member a    on manager b, when a's host is lost")
}

// Run prints the token alone, so that it can be piped.
func (c *tokenJoinCmd) Run(e *cli.Env) error {
	in := struct {
		Member string          `json:"member"`
		Valid  futago.Duration `json:"valid"`
	}{c.Member, futago.Duration(c.Valid)}
	type issued struct {
		Token string `json:"token"`
	}
	return cli.Call(e, func(cl *client.Client, out *issued) error {
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/join-tokens", cli.NewKey(), in, out)
	}, func(t *aligned.Writer, k issued) { cli.Row(t, k.Token) })
}

type tokenAgentCmd struct {
	Agents   int                 `help:"Number of agents that may enrol with it." default:"1"`
	Valid    time.Duration       `name:"expires" field:"valid" help:"Validity period of the token." default:"1h"`
	Facility []futago.FacilityID `aliases:"on" help:"Restrict the agents to these nodes. Also --on." placeholder:"ID"`
	Replace  bool                `help:"Let a reinstalled host replace the agent that has its name and addresses."`
	Install  string              `help:"Print a command for sh or powershell that installs and enrols the agent." enum:"sh,powershell," default:"" placeholder:"SHELL"`
}

// Help tells the uses.
func (*tokenAgentCmd) Help() string {
	return "The host that uses it becomes an agent. Without --facility, it serves the nodes that have one of its names and one of its addresses.\n\n" +
		cli.Examples("futago token agent", "futago token agent --install sh", "futago token agent --agents 200 --expires 8760h    for an image shared by many hosts", "futago token agent --facility DB1")
}

// Run prints the token alone, so that it can be piped.
func (c *tokenAgentCmd) Run(e *cli.Env) error {
	if c.Agents == 0 {
		fmt.Fprintln(e.Err, "Warning: --agents 0 means the default: the token is for one agent.")
	}
	in := httpapi.NewAgentToken{Agents: c.Agents, Facilities: c.Facility, Replace: c.Replace, Valid: futago.Duration(c.Valid)}
	return cli.Call(e, func(cl *client.Client, out *httpapi.JoinToken) error {
		err := cl.Do(e.Ctx, http.MethodPost, agentfleet.TokensPath, cli.NewKey(), in, out)
		if err == nil && c.Install != "" && out.InstallSh == "" {
			return futago.Errorf(futago.CodeIncompatible, "this manager serves no agents").WithAction("upgrade it")
		}
		return err
	}, func(t *aligned.Writer, k httpapi.JoinToken) {
		cli.Row(t, cmp.Or(map[string]string{"sh": k.InstallSh, "powershell": k.InstallPowerShell}[c.Install], k.Token))
	})
}
