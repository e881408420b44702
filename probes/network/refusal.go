package network

import (
	"github.com/futago/futago/internal/futago"
)

// Refusedf wraps a cause without printing it, because "connection refused" would only repeat the message.
func Refusedf(cause error, action, format string, args ...any) error {
	return futago.Errorf(futago.CodeUnavailable, format, args...).Wrap(unprintedError{cause}).WithAction("%s", action)
}

type unprintedError struct{ cause error }

func (unprintedError) Error() string { return "" }

func (e unprintedError) Unwrap() error { return e.cause }
