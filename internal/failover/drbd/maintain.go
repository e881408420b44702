package drbd

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/mirror"
)

// checkInterval is the time between two checks of a safe configuration.
const checkInterval = 30 * time.Second

// maintain checks the configuration, and keeps the resource up and connected.
func (k *Keeper) maintain(ctx context.Context) {
	var due time.Time
	for ; ctx.Err() == nil; sleep(ctx, pollInterval, nil) {
		c := k.Copy()
		if c.Role != "" && !reconnects(c) && !withdraws(c, k.Orders().Record.Outdated == k.Host) && time.Now().Before(due) {
			continue
		}
		problem, err := k.repair(ctx)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			problem = fact.Output(err.Error())
		}
		due = time.Time{}
		if problem == nil {
			due = time.Now().Add(checkInterval)
		}
		k.mu.Lock()
		k.checked = true
		k.problem = problem
		k.mu.Unlock()
		k.Wake()
	}
}

// reconnects reports whether DRBD has stopped trying to connect, and should try. A secondary
// without a disk must not, because DRBD would then call any complete copy UpToDate.
func reconnects(c futago.MirrorCopy) bool {
	return c.Connection == mirror.StandAlone && c.Disk != mirror.Diskless
}

// withdraws reports whether a secondary without a disk should disconnect. Only then does the other
// host's metadata record that its copy is the current one, so that it can boot and serve alone.
func withdraws(c futago.MirrorCopy, marked bool) bool {
	useless := c.Disk == mirror.Diskless && c.Role == mirror.Secondary
	return useless && marked && c.Connection == mirror.Connected && c.PeerDisk == mirror.UpToDate
}

// repair returns what makes the configuration unsafe. Otherwise it brings the resource up or connects it.
func (k *Keeper) repair(ctx context.Context) (*futago.Fact, error) {
	s, err := Read(ctx, k.Resource)
	if err != nil {
		return nil, err
	}
	problem, err := check(ctx, k.Resource, s.Role != "")
	orders := k.Orders()
	switch {
	case problem != nil || err != nil || !orders.MayRepair:
	case s.Role == "":
		err = k.up(ctx)
	case withdraws(s.MirrorCopy, orders.Record.Outdated == k.Host):
		_, err = run(ctx, "drbdadm", "disconnect", k.Resource)
	case reconnects(s.MirrorCopy):
		k.connect(ctx, orders.Record, s)
	}
	return problem, err
}

// up leaves the resource down if its disk cannot be attached, so that it is tried again.
// A disk that fails later stays detached.
func (k *Keeper) up(ctx context.Context) error {
	_, failure := run(ctx, "drbdadm", "up", k.Resource)
	if failure == nil {
		return nil
	}
	s, err := Read(ctx, k.Resource)
	if s.Disk == mirror.Diskless && s.Role == mirror.Secondary {
		_, err = run(ctx, "drbdsetup", "down", k.Resource)
	}
	return errors.Join(failure, err)
}

// connect only logs a failure, because a current copy can serve without its peer.
func (k *Keeper) connect(ctx context.Context, r futago.MirrorRecord, s State) {
	args := []string{"connect", k.Resource}
	if r.Resource == k.Resource && r.Outdated == k.Host && s.Role == mirror.Secondary {
		args = append(args, "--discard-my-data") // DRBD applies it only to a split brain
	}
	_, err := run(ctx, "drbdadm", args...)
	_, due := k.logged.Due("connect")
	if due {
		k.Logger.Warn("reconnecting the mirror", "args", args, "err", err)
	}
}
