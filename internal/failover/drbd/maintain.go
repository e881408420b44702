package drbd

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// checkInterval is the time between two checks of a safe configuration.
const checkInterval = 30 * time.Second

// maintain checks the configuration, and keeps the resource up and connected.
func (k *Keeper) maintain(ctx context.Context) {
	var due time.Time
	for ; ctx.Err() == nil; sleep(ctx, pollInterval, k.repairs) {
		if !k.needsRepair(k.Orders(), k.Copy()) && time.Now().Before(due) {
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

func (k *Keeper) needsRepair(o Orders, c futago.MirrorCopy) bool {
	connects := reconnects(c) && mirror.MayConnect(o.Record, c, o.Peer)
	return c.Role == "" || connects || withdraws(c, o.Record.Outdated == k.Host) || mirror.MustEmpty(o.Record, k.Host, c, o.Peer)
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

// repair returns what makes the configuration unsafe. Otherwise it brings the resource up, empties it or connects it.
func (k *Keeper) repair(ctx context.Context) (*futago.Fact, error) {
	s, err := Read(ctx, k.Resource)
	if err != nil {
		return nil, err
	}
	problem, err := check(ctx, k.Resource, s.Role != "")
	if problem != nil || err != nil || !k.Orders().MayRepair {
		return problem, err
	}
	if s.Role == "" {
		if err := k.attach(ctx); err != nil {
			return nil, err
		}
	}
	orders := k.Orders()
	k.noting.Lock()
	s, err = Read(ctx, k.Resource)
	c := k.note(ctx, s, orders.Peer)
	k.noting.Unlock()
	switch {
	case err != nil:
	case mirror.MustEmpty(orders.Record, k.Host, c, orders.Peer):
		err = k.empty(ctx, orders.Peer)
	case withdraws(c, orders.Record.Outdated == k.Host):
		_, err = run(ctx, "drbdadm", "disconnect", k.Resource)
	case reconnects(c) && mirror.MayConnect(orders.Record, c, orders.Peer):
		k.connect(ctx, mirror.Discards(orders.Record, k.Host, c, orders.Peer))
	}
	return nil, err
}

// attach is drbdadm up without the connection. It leaves the resource down if its disk cannot be
// attached, so that it is tried again. A disk that fails later stays detached.
func (k *Keeper) attach(ctx context.Context) error {
	var failure error
	for _, step := range []string{"new-resource", "new-minor", "attach"} {
		if failure == nil {
			_, failure = run(ctx, "drbdadm", step, k.Resource)
		}
	}
	if failure == nil {
		return nil
	}
	s, err := Read(ctx, k.Resource)
	if s.Disk == mirror.Diskless && s.Role == mirror.Secondary {
		_, err = run(ctx, "drbdsetup", "down", k.Resource)
	}
	return errors.Join(failure, err)
}

// empty gives the copy new metadata, so that DRBD fills all of it from the other. Invalidating it is
// not enough: after a few resynchronisations, DRBD refuses an old copy as unrelated data.
func (k *Keeper) empty(ctx context.Context, peer *futago.MirrorPeer) error {
	k.Logger.Warn("a host has gone back in time; emptying this copy of the mirror for a full copy")
	if _, err := run(ctx, "drbdsetup", "down", k.Resource); err != nil {
		return err
	}
	if _, err := run(ctx, "drbdadm", "create-md", "--force", k.Resource); err != nil {
		return err
	}
	if err := k.attach(ctx); err != nil {
		return err
	}
	k.noting.Lock()
	defer k.noting.Unlock()
	k.file.store(ctx, mirror.Emptied(k.file.wanted, peer))
	k.emptied = k.file.err == nil
	return nil
}

// connect only logs a failure, because a current copy can serve without its peer.
func (k *Keeper) connect(ctx context.Context, discard bool) {
	args := []string{"connect", k.Resource}
	if discard {
		args = append(args, "--discard-my-data") // DRBD applies it only to a split brain
	}
	_, err := run(ctx, "drbdadm", args...)
	_, due := k.logged.Due("connect")
	if due {
		k.Logger.Warn("reconnecting the mirror", "args", args, "err", err)
	}
}

// Withdraw takes a secondary down before its host shuts down, so that the primary continues without
// a pause, and without a leader. DRBD refuses if the primary depends on this disk.
func Withdraw(ctx context.Context, resource string) error {
	s, err := Read(ctx, resource)
	if err != nil || s.Role != mirror.Secondary {
		return err
	}
	_, err = run(ctx, "drbdsetup", "down", resource)
	return err
}
