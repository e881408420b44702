package manager

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"sync"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/raftfsm"
)

// askTimeout bounds a question to another member.
const askTimeout = time.Second

// local is what a member tells its peers beside its Raft state.
type local struct {
	futago.LocalStatus
	applyfault.Status
	Members map[futago.MemberID]member.Addresses `json:"members"`
	// ThirdVote is its view of the register; nil without a session.
	ThirdVote *futago.ThirdVoteStatus `json:"third_vote,omitempty"`
	// Recorded are the data directories that the register names.
	Recorded map[futago.MemberID]string `json:"recorded,omitempty"`
	// Gave is the last lead that it gave away or lost.
	Gave *gift `json:"gave,omitempty"`
	// Purging asks members that have stopped for lack of space to run.
	Purging bool `json:"purging,omitempty"`
	// Reached holds the results of its address checks.
	Reached map[string]bool `json:"reached,omitempty"`
	// Outdated explains which committed entry it lacks.
	Outdated string `json:"outdated,omitempty"`
	// Keyring is the digest of its rotated keys.
	Keyring string `json:"keyring,omitempty"`
	// HostTime is its host's clock, which it may have rejected.
	HostTime time.Time `json:"host_time,omitzero"`
	// Fence is how it can fence its peer.
	Fence fence.HostFencing `json:"fence,omitzero"`
	// Settings are its commonSettings.
	Settings map[string]string `json:"settings,omitempty"`
}

// answer is a member's Hello, taken apart.
type answer struct {
	raftfsm.Hello
	local  local
	offset time.Duration // its clock minus ours
	err    error         // why there is none
}

// ids are the members that this cluster has, joined or not.
func (m *Manager) ids() []futago.MemberID {
	ids := []futago.MemberID{futago.MemberA, futago.MemberB}
	if m.node.ThirdVote == member.ThirdVoteManager {
		ids = append(ids, futago.MemberW)
	}
	return ids
}

// hello is what this member says about itself while it has no session.
func (m *Manager) hello() raftfsm.Hello {
	l := m.localStatus()
	h := raftfsm.Hello{Member: m.node.Member, Directory: m.node.Directory, Role: "stopped", Now: m.now()}
	if l.State == stateStarting {
		h.Role = stateStarting
	}
	if b, err := json.Marshal(l); err == nil {
		h.Local = b
	}
	return h
}

// ask gets the Hello of one member, this one included. s may be nil.
func (m *Manager) ask(ctx context.Context, s *session, id futago.MemberID) (a answer) {
	s = s.replicating()
	if id == m.node.Member {
		if a.Hello = m.hello(); s != nil {
			a.Hello = s.raft.Hello(0)
		}
		a.local = m.localStatus()
		return a
	}
	before := time.Now()
	if s != nil {
		a.Hello, a.err = s.raft.Ask(ctx, id, s.machine.Applied().Index)
	} else {
		a.Hello, a.err = raftfsm.Ask(ctx, m.link.Dialer, id)
	}
	if a.err != nil {
		return a
	}
	// The peer read its clock somewhere between; the middle is the best guess.
	middle := m.clock.Host().Add(-time.Since(before) / 2)
	if len(a.Local) > 0 {
		if err := json.Unmarshal(a.Local, &a.local); err != nil {
			a.err = fmt.Errorf("status of member %s: %w", id, err)
		}
	}
	a.offset = a.hostTime().Sub(middle)
	return a
}

// checkOnly looks whether a process of this very member answers at the member's
// address and is not this one: then this data directory is a copy of the other's,
// and a copy would vote a second time.
func (m *Manager) checkOnly(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	h, err := raftfsm.Ask(ctx, m.link.Dialer, m.node.Member)
	if err != nil {
		return nil //nolint:nilerr // nobody is there, or the way to oneself is closed
	}
	var l local
	if err := json.Unmarshal(h.Local, &l); err != nil || l.StartedAt.Equal(m.startedAt) {
		return nil //nolint:nilerr // it is this process, or one that does not say
	}
	return futago.Errorf(futago.CodeConflict, "member %s is already running at %s: this data directory is a copy of its directory",
		m.node.Member, m.dir.Node().Members[m.node.Member].Cluster).
		WithAction("never start a copy: remove it, and join this host with a token of its own (futago token join)")
}

// refusedBy reports whether err is another member's refusal of this one's certificate.
func refusedBy(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "remote error"
}

// problem says in a few words why a member gave no answer.
func problem(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "no answer within " + askTimeout.String()
	}
	if refusedBy(err) {
		return "it rejects this member's certificate: one of the two belongs to another cluster, or was retired when another host replaced it"
	}
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err // the URL is nominal
	}
	return err.Error()
}

// askAll asks every member at once, within askTimeout.
func (m *Manager) askAll(ctx context.Context, s *session) map[futago.MemberID]answer {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	ids := m.ids()
	all := make([]answer, len(ids))
	var wg sync.WaitGroup
	for i, id := range ids {
		wg.Go(func() { all[i] = m.ask(ctx, s, id) })
	}
	wg.Wait()
	out := make(map[futago.MemberID]answer, len(ids))
	for i, id := range ids {
		out[id] = all[i]
	}
	if peer, asked := out[m.node.Member.Peer()]; asked && peer.err == nil {
		m.budget.SetPeer(peer.local.MemoryBytes)
	}
	return out
}

// memberInterval is how often the other members are asked whom they know.
const memberInterval = 5 * time.Second

// followMembers takes up, until ctx ends, the addresses of members that joined
// through the other manager: each manager knows only whom it admitted itself,
// and who was there when it joined.
func (m *Manager) followMembers(ctx context.Context) {
	checker := addressChecker{m: m}
	// The first round comes early, because a member that has moved is cut off until then.
	for sleep(ctx, memberInterval/10); ctx.Err() == nil; sleep(ctx, memberInterval) {
		s, _ := m.session() // none: the link asks
		answers := m.askAll(ctx, s)
		for id, a := range answers {
			if id == m.node.Member || a.err != nil {
				continue
			}
			m.learn(a.local.Members)
			if err := m.announce(ctx, id, a.local.Members[m.node.Member]); err != nil {
				m.log.Warn("cannot announce this member's new addresses", "to", string(id), "err", err)
			}
			if a.local.Keyring != m.keyring().Digest() { // one of the two was reverted, or joined during a rotation
				if err := m.exchangeKeys(ctx, id); err != nil {
					m.log.Warn("cannot exchange rotated keys", "with", string(id), "err", err)
				}
			}
		}
		checker.check(ctx, answers)
		if err := m.book.Save(dialledHosts(m)); err != nil {
			m.log.Warn("cannot save the members' last known addresses", "err", err)
		}
	}
}

// learn takes up what another member knows and this one does not.
func (m *Manager) learn(members map[futago.MemberID]member.Addresses) {
	for id, a := range members {
		if id == m.node.Member && a.Joins == m.node.Members[id].Joins {
			continue // only its operator changes a member's own addresses
		}
		news, err := m.dir.AddMember(id, a)
		if err != nil {
			m.log.Error("cannot save a member's addresses", "of", string(id), "err", err)
			continue
		}
		if news {
			m.link.SetAddress(id, a.Cluster)
			m.log.Info("member found", "found", string(id), "cluster_address", a.Cluster)
		}
	}
}
