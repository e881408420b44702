// Package connsync controls the kernel threads that replicate IPVS connections between
// directors. Each host runs a sender and a receiver at once, so a failover changes nothing.
package connsync

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// From linux/ip_vs.h.
const (
	cmdNewDaemon = 9
	cmdDelDaemon = 10
	cmdGetDaemon = 11
	attrDaemon   = 3

	attrState     = 1
	attrInterface = 2
	attrSyncID    = 3

	sender   = 1
	receiver = 2
)

// Settings say where connections are sent. The zero value is no sync.
type Settings struct {
	Interface string `json:"interface"`
	ID        int    `json:"id"`
}

// Set makes the kernel's threads match want. It replaces only threads that match own, which
// is what the caller set before.
func Set(ctx context.Context, own, want Settings) error {
	family, err := netlink.GenlFamilyGet("IPVS")
	if errors.Is(err, unix.ENOENT) {
		if want == (Settings{}) {
			return nil
		}
		if out, err := exec.CommandContext(ctx, "modprobe", "ip_vs").CombinedOutput(); err != nil {
			return fmt.Errorf("modprobe ip_vs: %w: %s", err, strings.TrimSpace(string(out)))
		}
		family, err = netlink.GenlFamilyGet("IPVS")
	}
	if err != nil {
		return err
	}
	running, err := list(family.ID)
	if err != nil {
		return err
	}
	for _, state := range []uint32{sender, receiver} {
		have, runs := running[state]
		switch {
		case have == want, runs && have != own && want == Settings{}:
			continue
		case runs && have != own:
			return fmt.Errorf("another program runs a sync daemon on %s with ID %d; see ipvsadm -L --daemon", have.Interface, have.ID)
		case runs:
			err = send(family.ID, cmdDelDaemon, state, have)
		}
		if err == nil && want != (Settings{}) {
			err = send(family.ID, cmdNewDaemon, state, want)
		}
		if err != nil {
			return fmt.Errorf("interface %s: %w", want.Interface, err)
		}
	}
	if want == (Settings{}) {
		return nil
	}
	// By default, a connection is sent with its third packet and then with every fiftieth.
	// These settings send it once it is established, and every 10 s while it has traffic.
	return errors.Join(
		os.WriteFile("/proc/sys/net/ipv4/vs/sync_refresh_period", []byte("10"), 0),
		os.WriteFile("/proc/sys/net/ipv4/vs/sync_threshold", []byte("0 0"), 0),
	)
}

func request(family uint16, command uint8, flags int) *nl.NetlinkRequest {
	r := nl.NewNetlinkRequest(int(family), flags)
	r.AddRawData([]byte{command, 1, 0, 0}) // struct genlmsghdr
	return r
}

func send(family uint16, command uint8, state uint32, s Settings) error {
	daemon := nl.NewRtAttr(attrDaemon, nil)
	daemon.AddRtAttr(attrState, nl.Uint32Attr(state))
	daemon.AddRtAttr(attrInterface, nl.ZeroTerminated(s.Interface))
	daemon.AddRtAttr(attrSyncID, nl.Uint32Attr(uint32(s.ID)))
	r := request(family, command, unix.NLM_F_ACK)
	r.AddRawData(daemon.Serialize())
	_, err := r.Execute(unix.NETLINK_GENERIC, 0)
	return err
}

// list returns the running threads by their state.
func list(family uint16) (map[uint32]Settings, error) {
	messages, err := request(family, cmdGetDaemon, unix.NLM_F_DUMP).Execute(unix.NETLINK_GENERIC, 0)
	if err != nil {
		return nil, err
	}
	running := map[uint32]Settings{}
	for _, m := range messages {
		// The header is followed by one attribute, which nests the rest.
		attrs, err := nl.ParseRouteAttr(m[unix.GENL_HDRLEN+unix.NLA_HDRLEN:])
		if err != nil {
			return nil, err
		}
		var (
			s     Settings
			state uint32
		)
		for _, a := range attrs {
			switch a.Attr.Type {
			case attrState:
				state = nl.NativeEndian().Uint32(a.Value)
			case attrInterface:
				s.Interface = nl.BytesToString(a.Value)
			case attrSyncID:
				s.ID = int(nl.NativeEndian().Uint32(a.Value))
			}
		}
		running[state] = s
	}
	return running, nil
}
