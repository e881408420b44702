package manager

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/files"
	"github.com/futago/futago/internal/run/server/transfer"
)

func (m *Manager) openTransfers() error {
	store, err := files.Open(files.Options{Dir: m.dir.Path("transfers"), Limit: int64(m.cfg.Transfers.MaxBytes), Room: m.roomFor})
	if err != nil {
		return err
	}
	peer := m.link.Client(m.node.Member.Peer())
	t := transfer.New(m.taskEnv(), store, peer, problem)
	m.onClose("transfers", func() error { peer.CloseIdleConnections(); return nil })
	m.link.Handle("GET "+transfer.PeerPath, t.ServeGet)
	m.link.Handle("PUT "+transfer.PeerPath, t.ServePut)
	m.transfers = t
	return nil
}

// roomFor wants that this member could go on with so much less.
func (m *Manager) roomFor(bytes int64) error {
	free, err := freeBytes(m.dir.Path())
	if err == nil && free < m.resumeAt()+uint64(bytes) {
		err = futago.Errorf(futago.CodeStorageFull, "no space for %d MiB of files: %d MiB are free, and %d are kept for the manager itself",
			bytes>>20, free>>20, m.resumeAt()>>20).WithAction("free space on the file system of its data directory")
	}
	return err
}

// alone reports whether this manager leads, and the other one has not answered for a while.
func (m *Manager) alone() bool {
	s, err := m.session()
	if err != nil {
		return false
	}
	p := s.raft.Proof()
	last := p.ByPeer
	if last.Before(p.Elected) {
		last = p.Elected
	}
	return p.Acting && time.Since(last) > time.Second+4*m.cfg.Timing.Timers().Heartbeat
}
