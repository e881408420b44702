// Package bmc gives the managers' hosts of a rig a BMC each: OpenIPMI's simulator, on host w.
package bmc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
)

// Password is that of each BMC's user.
const Password = "p0wer-Secret"

const lanConfig = `name "bmc"
set_working_mc 0x20
startlan 1
addr %s %d
priv_limit admin
allowed_auths_admin md5
guid a123456789abcdefa123456789abcdef
endlan
chassis_control "sh %s"
user 2 true "futago" %q admin 60 md5
`

const commands = `mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
mc_enable 0x20
`

// chassis is run by the simulator, as "get power" or "set power 0".
const chassis = `cd "$(dirname "$0")"
if [ "$1" = get ]; then [ -e off ] && echo power:0 || echo power:1; else touch "order$3"; fi
`

// BMC controls the power of one host.
type BMC struct {
	// Lag is how many nanoseconds an order to power off takes.
	Lag atomic.Int64
	// Fenced counts those orders.
	Fenced atomic.Int32

	rig       *rig.Rig
	host, dir string
	port      int
	simulator *lab.Process

	mu  sync.Mutex // guards off
	off bool
}

// Attach starts both BMCs, and defines them as the cluster's fence devices.
func Attach(r *rig.Rig, change func(*fence.Device)) map[string]*BMC {
	all := map[string]*BMC{}
	for i, host := range []string{"a", "b"} {
		b := &BMC{rig: r, host: host, dir: r.Scratch("bmc-" + host), port: 6230 + i}
		b.start()
		b.Define(change)
		all[host] = b
	}
	return all
}

// BecomeVote makes fencing the third vote, and ends the witness.
func BecomeVote(r *rig.Rig) {
	r.Await(time.Minute, "the move to fencing", func() error {
		_, err := r.Run("a", "witness", "move", "--to", "fence:", "--dir", r.Path("a"))
		return err
	})
	if err := r.Kill9("w", rig.Controller); err != nil {
		r.TB.Fatal(err)
	}
	r.AwaitFull(time.Minute)
}

// Device returns the fence device for this BMC.
func (b *BMC) Device() fence.Device {
	return fence.Device{
		Name: "bmc-" + b.host, Host: b.host, Agent: "fence_ipmilan", Address: b.address().String(), User: "futago", Password: Password,
		Timeout: futago.Duration(10 * time.Second), Params: map[string]string{"lanplus": "1", "cipher": "3", "ipport": strconv.Itoa(b.port), "power_wait": "0"},
	}
}

// Define stores that device with changes.
func (b *BMC) Define(change func(*fence.Device)) {
	d := b.Device()
	change(&d)
	c := b.rig.Client("a")
	defer c.Close()
	b.rig.Await(time.Minute, "the fence device", func() error {
		return c.Do(b.rig.TB.Context(), http.MethodPut, fence.Devices.Path()+"/"+d.Name, "", d, nil)
	})
}

// address is on the second network, if w has one.
func (b *BMC) address() netip.Addr {
	all := b.rig.Lab.Host("w").Interfaces()
	return all[len(all)-1].Addr()
}

func (b *BMC) path(name string) string { return filepath.Join(b.dir, name) }

func (b *BMC) start() {
	w := b.rig.Lab.Host("w")
	err := errors.Join(os.MkdirAll(b.dir, 0o700),
		os.WriteFile(b.path("lan.conf"), fmt.Appendf(nil, lanConfig, b.address(), b.port, b.path("chassis"), Password), 0o600),
		os.WriteFile(b.path("commands"), []byte(commands), 0o600), os.WriteFile(b.path("chassis"), []byte(chassis), 0o600))
	ctx := b.rig.TB.Context()
	if err == nil {
		b.simulator, err = w.Start(context.WithoutCancel(ctx), lab.Proc{
			Name: "bmc-" + b.host, Path: "/usr/bin/ipmi_sim", Args: []string{"-n", "-c", b.path("lan.conf"), "-f", b.path("commands"), "-s", b.dir},
		})
	}
	if err != nil {
		b.rig.TB.Fatal(err)
	}
	var obeying sync.WaitGroup
	obeying.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			if os.Remove(b.path("order0")) == nil {
				b.Fenced.Add(1)
				time.Sleep(time.Duration(b.Lag.Load()))
				b.Power(false)
			}
			if os.Remove(b.path("order1")) == nil {
				b.Power(true)
			}
		}
	})
	b.rig.TB.Cleanup(obeying.Wait)
}

// Power cuts the host's power, or boots it unless its controller runs.
func (b *BMC) Power(on bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var err error
	switch h := b.rig.Lab.Host(b.host); {
	case on && (b.off || !b.rig.Process(b.host).Running()):
		err = errors.Join(os.RemoveAll(b.path("off")), h.PowerOn())
		b.rig.Start(b.host)
	case !on && !b.off:
		err = errors.Join(h.PowerOff(), os.WriteFile(b.path("off"), nil, 0o600))
	}
	b.off = !on
	if err != nil {
		b.rig.TB.Error(err)
	}
}

// ReportOff makes the BMC report a host as off without ending its processes, as the agents of
// hypervisors do for a suspended machine.
func (b *BMC) ReportOff(off bool) {
	err := os.RemoveAll(b.path("off"))
	if off {
		err = os.WriteFile(b.path("off"), nil, 0o600)
	}
	if err != nil {
		b.rig.TB.Error(err)
	}
}

// Hang stops the BMC from answering, or resumes it.
func (b *BMC) Hang(hang bool) {
	signal := syscall.SIGCONT
	if hang {
		signal = syscall.SIGSTOP
	}
	if err := syscall.Kill(b.simulator.PID(), signal); err != nil {
		b.rig.TB.Errorf("%v: %s", err, strings.TrimSpace(b.simulator.Log()))
	}
}
