package accesscmd

import (
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type oidcCmd struct {
	List   cli.KindListCmd[sso.Provider]   `cmd:"" default:"1" help:"List the provider."`
	Show   cli.KindShowCmd[sso.Provider]   `cmd:"" help:"Show the provider as YAML."`
	Set    cli.KindSetCmd[sso.Provider]    `cmd:"" help:"Test the provider in a YAML or JSON file, then save it."`
	Edit   cli.KindEditCmd[sso.Provider]   `cmd:"" help:"Change the provider in your editor."`
	Remove cli.KindRemoveCmd[sso.Provider] `cmd:"" help:"Remove the provider, which ends its sessions."`
	Test   oidcTestCmd                     `cmd:"" help:"Test the saved provider, and show which step fails."`

	Sessions oidcSessionsCmd `cmd:"" help:"List who is signed in through the provider."`
	End      oidcEndCmd      `cmd:"" help:"End one session, or all sessions of a user."`
}

type oidcSessionsCmd struct{}

// Run prints the sessions, oldest first.
func (*oidcSessionsCmd) Run(e *cli.Env) error {
	read := func(cl *client.Client, out *[]sso.Listed) error { return cl.Get(e.Ctx, sso.SessionsPath, nil, out) }
	return cli.Call(e, read, func(t *aligned.Writer, list []sso.Listed) {
		cli.Row(t, "ID", "USER", "ROLE", cli.Zoned("STARTED"), "EXPIRES")
		for _, s := range list {
			cli.Row(t, s.ID, cli.Printable(s.User), s.Role, s.Started.Local().Format(time.DateTime), s.Expires.Local().Format(time.DateTime))
		}
	})
}

type oidcEndCmd struct {
	Session string `arg:"" help:"ID of a session, or a user such as ann@sso."`
}

// Run ends the sessions at both managers.
func (c *oidcEndCmd) Run(e *cli.Env) error {
	return cli.RemoveFlags{}.Remove(e, sso.SessionsPath+"/"+url.PathEscape(c.Session), "Session "+c.Session, "ended")
}

const oidcTestPath = "/api/v1/oidc-tests"

type oidcTestCmd struct {
	Name string `arg:"" help:"Name of the provider."`
}

// Run prints each step, and fails if one did.
func (c *oidcTestCmd) Run(e *cli.Env) error {
	var steps []sso.Step
	err := cli.Call(e, func(cl *client.Client, out *[]sso.Step) error {
		var p sso.Provider
		if err := cl.Get(e.Ctx, cli.ObjectPath(sso.Providers.Info, c.Name), nil, &p); err != nil {
			return err
		}
		err := cl.Do(e.Ctx, http.MethodPost, oidcTestPath, "", p, out)
		steps = *out
		return err
	}, func(t *aligned.Writer, steps []sso.Step) {
		cli.Row(t, "STEP", "RESULT", "DETAIL")
		for _, s := range steps {
			cli.Row(t, s.Step, map[bool]string{true: "ok", false: "FAILED"}[s.OK], cli.Printable(s.Detail))
		}
	})
	for _, s := range steps {
		if err == nil && !s.OK {
			return futago.Errorf(futago.CodeConflict, "the step %q failed", s.Step)
		}
	}
	return err
}

// signInBySSO waits until the user has approved the login in a browser.
func signInBySSO(l *cli.SavedLogin, e *cli.Env) error {
	cl, err := client.New(client.Config{Addresses: l.API, CA: []byte(l.CA)})
	if err != nil {
		return err
	}
	defer cl.Close()
	var code sso.DeviceCode
	if err := cl.Do(e.Ctx, http.MethodPost, sso.DevicePath, "", nil, &code); err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "Open %s and confirm the code %s.\n", cli.Printable(code.URL), cli.Printable(code.UserCode))
	const maxOutage = time.Minute // longer than a failover
	for wait, answered := code.Interval.D(), time.Now(); ; {
		select {
		case <-time.After(wait):
		case <-e.Ctx.Done():
			return e.Ctx.Err()
		}
		var login sso.DeviceLogin
		err := cl.Do(e.Ctx, http.MethodPost, sso.DevicePollPath, "", sso.DeviceCode{DeviceCode: code.DeviceCode}, &login)
		passing := futago.CodeOf(err) == futago.CodeUnavailable || futago.CodeOf(err) == futago.CodeUnknown
		switch {
		case passing && time.Since(answered) < maxOutage:
			continue
		case err != nil:
			return err
		case login.Token != "":
			l.User, l.Token, l.ExpiresAt = login.User, login.Token, login.ExpiresAt
			return nil
		case login.SlowDown:
			wait += sso.DefaultInterval
		}
		answered = time.Now()
	}
}
