package agent

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/agent/internal/changes"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/listener"
	"github.com/futago/futago/internal/failover/guest/qemu"
)

// serveGuests listens to the virtual machines of this host until ctx is done.
// Most hosts have none, and so no directory for their sockets.
func (a *agent) serveGuests(ctx context.Context) {
	dir := filepath.Join(a.cfg.DataDir, qemu.Subdirectory)
	exists := func() bool {
		_, err := os.Lstat(dir)
		return err == nil
	}
	if !changes.Await(ctx, changes.Directory(a.cfg.DataDir), time.Second, exists) {
		return
	}
	listener.Start(ctx, listener.Options{
		Hypervisor: qemu.Dir(dir), Logger: a.log,
		Report: func(ctx context.Context, r guest.Report) (reply guest.Reply, err error) {
			err = a.up.Try(ctx, guest.AgentPath, r, &reply, 0)
			return reply, err
		},
	}).Wait()
}
