package resource

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/failover/drbd"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

const (
	mirrorDevices = "/dev/drbd"
	// mirrorCheck is the advice for a file system that cannot be mounted. Only a primary's device can be opened.
	mirrorCheck = "see dmesg on that host; to check the file system, stop the group, and on a host with a current copy run: " +
		"drbdadm primary RESOURCE; fsck %s; drbdadm secondary RESOURCE"
)

// mirrored is the primary role of a DRBD resource. The host's keeper does everything else.
type mirrored struct {
	name   string
	keeper func() *drbd.Keeper
	commands
}

func newMirror(_ Env, def *futago.GroupResource) Resource {
	if def.DRBD == nil {
		return nil
	}
	return &mirrored{name: def.DRBD.Resource, keeper: func() *drbd.Keeper { return nil }}
}

// UseKeeper implements [drbd.User].
func (m *mirrored) UseKeeper(current func() *drbd.Keeper) { m.keeper = current }

// Find implements [Resource].
func (m *mirrored) Find(ctx context.Context) bool {
	s, err := drbd.Read(ctx, m.name)
	return err == nil && s.Role == mirror.Primary
}

// Start implements [Resource].
func (m *mirrored) Start(ctx context.Context) error {
	keeper := m.keeper()
	if keeper == nil || keeper.Resource != m.name {
		return futago.Errorf(futago.CodeUnavailable, "this host does not manage DRBD resource %s", m.name)
	}
	args, err := keeper.Promotion(ctx)
	if err != nil {
		return err
	}
	_, err = m.run(ctx, "drbdsetup", args...)
	return err
}

// Stop implements [Resource]. It retries, because udev opens a device briefly after an unmount.
func (m *mirrored) Stop(ctx context.Context) error {
	if err := m.idle(ctx); err != nil { // a promotion may still be in progress
		return err
	}
	s, err := drbd.Read(ctx, m.name)
	if err != nil || s.Role != mirror.Primary {
		return err
	}
	for began := time.Now(); ; time.Sleep(hangTime) {
		_, err = m.run(ctx, "drbdsetup", "secondary", s.Minor)
		if err == nil || ctx.Err() != nil || time.Since(began) > busyTime {
			return err
		}
	}
}

// Force implements [Resource]. DRBD cannot demote a device that is open.
func (m *mirrored) Force(ctx context.Context) error {
	if err := m.Stop(ctx); err != nil {
		return fmt.Errorf("%w: %w", observe.ErrStillRuns, err)
	}
	return nil
}

// State implements [Resource].
func (m *mirrored) State() State {
	c := m.keeper().Copy()
	if c.Role == mirror.Primary && c.Disk != mirror.UpToDate && c.PeerDisk != mirror.UpToDate {
		return State{Problem: "DRBD has no current copy of the data"}
	}
	return State{}
}

// Observe implements [observe.Observer].
func (m *mirrored) Observe(ctx context.Context) observe.Result {
	if m.keeper().Copy().Role == mirror.Primary {
		return observe.Result{Condition: observe.Running}
	}
	s, err := drbd.Read(ctx, m.name) // the keeper's reading may be older than the promotion
	switch {
	case err != nil:
		return unknown(err)
	case s.Role != mirror.Primary:
		return observe.Result{Condition: observe.Stopped, Detail: "DRBD is no longer primary"}
	}
	return observe.Result{Condition: observe.Running}
}
