package cpuqueue

import (
	"context"
	"sync"
	"time"
)

const (
	// readerSlice is how long a reader keeps the next one waiting. It may itself be waiting for a peer or its client.
	readerSlice = 250 * time.Millisecond
	// readerPatience is the longest wait for a turn.
	readerPatience = 3 * time.Second
)

// reading leaves one CPU for writes and the leader's tasks.
var reading = make(chan struct{}, cap(running))

type readerKey struct{}

// AwaitReader waits for the turn of a request that reads the history, and marks its context.
func AwaitReader(ctx context.Context) (_ context.Context, done func()) {
	if IsReader(ctx) {
		return ctx, func() {}
	}
	ctx = MarkReader(ctx, true)
	select {
	case reading <- struct{}{}:
		release := sync.OnceFunc(func() { <-reading })
		slice := time.AfterFunc(readerSlice, release)
		return ctx, func() {
			slice.Stop()
			release()
		}
	case <-time.After(readerPatience):
	case <-ctx.Done():
	}
	return ctx, func() {}
}

// MarkReader says whether a context's reads are those of a request. The store keeps connections for all others.
func MarkReader(ctx context.Context, is bool) context.Context {
	if IsReader(ctx) == is {
		return ctx
	}
	return context.WithValue(ctx, readerKey{}, is)
}

// IsReader reports the mark of [MarkReader].
func IsReader(ctx context.Context) bool {
	is, _ := ctx.Value(readerKey{}).(bool)
	return is
}
