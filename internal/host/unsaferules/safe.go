//go:build !unsaferules

package unsaferules

import "log/slog"

// Apply changes nothing: no setting of this binary takes a rule out of force.
func Apply(any, string, *slog.Logger) error { return nil }
