// Package outline lets a histogram ask for events without their contents. The request travels in the
// context, so it passes the same authorisation as any search, and a backend may ignore it.
package outline

import "context"

type key struct{}

// Suffices tells a search that its caller reads only each event's ID, its severity, and its arrival to the second.
func Suffices(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Requested reports whether the context comes from [Suffices].
func Requested(ctx context.Context) bool { return ctx.Value(key{}) != nil }
