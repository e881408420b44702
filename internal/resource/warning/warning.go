// Package warning carries the warnings and side effects of a successful change from the
// manager to its client. They are response headers, so that no route's body changes.
package warning

import (
	"context"
	"fmt"
	"net/http"
)

// Header has one warning in each value.
const Header = "Futago-Warning"

// maxBytes keeps a response's headers within the default buffers of reverse proxies.
const maxBytes = 3000

// Values returns the header's values for a list of warnings. The last counts those that do not fit.
func Values(list []string) []string {
	size := 0
	for i, w := range list {
		size += len(Header) + len(w)
		if size > maxBytes {
			return append(list[:i:i], fmt.Sprintf("and %d more", len(list)-i))
		}
	}
	return list
}

type receiverKey struct{}

// WithReceiver has the warnings of the requests made with the returned context passed to receive.
func WithReceiver(ctx context.Context, receive func(string)) context.Context {
	return context.WithValue(ctx, receiverKey{}, receive)
}

// Add passes one warning to the context's receiver, if it has one.
func Add(ctx context.Context, text string) { Deliver(ctx, http.Header{Header: {text}}) }

// Deliver passes the warnings of a response to the context's receiver, if it has one.
func Deliver(ctx context.Context, h http.Header) {
	if receive, ok := ctx.Value(receiverKey{}).(func(string)); ok {
		for _, w := range h.Values(Header) {
			receive(w)
		}
	}
}

// Ignore returns a context whose warnings are dropped.
func Ignore(ctx context.Context) context.Context {
	return WithReceiver(ctx, func(string) {})
}

// Once returns a context that passes each distinct warning on to the receiver of ctx only once. It is for one goroutine.
func Once(ctx context.Context) context.Context {
	seen := map[string]bool{}
	return WithReceiver(ctx, func(text string) {
		if !seen[text] {
			seen[text] = true
			Add(ctx, text)
		}
	})
}
