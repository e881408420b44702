package triggercmd

import (
	"cmp"
	"net/http"
	"os"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource/tzdata"
	"github.com/futago/futago/internal/text/aligned"
)

type TzdataCmd struct {
	Show tzdataShowCmd `cmd:"" default:"1" help:"Show the built-in, loaded and local versions."`
	Load tzdataLoadCmd `cmd:"" help:"Load newer rules into both managers."`
}

type tzdataShowCmd struct{}

// Run prints the versions.
func (*tzdataShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *map[string]string) error {
		var loaded []tzdata.Release
		err := cl.Get(e.Ctx, tzdata.Releases.Path(), nil, &loaded)
		host, _ := tzdata.Pack(os.DirFS("/usr/share/zoneinfo")) // a host may have none
		*out = map[string]string{"built_in": tzdata.BuiltIn, "host": host.Version}
		for _, r := range loaded {
			(*out)["loaded"] = r.Version
		}
		return err
	}, func(t *aligned.Writer, v map[string]string) {
		used, host := max(v["built_in"], v["loaded"]), v["host"]
		if host > used {
			host += " (newer: run futago tzdata load)"
		} else if host != "" && host < used {
			host += " (older: update its tzdata package)"
		}
		cli.RowsOf(t, "In use", used, "Built in", v["built_in"], "Loaded", v["loaded"], "This host", cmp.Or(host, "unknown"))
	})
}

type tzdataLoadCmd struct {
	From string `arg:"" optional:"" default:"/usr/share/zoneinfo" help:"A directory with compiled zones and tzdata.zi."`
}

// Run uploads the rules.
func (c *tzdataLoadCmd) Run(e *cli.Env) error {
	r, err := tzdata.Pack(os.DirFS(c.From))
	if err != nil {
		return err
	}
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		return cl.Do(e.Ctx, http.MethodPut, cli.ObjectPath(tzdata.Releases.Info, r.Name), cli.NewKey(), r, nil)
	}, func(t *aligned.Writer, _ struct{}) { cli.Row(t, "Time zone rules "+r.Version+" are in use."+e.Did()) })
}
