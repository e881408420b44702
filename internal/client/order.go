package client

import (
	"context"
	"errors"
	"iter"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
)

// order lists each manager once, starting with the one that last served in another's place.
func (c *Client) order() []string {
	took, ok := c.took.Load().(string)
	if !ok {
		return c.base
	}
	return append([]string{took}, slices.DeleteFunc(slices.Clone(c.base), func(base string) bool { return base == took })...)
}

// quickDial is how long a connection may take while another manager is left to try.
const quickDial = 1500 * time.Millisecond

// hurryKey holds, in the context of a quick attempt, a flag that is set when quickDial was not enough.
type hurryKey struct{}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// hurried limits the dials of quick attempts.
func hurried(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		slow, ok := ctx.Value(hurryKey{}).(*atomic.Bool)
		if !ok {
			return dial(ctx, network, address)
		}
		deadline := time.Now().Add(quickDial)
		ctx, cancel := context.WithDeadline(ctx, deadline)
		defer cancel()
		conn, err := dial(ctx, network, address)
		slow.Store(err != nil && !time.Now().Before(deadline))
		return conn, err
	}
}

// attempts yields the managers to try. One that is slow to connect, as when its host is off, gets
// the full timeout only after the others have failed.
func (c *Client) attempts(ctx context.Context) iter.Seq2[context.Context, string] {
	return func(yield func(context.Context, string) bool) {
		all := c.order()
		last := len(all) - 1
		patient := []string{all[last]}
		for _, base := range all[:last] {
			var slow atomic.Bool
			if !yield(context.WithValue(ctx, hurryKey{}, &slow), base) {
				return
			}
			if slow.Load() {
				patient = append(patient, base)
			}
		}
		for _, base := range patient {
			if !yield(ctx, base) {
				return
			}
		}
	}
}

// starting reports whether a manager refused a request because it has not opened its data yet.
func starting(err error) bool {
	p, ok := errors.AsType[*problemError](err)
	return ok && fact.Is(p.Fact, clusterfact.Starting)
}
