package manager

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"io"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/version"
	"github.com/futago/futago/store"
)

// Backup streams this manager's database. Intake goes on; what is written
// meanwhile stays in the database's WAL file, which is why a backup gives way
// before it takes the room that this member needs.
func (s clusterService) Backup(ctx context.Context, passphrase string, begin func(ctx context.Context, name string) io.Writer) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	if !s.m.backingUp.TryLock() {
		return futago.Errorf(futago.CodeConflict, "a backup is already in progress on manager %s", s.m.node.Member).
			WithAction("wait for it, or ask the other manager")
	}
	defer s.m.backingUp.Unlock()
	if err := s.m.services.Monitors.CommitSamples(ctx); err != nil {
		s.m.log.Warn("the backup may lack the newest samples", "err", err)
	}
	rotated := s.m.keyring().Digest()
	keys, err := s.m.sealKeys(ctx, passphrase)
	if err != nil {
		return err
	}
	ctx, done, err := s.m.whileRoom(ctx)
	if err != nil {
		return err
	}
	defer done()
	var w *backup.Writer
	err = ses.store.Stream(ctx, func(im store.Image) (io.Writer, error) {
		if keys != nil && rotated != s.m.keyring().Digest() {
			return nil, futago.Errorf(futago.CodeConflict, "the key that seals secrets was rotated while the backup started").WithAction("try again")
		}
		m := s.m.manifest(ses, im)
		s.m.log.Info("backup started", "entry", m.Entry, "bytes", m.DatabaseBytes, "with_keys", keys != nil)
		w, err = backup.NewWriter(begin(ctx, m.FileName()), m, keys)
		return w, err
	})
	if err == nil {
		err = w.Close()
	}
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		s.m.log.Warn("backup aborted", "err", err)
		return err
	}
	s.m.log.Info("backup written")
	return nil
}

// sealKeys returns the keys part of a backup, nil without a passphrase.
func (m *Manager) sealKeys(ctx context.Context, passphrase string) ([]byte, error) {
	if passphrase == "" {
		return nil, nil
	}
	e, err := m.dir.Escrow()
	if err != nil {
		return nil, err
	}
	b, err := json.Marshal(e)
	if err != nil {
		return nil, err
	}
	return backup.SealKeys(ctx, passphrase, m.node.ClusterID, b)
}

// manifest describes an image of the database.
func (m *Manager) manifest(ses *session, im store.Image) backup.Manifest {
	out := backup.Manifest{
		ClusterName: m.node.ClusterName, ClusterID: m.node.ClusterID, ThirdVote: string(m.node.ThirdVote),
		Version: version.String(), MadeBy: m.node.Member, MadeAt: m.now().UTC(),
		Entry: im.Applied.Index, Term: im.Applied.Term, Hash: hex.EncodeToString(im.Applied.Hash[:]), DatabaseBytes: im.Bytes,
		Directories: []string{m.node.Directory}, Users: []backup.User{}, Decisions: im.Decisions,
		Settings: new(m.cfg.Shared()),
	}
	members := m.dir.Node().Members
	for _, id := range m.ids() {
		if a, ok := members[id]; ok {
			out.Addresses = append(out.Addresses, a.Cluster)
		}
	}
	if im.Newest.Event > 0 {
		out.Oldest = &backup.Event{ID: im.Oldest.Event, At: time.Unix(0, im.Oldest.At).UTC()}
		out.Newest = &backup.Event{ID: im.Newest.Event, At: time.Unix(0, im.Newest.At).UTC()}
	}
	for _, u := range im.Users {
		out.Users = append(out.Users, backup.User{Name: u.Name, Role: u.Role})
	}
	if v, ok := ses.raft.VoteStatus(); ok {
		if id := v.Record.Identity(m.node.Member.Peer()); !id.IsZero() {
			out.Directories = append(out.Directories, id.String())
		}
	}
	return out
}

// roomCheck is how often a backup looks at the room: in this time intake does not
// fill what resumeAt leaves above min_free.
const roomCheck = 200 * time.Millisecond

// whileRoom returns a context that ends when there is no room left for what a
// reader of the whole database keeps from being tidied up. Done releases it.
func (m *Manager) whileRoom(ctx context.Context) (_ context.Context, done func(), err error) {
	check := func() error {
		free, err := freeBytes(m.dir.Path())
		if err == nil && free < m.resumeAt() {
			err = futago.Errorf(futago.CodeStorageFull, "%s has %d MiB free: not enough for the writes during a backup", m.dir.Path(), free>>20).
				WithAction("free space on that file system, or take the backup on the other manager, or at a quieter time")
		}
		return err
	}
	if err := check(); err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	m.tasks.Go(func() {
		t := time.NewTicker(roomCheck)
		defer t.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-m.closing:
				cancel(futago.Errorf(futago.CodeUnavailable, "this manager is shutting down"))
				return
			case <-t.C:
				if err := check(); err != nil {
					cancel(err)
				}
			}
		}
	})
	return ctx, func() { cancel(nil) }, nil
}
