package cli

import (
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// OrderPatience is longer than a failover.
const OrderPatience = 15 * time.Second

// Order repeats the same request while its outcome is in doubt, for an operator who
// repeats the command would have it done twice.
func Order(ctx context.Context, cl *client.Client, path string, in, out any) error {
	key := NewKey()
	var doubt error
	for end := time.Now().Add(OrderPatience); ; time.Sleep(time.Second) {
		err := cl.Do(ctx, http.MethodPost, path, key, in, out)
		code := futago.CodeOf(err)
		if code == futago.CodeUnknown || code == futago.CodeUnavailable && !undelivered(err) {
			doubt = err
		}
		switch {
		case code != futago.CodeUnknown && code != futago.CodeUnavailable || doubt == nil:
			return err
		case time.Now().After(end):
			// The last error may say that nothing was changed, which holds only for the last attempt.
			return futago.Errorf(futago.CodeUnknown, "it is unknown whether the command was accepted").
				WithAction("see futago runs and futago sessions before you repeat it").Wrap(doubt)
		}
	}
}

// undelivered reports whether a request that is "unavailable" has changed nothing for
// certain: a manager says so, or none was reached.
func undelivered(err error) bool {
	e, ok := errors.AsType[*futago.Error](err)
	if !ok {
		return false
	}
	tries, ok := e.Err.(interface{ Unwrap() []error })
	return !ok || !slices.ContainsFunc(tries.Unwrap(), func(err error) bool {
		op, ok := errors.AsType[*net.OpError](err)
		return !ok || op.Op != "dial"
	})
}

// Retry repeats f while it reports that something is not ready.
func Retry(ctx context.Context, timeout time.Duration, f func() error) error {
	for deadline := time.Now().Add(timeout); ; time.Sleep(250 * time.Millisecond) {
		err := f()
		code := futago.CodeOf(err)
		waiting := code == futago.CodeUnavailable || code == futago.CodeUnknown || code == futago.CodeNotLeader
		if !waiting || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
	}
}
