package checks

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/hostkey"
	"github.com/futago/futago/probes/network"
	"github.com/futago/futago/probes/tcp"
)

// sshServer waits for the greeting, because the kernel accepts connections for a server that hangs.
// It reports the known key if the server still has it, and another one only if it certainly has not.
func sshServer(known string) addressCheck {
	var knownType string
	isKnown := func(key hostkey.Key) bool { return known == "" || key.Fingerprint == known }
	return func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		start, connected := time.Now(), false
		var item monitoring.Item
		server, err := hostkey.Read(func(talk func(net.Conn) error) error {
			err := tcp.Probe{Address: to}.Converse(ctx, talk)
			if err == nil && !connected {
				item, connected = latency(start), true
			}
			return err
		}, knownType, isKnown)
		switch {
		case err == nil:
			key := server.Keys[len(server.Keys)-1]
			if isKnown(key) {
				knownType = key.Type
			} else {
				key = server.Keys[0]
			}
			item.Inventory = &futago.Inventory{HostKey: key.Fingerprint}
		case !connected:
			return nil, err
		case len(server.Keys) > 0:
		case server.Greeting == "":
			return nil, fmt.Errorf("%s sent no banner: %w", to, network.Cause(err))
		case !strings.HasPrefix(server.Greeting, "SSH-"):
			return nil, fmt.Errorf("the banner of %s does not match %q: %.200q", to, "^SSH-", server.Greeting)
		}
		return monitoring.Result{item}, nil
	}
}
