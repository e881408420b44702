package drill

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

const (
	// every is the pause between two writes.
	every = 5 * time.Millisecond
	// writePatience is how long a write may take before its connection is given up.
	writePatience = time.Second
)

// nothing is a token that does not exist. Its removal goes through the log of both
// managers, like every change, and is acknowledged as one that had nothing to remove.
const nothing = "/api/v1/tokens/drill"

// write makes harmless changes at one manager until ctx ends, one after the other, and
// notes when each was acknowledged. A standby refuses them.
func write(ctx context.Context, cfg client.Config, acked *marks) {
	cfg.StayPut, cfg.Timeout = true, writePatience
	for ctx.Err() == nil {
		c, err := client.New(cfg)
		if err != nil {
			return // it was made before, of the same parts
		}
		for ctx.Err() == nil {
			err := c.Do(ctx, http.MethodDelete, nothing, "", nil, nil)
			if futago.CodeOf(err) == futago.CodeNotFound {
				acked.add(time.Now())
			}
			sleep.For(ctx, every)
			if futago.CodeOf(err) == futago.CodeUnavailable || futago.CodeOf(err) == futago.CodeUnknown {
				break // with a fresh connection, as a person reloads a page
			}
		}
		c.Close()
	}
}

// writeFloating is write at a floating address. It reconnects when the address comes to this host
// or leaves it: nothing resets a connection within one host, as the controller does for other clients.
func writeFloating(ctx context.Context, cfg client.Config, address net.IP, acked *marks) {
	var writers sync.WaitGroup
	defer writers.Wait()
	for ctx.Err() == nil {
		here := isLocal(address)
		current, cancel := context.WithCancel(ctx)
		writers.Go(func() { write(current, cfg, acked) })
		for ctx.Err() == nil && isLocal(address) == here {
			sleep.For(ctx, 2*every)
		}
		cancel()
	}
}

func isLocal(address net.IP) bool {
	all, _ := net.InterfaceAddrs() // if they are unknown, a pause can only be overstated
	return slices.ContainsFunc(all, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.Equal(address)
	})
}
