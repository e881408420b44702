package manager

import (
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/run/server/remote"
)

// openLogs opens the store of the runs' logs, and serves it to the other manager.
func openLogs(m *Manager) (*logs.Store, error) {
	peer := m.link.Client(m.node.Member.Peer())
	store, err := logs.Open(logs.Options{
		Env: m.taskEnv(), Dir: m.dir.Path("logs"), Peer: peer, Room: m.roomFor, Agentless: remote.Agent,
		Alone:  m.alone,
		Single: m.onOneHost,
	})
	if err != nil {
		return nil, err
	}
	m.onClose("logs", func() error { peer.CloseIdleConnections(); return nil })
	m.link.Handle("GET "+logs.PeerPath, store.ServeGet)
	m.link.Handle("PUT "+logs.PeerPath, store.ServePut)
	return store, nil
}
