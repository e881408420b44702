package main

import (
	"bufio"
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"golang.org/x/term"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

type userCmd struct {
	List     userListCmd     `cmd:"" default:"1" help:"List the users."`
	Show     userShowCmd     `cmd:"" help:"Show one user."`
	Set      userSetCmd      `cmd:"" help:"Change a user's role."`
	Add      userAddCmd      `cmd:"" help:"Add a user; the password is asked for, or read from standard input."`
	Password userPasswordCmd `cmd:"" help:"Set a user's password."`
	Remove   userRemoveCmd   `cmd:"" help:"Remove a user."`
}

type userListCmd struct{}

// Run lists the users.
func (*userListCmd) Run(e *env) error {
	return call(e, func(c *client.Client, out *[]httpapi.UserView) error {
		return c.Get(e.ctx, "/api/v1/users", nil, out)
	}, func(t *tabwriter.Writer, us []httpapi.UserView) {
		row(t, "NAME", "ROLE", zoned("CREATED"))
		for _, u := range us {
			row(t, u.Name, u.Role, u.CreatedAt.Local().Format(time.DateTime))
		}
	})
}

type userAddCmd struct {
	dryRunFlag
	Name string `arg:"" help:"Name of the user."`
	Role string `help:"admin, operator, viewer, or custom roles separated by commas." default:"viewer"`
}

// Help shows examples.
func (*userAddCmd) Help() string {
	return examples("futago user add me --role admin", "futago user add monitor < password-file")
}

// userRequest is the body of a change of a user.
type userRequest struct {
	Name     string `json:"name,omitempty"`
	Role     string `json:"role,omitempty"`
	Password string `json:"password,omitempty"`
}

// Run adds the user.
func (c *userAddCmd) Run(e *env) error {
	pw, err := readPassword(e)
	if err != nil {
		return err
	}
	return call(e, func(cl *client.Client, out *struct{}) error {
		return cl.Do(e.ctx, http.MethodPost, "/api/v1/users"+dryRunQuery(c.DryRun), newKey(), userRequest{c.Name, c.Role, pw}, out)
	}, func(t *tabwriter.Writer, _ struct{}) { row(t, "User "+c.Name+" "+c.outcome("added")+"."+e.did()) })
}

type userPasswordCmd struct {
	dryRunFlag
	Name string `arg:"" help:"Name of the user."`
}

// Run sets the password.
func (c *userPasswordCmd) Run(e *env) error {
	pw, err := readPassword(e)
	if err != nil {
		return err
	}
	return call(e, func(cl *client.Client, out *struct{}) error {
		return cl.Do(e.ctx, http.MethodPut, "/api/v1/users/"+url.PathEscape(c.Name)+dryRunQuery(c.DryRun), newKey(), userRequest{Password: pw}, out)
	}, func(t *tabwriter.Writer, _ struct{}) { row(t, "Password of "+c.Name+" "+c.outcome("set")+"."+e.did()) })
}

// readPassword asks twice at a terminal, and takes one line of anything else.
func readPassword(e *env) (string, error) {
	fd := int(os.Stdin.Fd())
	if !term.IsTerminal(fd) {
		line, err := bufio.NewReader(textfile.SkipBOM(os.Stdin)).ReadString('\n')
		if line == "" && err != nil {
			return "", futago.Errorf(futago.CodeInvalid, "no password on standard input").Wrap(err)
		}
		return strings.TrimRight(line, "\r\n"), nil
	}
	first, err := ask(e, "Password: ")
	if err != nil {
		return "", err
	}
	return first, askAgain(e, first)
}

// ask reads a line at the terminal without showing it.
func ask(e *env, prompt string) (string, error) {
	fmt.Fprint(e.err, prompt)
	b, err := term.ReadPassword(int(os.Stdin.Fd()))
	fmt.Fprintln(e.err)
	return string(b), err
}

// askAgain wants the same line as before.
func askAgain(e *env, first string) error {
	second, err := ask(e, "Again: ")
	if err == nil && second != first {
		err = futago.Errorf(futago.CodeInvalid, "the passwords do not match").WithAction("run the command again")
	}
	return err
}

type userRemoveCmd struct {
	dryRunFlag
	Name         string `arg:"" help:"Name of the user."`
	RevokeTokens bool   `help:"Also remove the API tokens that the user created. Otherwise they are listed, and a terminal asks."`
}

// Run removes the user.
func (c *userRemoveCmd) Run(e *env) error {
	if !c.RevokeTokens && !c.DryRun && term.IsTerminal(int(os.Stdin.Fd())) {
		names, err := tokensOf(e, c.Name)
		if err != nil {
			return err
		}
		c.RevokeTokens = names != nil && agrees(e, c.Name+" created the API tokens "+printable(strings.Join(names, ", "))+". Revoke them?")
	}
	q := url.Values{}
	if c.RevokeTokens {
		q.Set("revoke_tokens", "true")
	}
	return removeFlags{DryRun: c.DryRun}.removeWith(e, "/api/v1/users/"+url.PathEscape(c.Name), q, "User "+c.Name, "removed")
}

// tokensOf returns the names of the API tokens that a user created.
func tokensOf(e *env, user string) (names []string, _ error) {
	cl, err := e.client()
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	var all []httpapi.TokenView
	err = cl.Get(e.ctx, "/api/v1/tokens", nil, &all)
	for _, t := range all {
		if t.CreatedBy == user {
			names = append(names, t.Name)
		}
	}
	return names, err
}

type tokenCmd struct {
	List   tokenListCmd   `cmd:"" default:"1" help:"List the API tokens."`
	Show   tokenShowCmd   `cmd:"" help:"Show one API token, without its secret."`
	Create tokenCreateCmd `cmd:"" help:"Create an API token; it is shown once."`
	Remove tokenRemoveCmd `cmd:"" help:"Remove an API token."`
	Join   tokenJoinCmd   `cmd:"" help:"Create a one-time token for futago join on another host."`
	Agent  tokenAgentCmd  `cmd:"" help:"Create a token for futago agent on another host."`
}

type tokenListCmd struct{}

// Run lists the tokens.
func (*tokenListCmd) Run(e *env) error {
	return call(e, func(c *client.Client, out *[]httpapi.TokenView) error {
		return c.Get(e.ctx, "/api/v1/tokens", nil, out)
	}, func(t *tabwriter.Writer, ts []httpapi.TokenView) {
		row(t, "ID", "NAME", "ROLE", "CREATED BY", zoned("EXPIRES"))
		for _, k := range ts {
			expires := "never"
			if !k.ExpiresAt.IsZero() {
				expires = k.ExpiresAt.Local().Format(time.DateTime)
			}
			row(t, k.ID, k.Name, k.Role, k.CreatedBy, expires)
		}
	})
}

type tokenCreateCmd struct {
	dryRunFlag
	Name    string        `arg:"" help:"Name that describes the token's purpose."`
	Role    string        `help:"admin, operator, viewer, or custom roles separated by commas." default:"viewer"`
	Expires time.Duration `help:"Validity period; 0 never expires." default:"0"`
}

// Help shows examples.
func (*tokenCreateCmd) Help() string {
	return examples(
		"futago token create monitoring --expires 8760h > /root/futago.token",
		"FUTAGO_TOKEN=$(cat futago.token) futago status --api hostA:7700,hostB:7700 --ca ca.crt",
	)
}

// Run prints the token alone, so that it can be piped.
func (c *tokenCreateCmd) Run(e *env) error {
	in := struct {
		Name      string          `json:"name"`
		Role      string          `json:"role"`
		ExpiresIn futago.Duration `json:"expires_in,omitempty"`
	}{c.Name, c.Role, futago.Duration(c.Expires)}
	type created struct {
		Token string `json:"token"`
		ID    string `json:"id"`
	}
	return call(e, func(cl *client.Client, out *created) error {
		return cl.Do(e.ctx, http.MethodPost, "/api/v1/tokens"+dryRunQuery(c.DryRun), newKey(), in, out)
	}, func(t *tabwriter.Writer, k created) { row(t, cmp.Or(k.Token, "The token would be created.")) })
}

type tokenRemoveCmd struct {
	dryRunFlag
	ID string `arg:"" help:"ID of the token, from futago token list."`
}

// Run removes the token.
func (c *tokenRemoveCmd) Run(e *env) error {
	return removeFlags{DryRun: c.DryRun}.remove(e, "/api/v1/tokens/"+url.PathEscape(c.ID), "Token "+c.ID, "removed")
}

type tokenJoinCmd struct {
	Member string        `help:"Which member joins: ${enum}." enum:"a,b,w" default:"b"`
	Valid  time.Duration `name:"expires" aliases:"valid" help:"Validity period of the token." default:"1h"`
}

// Help tells the uses.
func (*tokenJoinCmd) Help() string {
	return "For a new member, or one whose data directory is lost. The host that joins with the token replaces that member.\n\n" +
		examples("futago token join --member b", "futago token join --member a    on manager b, when a's host is lost")
}

// Run prints the token alone, so that it can be piped.
func (c *tokenJoinCmd) Run(e *env) error {
	in := struct {
		Member string          `json:"member"`
		Valid  futago.Duration `json:"valid"`
	}{c.Member, futago.Duration(c.Valid)}
	type issued struct {
		Token string `json:"token"`
	}
	return call(e, func(cl *client.Client, out *issued) error {
		return cl.Do(e.ctx, http.MethodPost, "/api/v1/join-tokens", newKey(), in, out)
	}, func(t *tabwriter.Writer, k issued) { row(t, k.Token) })
}
