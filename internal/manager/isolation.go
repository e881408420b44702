package manager

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
)

// ownRegister is this manager's share of a register that the managers keep themselves.
// Each has one, whatever register is in force, for the third vote may move there.
type ownRegister struct {
	*isolation.Register
	network *isolation.Network
	err     error // why there is none
}

// Close leaves it open: it lives as long as the process.
func (ownRegister) Close() error { return nil }

// openOwnRegister makes it, before the link serves. Damage is no matter before somebody
// wants to use it.
func (m *Manager) openOwnRegister() {
	peer := m.node.Member.Peer()
	if m.node.ThirdVote != member.ThirdVoteRegister || peer == "" {
		return
	}
	r := &ownRegister{network: &isolation.Network{
		Peer: func() (paths []string) {
			a := m.dir.Node().Members[peer]
			for _, path := range []string{a.Cluster, a.API} {
				if path != "" {
					paths = append(paths, path)
				}
			}
			// Not where its controller listens: that says nothing of the manager.
			if _, port, err := net.SplitHostPort(a.Cluster); err == nil {
				for _, host := range m.cfg.Controller.PeerHosts() {
					paths = append(paths, net.JoinHostPort(host, port))
				}
			}
			return paths
		},
		Targets: m.cfg.Health.Targets, Quorum: m.cfg.Health.Quorum,
	}}
	for _, p := range m.cfg.Floating.Addresses {
		r.network.Floating = append(r.network.Floating, p.Addr())
	}
	m.own = r
	way := raftfsm.NewCopyPeer(m.link, m.node.Member.Peer())
	r.Register, r.err = isolation.New(isolation.Options{
		Path: m.dir.Path(isolation.FileName), Self: m.node.Member, Peer: way, Surroundings: r.network,
		Heartbeat: m.timing().Heartbeat, Logger: m.log,
	})
	if r.err == nil {
		raftfsm.ServeCopy(m.link, r.Register)
		m.onClose("own register", func() error { return errors.Join(r.Register.Close(), way.Close()) })
	}
}

// useOwnRegister returns it if this host can use it.
func (m *Manager) useOwnRegister() (thirdvote.Opened, error) {
	if m.own.err != nil {
		return nil, m.own.err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return m.own, m.own.network.Check(ctx)
}
