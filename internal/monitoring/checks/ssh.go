package checks

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/hostkey"
	"github.com/futago/futago/probes/network"
	"github.com/futago/futago/probes/tcp"
)

// Only the server on standardSSHPort identifies its host. Others may be containers with their own keys.
const standardSSHPort = 22

// sshServer waits for the greeting, because the kernel accepts connections for a server that hangs.
// A server with which no key can be exchanged is healthy, but is not identified.
func sshServer(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
	start := time.Now()
	var inventory *futago.Inventory
	err := tcp.Probe{Address: to}.Converse(ctx, func(conn net.Conn) error {
		greeting, key, err := hostkey.Read(conn)
		switch {
		case key != "" && to.Port() == standardSSHPort:
			inventory = &futago.Inventory{HostKey: key}
		case key != "":
		case greeting == "":
			return fmt.Errorf("%s sent no banner: %w", to, network.Cause(err))
		case !strings.HasPrefix(greeting, "SSH-"):
			return fmt.Errorf("the banner of %s does not match %q: %.200q", to, "^SSH-", greeting)
		}
		return nil
	})
	item := latency(start)
	item.Inventory = inventory
	return monitoring.Result{item}, err
}
