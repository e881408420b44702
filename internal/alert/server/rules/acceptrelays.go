package rules

import (
	"context"
	"maps"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// AcceptRelays accepts each sender whose stored events belong to a node by their text alone, as those
// of a relay or from behind NAT do. They keep starting jobs and ending alerts after the upgrade.
var AcceptRelays = task.Migration{Name: origin.Migration, Version: clusterversion.V9, Run: acceptRelays}

func acceptRelays(ctx context.Context, m task.Migrating) error {
	relays, err := storedRelays(ctx, m.Replica)
	if err != nil || len(relays) == 0 {
		return err
	}
	settings, err := m.Replica.Store.Settings(ctx)
	if err != nil {
		return err
	}
	for _, a := range relays {
		settings.AcceptedSenders = append(settings.AcceptedSenders, netip.PrefixFrom(a, a.BitLen()))
	}
	settings.Revision++
	return m.Env.Propose(ctx, m.Replica, task.NewID(), &command.PutIntakeSettings{Settings: settings})
}

// storedRelays reads all events. It returns as many senders as the settings have room for.
func storedRelays(ctx context.Context, r *task.Replica) ([]netip.Addr, error) {
	nodes, err := r.Repository(ctx)
	if err != nil {
		return nil, err
	}
	gate := origin.Gate{Nodes: nodes, Settings: r.Machine.Settings()}
	room := futago.MaxAcceptedSenders - len(gate.Settings.AcceptedSenders)
	relays := map[netip.Addr]bool{}
	for next, end := uint64(1), r.Machine.Applied().NextEvent; next < end; {
		from := next
		err := r.Store.Follow(ctx, from, page, func(row *store.EventRow, t *futago.Trap) error {
			next = row.ID + 1
			sender := origin.Sender(t)
			isUnknown := len(relays) < room && !relays[sender] && !t.Refused && !gate.Accepts(t)
			if isUnknown && origin.IsOfNode(nodes.Trap(t)) {
				relays[sender] = true
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		if next == from {
			break
		}
	}
	return slices.SortedFunc(maps.Keys(relays), netip.Addr.Compare), nil
}
