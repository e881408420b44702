package groupcmd

import (
	"bufio"
	"cmp"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

const (
	FencePath = "/api/v1/fence"
	// BootTimeout limits the wait for a host that a drill has powered on.
	BootTimeout = 20 * time.Minute
)

type FenceCmds struct {
	Fence struct {
		Status  fenceStatusCmd  `cmd:"" default:"1" help:"Show the last check of each fence device."`
		Confirm fenceConfirmCmd `cmd:"" help:"Declare that the other host is powered off, when fencing has failed."`
	} `cmd:"" help:"Powering off a host that does not answer."`
	FenceDevice cli.KindCmd[fence.Device] `cmd:"" aliases:"fence-devices" set:"kind=fence device" help:"BMCs, hypervisors and cloud APIs that can power off a host."`
}

type FenceReply struct {
	Hosts []fence.HostFencing `json:"hosts"`
}

type fenceStatusCmd struct{}

// Help shows an example.
func (*fenceStatusCmd) Help() string { return cli.Examples("futago fence") }

// Run prints the devices, and then what waits for them.
func (*fenceStatusCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *FenceReply) error { return cl.Get(e.Ctx, FencePath, nil, out) }, func(t *aligned.Writer, r FenceReply) {
		var notes []string
		cli.Row(t, "HOST", "DEVICE", "STATE", "POWER", "CHECKED", "DRILLED", "PROBLEM")
		for _, h := range r.Hosts {
			for _, d := range h.Devices {
				checked, drilled := "-", "no"
				if !d.DrilledAt.IsZero() {
					drilled = d.DrilledAt.Local().Format(time.DateOnly)
				}
				if !d.CheckedAt.IsZero() {
					checked = max(time.Since(d.CheckedAt), 0).Round(time.Second).String() + " ago"
				}
				cli.Row(t, h.Host, d.Name, d.State, cmp.Or(d.Power, "-"), checked, drilled, cli.Printable(d.Problem))
			}
			if h.Devices == nil {
				cli.Row(t, h.Host, "-", "-", "-", "-", "-", cmp.Or(h.Problem, "no fence device"))
			}
			if h.Last != "" {
				notes = append(notes, h.LastAt.Local().Format(time.DateTime+" MST")+": "+h.Last)
			}
			if h.Waiting != "" {
				notes = append(notes, "Now: "+h.Waiting)
			}
		}
		for _, note := range notes {
			fmt.Fprintf(t, "\n%s\n", cli.Printable(note))
		}
	})
}

type fenceConfirmCmd struct {
	Host string `arg:"" help:"The host that is powered off: a, b or a node of a pair."`
	Yes  bool   `help:"Do not ask."`
}

// Help shows an example.
func (*fenceConfirmCmd) Help() string {
	return "Run it on the surviving host, or for a node on the leader's. If the named one still runs, this can cause split brain.\n\n" + cli.Examples("futago fence confirm a")
}

// Run asks, and tells the manager.
func (c *fenceConfirmCmd) Run(e *cli.Env) error {
	if !c.Yes {
		fmt.Fprintf(e.Err, "If host %s still runs or is only paused, this can cause split brain.\nType off if you have checked that it has no power: ", c.Host)
		if line, _ := bufio.NewReader(os.Stdin).ReadString('\n'); strings.TrimSpace(line) != "off" {
			return futago.Errorf(futago.CodeInvalid, "nothing was changed").WithAction("type off, or pass --yes")
		}
	}
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		return cl.Do(e.Ctx, http.MethodPost, FencePath+"/confirm", cli.NewKey(), map[string]string{"host": c.Host}, nil)
	}, func(t *aligned.Writer, _ struct{}) {
		cli.Row(t, "Host "+c.Host+" counts as fenced; see futago status. You may power it on again.")
		if futago.MemberID(c.Host).Valid() {
			cli.Row(t, "If you have run futago recover --lost, first make sure that it can reach this host.")
		}
	})
}
