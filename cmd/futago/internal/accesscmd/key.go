package accesscmd

import (
	"fmt"
	"net/http"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/replica/keyring"
	"github.com/futago/futago/internal/text/aligned"
)

type keyCmd struct {
	Show   keyShowCmd   `cmd:"" default:"1" help:"Show when the key was last rotated."`
	Rotate keyRotateCmd `cmd:"" help:"Create a new key and seal the configuration's secrets with it. Needs every member."`
}

type keyShowCmd struct{}

// Run describes the key.
func (*keyShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *keyring.SecretKey) error {
		return cl.Get(e.Ctx, keyring.Path, nil, out)
	}, showKey)
}

type keyRotateCmd struct{}

// Run rotates the key.
func (*keyRotateCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *keyring.SecretKey) error {
		return cl.Do(e.Ctx, http.MethodPost, keyring.RotatePath, cli.NewKey(), nil, out)
	}, showKey)
}

func showKey(t *aligned.Writer, k keyring.SecretKey) {
	if k.Generation == 0 {
		cli.Row(t, "Secrets are sealed with the cluster's original key.")
		return
	}
	cli.Row(t, fmt.Sprintf("Secrets are sealed with key %d, created %s.", k.Generation, k.RotatedAt.Local().Format(time.DateTime)))
}
