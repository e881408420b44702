package network

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
)

// Refusedf wraps a cause without printing it, because "connection refused" would only repeat the message.
func Refusedf(_ private.Key, cause error, action, format string, args ...any) error {
	return &refusedError{futago.Errorf(futago.CodeUnavailable, format, args...).WithAction("%s", action), cause}
}

type refusedError struct{ shown, cause error }

func (e *refusedError) Error() string { return e.shown.Error() }

func (e *refusedError) Unwrap() []error { return []error{e.shown, e.cause} }
