package agent

import (
	"context"
	"path/filepath"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/listener"
	"github.com/futago/futago/internal/failover/guest/qemu"
)

// serveGuests listens to the virtual machines of this host until ctx is done.
func (a *agent) serveGuests(ctx context.Context) {
	listener.Start(ctx, listener.Options{
		Hypervisor: qemu.Dir(filepath.Join(a.cfg.DataDir, qemu.Subdirectory)), Logger: a.log,
		Report: func(ctx context.Context, r guest.Report) (reply guest.Reply, err error) {
			err = a.up.Try(ctx, guest.AgentPath, r, &reply, 0)
			return reply, err
		},
	}).Wait()
}
