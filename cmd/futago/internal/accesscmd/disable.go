package accesscmd

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/text/aligned"
)

type userEnableCmd struct {
	cli.DryRunFlag
	Name string `arg:"" help:"Name of the user."`
}

// Run enables the user.
func (c *userEnableCmd) Run(e *cli.Env) error { return c.set(e, false, nil, "enabled") }

func (c *userEnableCmd) set(e *cli.Env, disabled bool, q url.Values, outcome string) error {
	path := withQuery("/api/v1/users/"+url.PathEscape(c.Name)+c.Request(e), q)
	return cli.Call(e, func(cl *client.Client, out *httpapi.UserView) error {
		return cl.Do(e.Ctx, http.MethodPut, path, cli.NewKey(), httpapi.UserChange{Disabled: &disabled}, out)
	}, func(t *aligned.Writer, _ httpapi.UserView) {
		cli.Row(t, "User "+c.Name+" "+c.Outcome(outcome)+"."+e.Did())
	})
}

type userDisableCmd struct {
	userEnableCmd
	tokenChoice
}

// Run disables the user.
func (c *userDisableCmd) Run(e *cli.Env) error { return c.set(e, true, c.query(), "disabled") }

// withQuery adds parameters to a path that may have some.
func withQuery(path string, q url.Values) string {
	switch {
	case len(q) == 0:
		return path
	case strings.Contains(path, "?"):
		return path + "&" + q.Encode()
	}
	return path + "?" + q.Encode()
}
