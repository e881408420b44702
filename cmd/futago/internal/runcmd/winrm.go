package runcmd

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/text/aligned"
)

type WinRMCmd struct {
	Check    winrmCheckCmd    `cmd:"" help:"Find the step at which WinRM fails, and the command that fixes it."`
	Identify winrmIdentifyCmd `cmd:"" help:"Show the host's WinRM version."`
	Query    winrmQueryCmd    `cmd:"" help:"Run a WQL query."`
	Get      winrmGetCmd      `cmd:"" help:"Read WinRM's configuration or a WMI instance."`
	Set      winrmSetCmd      `cmd:"" help:"Change WinRM's configuration."`
	Invoke   winrmInvokeCmd   `cmd:"" help:"Call a WMI method. Exits with 1 unless its ReturnValue is 0."`
}

// Help shows examples.
func (*WinRMCmd) Help() string {
	return cli.Examples(
		"futago winrm check win1",
		"futago winrm query win1 'SELECT Name, State FROM Win32_Service'",
		"futago winrm set win1 winrm/config/winrs MaxShellsPerUser=50",
		"futago winrm invoke win1 'Win32_Service?Name=Spooler' StartService",
	)
}

type winrmNode struct {
	Node futago.FacilityID `arg:"" help:"A node with WinRM credentials."`
}

type winrmCheckCmd struct{ winrmNode }

// Run prints each step.
func (c *winrmCheckCmd) Run(e *cli.Env) error { return c.send(e, winrm.Call{Action: "check"}) }

type winrmIdentifyCmd struct{ winrmNode }

// Run prints the versions.
func (c *winrmIdentifyCmd) Run(e *cli.Env) error { return c.send(e, winrm.Call{Action: "identify"}) }

type winrmQueryCmd struct {
	winrmNode
	Query     string `arg:"" help:"The query, in WQL."`
	Namespace string `help:"The WMI namespace." default:"root/cimv2"`
}

// Run prints the instances.
func (c *winrmQueryCmd) Run(e *cli.Env) error {
	return c.send(e, winrm.Call{Action: "query", Query: c.Query, Namespace: c.Namespace})
}

type winrmGetCmd struct {
	winrmNode
	Resource string `arg:"" optional:"" default:"winrm/config" help:"For example winrm/config (the default) or Win32_Service?Name=Spooler."`
}

// Run prints the properties.
func (c *winrmGetCmd) Run(e *cli.Env) error {
	return c.send(e, winrm.Call{Action: "get", Resource: c.Resource})
}

type winrmSetCmd struct {
	winrmNode
	Resource string   `arg:"" help:"For example winrm/config/service."`
	Values   []string `arg:"" sep:"none" help:"Settings as NAME=VALUE."`
}

// Run prints the new settings.
func (c *winrmSetCmd) Run(e *cli.Env) error {
	return c.send(e, winrm.Call{Action: "set", Resource: c.Resource}, c.Values...)
}

type winrmInvokeCmd struct {
	winrmNode
	Resource string   `arg:"" help:"A class, or an instance such as Win32_Service?Name=Spooler."`
	Method   string   `arg:"" help:"The method's name."`
	Values   []string `arg:"" optional:"" sep:"none" help:"Arguments as NAME=VALUE. Repeat a name for an array."`
}

// Run prints the output parameters.
func (c *winrmInvokeCmd) Run(e *cli.Env) error {
	return c.send(e, winrm.Call{Action: "invoke", Resource: c.Resource, Method: c.Method}, c.Values...)
}

func (n winrmNode) send(e *cli.Env, c winrm.Call, values ...string) error {
	c.Node = n.Node
	for _, v := range values {
		name, value, ok := strings.Cut(v, "=")
		if !ok {
			return futago.Errorf(futago.CodeInvalid, "%q is not NAME=VALUE", v)
		}
		c.Values = append(c.Values, winrm.Property{Name: name, Value: value})
	}
	var result *winrm.CallResult
	if err := cli.Call(e, func(cl *client.Client, out *winrm.CallResult) error {
		result = out
		return cl.Do(e.Ctx, http.MethodPost, winrm.Path, cli.NewKey(), c, out)
	}, printWinRM); err != nil {
		return err
	}
	for _, f := range result.Findings {
		if !f.OK {
			return fmt.Errorf("WinRM on %s fails at the step %s", c.Node, f.Step)
		}
	}
	for _, o := range result.Objects {
		if v, found := o.Get("ReturnValue"); c.Method != "" && found && v != "0" && v != "true" {
			return fmt.Errorf("%s returned %s", c.Method, cli.Printable(v))
		}
	}
	return nil
}

func printWinRM(t *aligned.Writer, r winrm.CallResult) {
	if len(r.Findings)+len(r.Objects) == 0 {
		cli.Row(t, "No instances.")
	}
	for _, f := range r.Findings {
		verdict := "FAILED"
		if f.OK {
			verdict = "ok"
		}
		cli.Row(t, f.Step, verdict, cli.Printable(f.Detail))
		if f.Fix != "" {
			cli.Row(t, "", "fix", cli.Printable(f.Fix))
		}
	}
	for i, o := range r.Objects {
		if i > 0 {
			cli.Row(t, "")
		}
		for _, p := range o {
			cli.Row(t, cli.Printable(p.Name), cli.Printable(p.Value))
		}
	}
}
