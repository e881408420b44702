package guest

import (
	"context"
	"io"
)

// Hypervisor is the communication layer as the host's listener sees it.
type Hypervisor interface {
	// Guests returns the names of the guests that may be running on this host.
	Guests() []string
	// Connect opens the byte stream to futago-guest, and names the channel. It does not wait for the guest.
	Connect(ctx context.Context, name string) (stream io.ReadWriteCloser, channel string, err error)
	// Console opens the output of the guest's kernel.
	Console(ctx context.Context, name string) (io.ReadCloser, error)
	// WatchState calls notify when the hypervisor sees the guest become Panicked, Paused or Running,
	// until ctx or the guest ends.
	WatchState(ctx context.Context, name string, notify func(state string)) error
	// Paused reports whether a guest whose state cannot be watched is known to be paused.
	Paused(ctx context.Context, name string) bool
}
