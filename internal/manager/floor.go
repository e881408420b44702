package manager

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/store"
)

// floorPoll is how often a manager with older data asks the other members for their release.
const floorPoll = 500 * time.Millisecond

// awaitFloor waits until this manager may open its replica. Below [clusterversion.Floor], every other member
// must first answer that it supports that version, because the next leader raises it without asking.
// The log, the database and the vote stay untouched meanwhile, so that the earlier release can return.
func (m *Manager) awaitFloor(ctx context.Context) error {
	have, err := store.PeekVersion(ctx, m.dir.Path("state.db"))
	if err != nil || have >= clusterversion.Floor {
		return nil //nolint:nilerr // opening the database reports its damage
	}
	for said := ""; ctx.Err() == nil; sleep(ctx, floorPoll) {
		obstacle := m.floorObstacle(ctx, have)
		if obstacle == nil || takeover.HasLostPeer(m.dir.Path()) {
			return nil
		}
		err := clusterfact.BelowFloor.Error(futago.CodeIncompatible, obstacle)
		m.setStopped(futago.CodeIncompatible, err)
		if text := fact.Text(obstacle); text != said {
			said = text
			m.log.Warn("this member waits; traps are still received into the spool", "err", err)
		}
	}
	return ctx.Err()
}

// floorObstacle returns why the cluster version cannot be raised to the floor, or nil.
// A manager without data knows no version, and stays out only if a member answers with an older release.
func (m *Manager) floorObstacle(ctx context.Context, have clusterversion.Version) *futago.Fact {
	hasData := have > 0
	if !hasData && m.node.Founder {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(m.dir.Node().Members)) {
		if id == m.node.Member {
			continue
		}
		peer, err := m.buildOf(ctx, id)
		switch {
		case err != nil && hasData:
			return clusterfact.ReleaseUnknown.New(id)
		case err == nil && peer.Supports < clusterversion.Floor:
			return clusterfact.Build.New(id, peer.Version)
		}
	}
	return nil
}

// buildOf asks a member about itself. It answers also while its replica is closed.
func (m *Manager) buildOf(ctx context.Context, id futago.MemberID) (peer futago.LocalStatus, _ error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	hello, err := raftfsm.Ask(ctx, m.link.Dialer, id)
	if err != nil {
		return peer, err
	}
	err = json.Unmarshal(hello.Local, &peer)
	return peer, err
}
