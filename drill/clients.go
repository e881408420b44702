package drill

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
)

const (
	// every is the pause between two writes, and between two connections.
	every = 5 * time.Millisecond
	// writePatience is how long a write may take before its connection is given up.
	writePatience = time.Second
	// callPatience is less than a second: so long a lost packet that opens a
	// connection is not repeated (RFC 6298), and the answer belongs to the moment.
	callPatience = 900 * time.Millisecond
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
			sleep(ctx, every)
			if futago.CodeOf(err) == futago.CodeUnavailable || futago.CodeOf(err) == futago.CodeUnknown {
				break // with a fresh connection, as a person reloads a page
			}
		}
		c.Close()
	}
}

// call opens connections to an address until ctx ends, and notes the beginning of each
// that came to be. They do not wait for each other.
func call(ctx context.Context, address string, answered *marks) {
	for ctx.Err() == nil {
		go func() { // ends within callPatience
			begun := time.Now()
			d := net.Dialer{Timeout: callPatience}
			c, err := d.DialContext(ctx, "tcp", address)
			if err != nil {
				return
			}
			answered.add(begun)
			_ = c.Close()
		}()
		sleep(ctx, every)
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
