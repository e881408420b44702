package qemu

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/wire"
	"github.com/futago/futago/internal/futago"
)

// Guests implements guest.Hypervisor.
func (d Dir) Guests() (names []string) {
	entries, _ := os.ReadDir(string(d)) // most hosts have no such directory
	for _, e := range entries {
		for _, suffix := range []string{Serial, doorbell} {
			if name, ok := strings.CutSuffix(e.Name(), "."+suffix); ok && e.Type() == fs.ModeSocket && futago.FacilityID(name).Valid() {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (d Dir) dial(ctx context.Context, name, suffix string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "unix", d.path(name, suffix))
}

// Connect implements guest.Hypervisor.
func (d Dir) Connect(ctx context.Context, name string) (stream io.ReadWriteCloser, channel string, err error) {
	if c, err := d.dial(ctx, name, Serial); err == nil {
		return c, Serial, nil
	}
	bell, err := d.dial(ctx, name, doorbell)
	if err != nil {
		return nil, "", err
	}
	memory, err := mapRing(d.path(name, Ring))
	if err != nil {
		return nil, "", errors.Join(err, bell.Close())
	}
	r := &ringReader{ring: memory, bell: bell}
	if err := r.guarded(r.reset); err != nil {
		return nil, "", errors.Join(err, r.Close())
	}
	return r, Ring, nil
}

// Console implements guest.Hypervisor.
func (d Dir) Console(ctx context.Context, name string) (io.ReadCloser, error) {
	return d.dial(ctx, name, console)
}

// WatchState implements guest.Hypervisor. The pvpanic device raises the QMP events of a panic.
func (d Dir) WatchState(ctx context.Context, name string, notify func(state string)) error {
	c, err := d.dial(ctx, name, monitor)
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	for lines := wire.NewLines(c, wire.MaxMessage); ; {
		var m struct {
			Greeting *struct{} `json:"QMP"`
			Event    string    `json:"event"`
			Return   struct {
				Status string `json:"status"`
			} `json:"return"`
		}
		line, err := lines.Next()
		if err == nil {
			err = json.Unmarshal(line, &m)
		}
		if err == nil && m.Greeting != nil {
			_, err = io.WriteString(c, `{"execute":"qmp_capabilities"}`+"\n"+`{"execute":"query-status"}`+"\n")
		}
		if err != nil {
			return err
		}
		switch cmp.Or(m.Event, m.Return.Status) {
		case "GUEST_PANICKED", "GUEST_CRASHLOADED":
			notify(guest.Panicked)
		case "STOP", "paused", "save-vm":
			notify(guest.Paused)
		case "RESUME", "running":
			notify(guest.Running)
		}
	}
}

// Paused implements guest.Hypervisor. Libvirt owns QMP, so it is asked for the domain with the guest's name.
func (Dir) Paused(ctx context.Context, name string) bool {
	virsh := exec.CommandContext(ctx, "virsh", "domstate", "--domain", name)
	virsh.Env = slices.Concat([]string{"LIBVIRT_DEFAULT_URI=qemu:///system"}, os.Environ(), []string{"LC_ALL=C"})
	out, err := virsh.Output()
	return err == nil && strings.TrimSpace(string(out)) == "paused"
}
