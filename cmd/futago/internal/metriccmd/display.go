package metriccmd

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/display"
)

type DisplayCmd struct {
	cli.KindCmd[display.Display]
	Create displayCreateCmd `cmd:"" help:"Create a wall or a status page, and print its link."`
	Link   displayLinkCmd   `cmd:"" help:"Print a display's link."`
}

type displayCreateCmd struct {
	Name    string   `arg:"" help:"Its name, which is part of the link."`
	On      string   `help:"The scope of a wall; the default is the whole site."`
	Service []string `sep:"none" placeholder:"NAME=ON[/MONITOR]" help:"Makes it a status page: a public name, and a node or scope. Repeat it for each service."`
	Title   string   `help:"The page's heading."`
}

// Help shows examples.
func (*displayCreateCmd) Help() string {
	return cli.Examples("futago display create noc --on SHOP", `futago display create shop --title "Example Shop" --service "Web shop=SHOP/storefront"`)
}

// Run creates the display, unless the name is taken.
func (c *displayCreateCmd) Run(e *cli.Env) error {
	d := display.Display{Name: c.Name, Title: c.Title, On: futago.FacilityID(c.On)}
	for _, text := range c.Service {
		name, target, ok := strings.CutLast(text, "=")
		if !ok {
			return futago.Errorf(futago.CodeInvalid, "--service: %q has no node or scope", text).WithAction(`write it like "Web shop=WEB/storefront"`)
		}
		on, monitor, _ := strings.Cut(target, "/")
		d.Services = append(d.Services, display.Service{Name: name, On: futago.FacilityID(on), Monitor: monitor})
	}
	return cli.Call(e, func(cl *client.Client, out *display.Link) error {
		path := cli.ObjectPath(display.Displays.Info, c.Name)
		err := cl.WithAbsence().Do(e.Ctx, http.MethodPut, path, cli.NewKey(), d, nil)
		if e.Written.Status == http.StatusPreconditionFailed {
			return futago.Errorf(futago.CodeConflict, "display %q exists already", c.Name).WithAction("see futago display link %s", c.Name)
		}
		if err != nil {
			return err
		}
		return cl.Get(e.Ctx, path+"/link", url.Values{"consistency": {"strong"}}, out)
	}, cli.PrintLink)
}

type displayLinkCmd struct {
	Name string `arg:"" help:"The display's name."`
}

// Run prints the link at each manager.
func (c *displayLinkCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *display.Link) error {
		return cl.Get(e.Ctx, cli.ObjectPath(display.Displays.Info, c.Name)+"/link", nil, out)
	}, cli.PrintLink)
}
