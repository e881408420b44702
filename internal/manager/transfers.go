package manager

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/server/agents"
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

// granted returns the session, and the step of a transfer that a run is. Nobody but the
// agent that was granted the run may take it, and only while it runs.
func (s agentService) granted(ctx context.Context, a futago.Agent, run, step string) (*session, *futago.JobTransfer, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, nil, err
	}
	if !ses.raft.Acting() { // it may not know of the grant yet
		return nil, nil, s.m.ofLeader(agents.ErrNotLeading)
	}
	r, err := ses.store.Run(ctx, run)
	if err != nil {
		return nil, nil, err
	}
	var task futago.JobTask
	if r.Batch.Order.Task != nil {
		err = json.Unmarshal(r.Batch.Order.Task, &task)
	}
	if err != nil || r.State != futago.RunStateGranted || r.Agent != a.ID || task.Transfer == nil || task.Transfer.Step != step {
		return nil, nil, futago.Errorf(futago.CodeForbidden, "agent %s has no run %s in progress that would %s files", a.Name, run, step)
	}
	return ses, task.Transfer, nil
}

func (s agentService) PutAgentFile(ctx context.Context, a futago.Agent, run, part string, size, whole int64, data io.Reader) error {
	ses, _, err := s.granted(ctx, a, run, futago.JobSend)
	if err != nil {
		return err
	}
	if err := s.m.transfers.Put(run, part, size, whole, data); err != nil {
		return fmt.Errorf("manager %s: %w", s.m.node.Member, err)
	}
	if s.m.alone(ses) {
		return nil
	}
	return s.m.transfers.Replicate(ctx, run, part, size, whole)
}

func (s agentService) AgentFile(ctx context.Context, a futago.Agent, run, part string) (io.ReadCloser, int64, error) {
	ses, t, err := s.granted(ctx, a, run, futago.JobReceive)
	if err != nil {
		return nil, 0, err
	}
	if d, served := fleet.DeliveryOf(t); served {
		return fleet.FilesOf(s.m.cfg.DataDir).Part(d, part)
	}
	f, err := s.m.transfers.Open(t.Sender, part)
	if futago.CodeOf(err) == futago.CodeNotFound {
		if err = s.m.transfers.Fetch(ctx, t.Sender, part); err == nil {
			f, err = s.m.transfers.Open(t.Sender, part)
		}
	}
	peer := s.m.node.Member.Peer()
	switch code := futago.CodeOf(err); {
	case code == futago.CodeNotFound:
		err = futago.Errorf(code, "the managers no longer have the files of run %s", t.Sender).WithAction("restart the whole transfer")
	case code == futago.CodeUnavailable && s.m.alone(ses):
		err = futago.Errorf(futago.CodeNotFound, "the files of run %s can only be on manager %s, which is unreachable", t.Sender, peer).
			WithAction("start that manager, or restart the whole transfer")
	}
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}

// alone reports whether this manager leads, and the other one has not answered for a while.
func (m *Manager) alone(s *session) bool {
	p := s.raft.Proof()
	last := p.ByPeer
	if last.Before(p.Elected) {
		last = p.Elected
	}
	return p.Acting && time.Since(last) > time.Second+4*m.cfg.Timing.Timers().Heartbeat
}
