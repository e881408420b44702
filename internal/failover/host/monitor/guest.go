package monitor

import (
	"context"

	"github.com/futago/futago/internal/failover/guest/listener"
	"github.com/futago/futago/internal/futago"
)

// watchGuest returns the check of a guest_probe monitor. A record triggers it immediately.
func (m *Monitors) watchGuest(d *futago.GroupMonitor) func(context.Context) error {
	var w *listener.Watch
	m.starts = append(m.starts, func(ctx context.Context) {
		w = listener.NewWatch(ctx, *d.GuestProbe, func() { m.checker.LookNow(d.Name) })
	})
	return func(context.Context) error { return w.Check() }
}
