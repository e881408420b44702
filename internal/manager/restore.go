package manager

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/version"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
	"github.com/futago/futago/store"
)

// RestoreOptions say what [Restore] makes, and of what.
type RestoreOptions struct {
	Config    config.Config
	Addresses member.Addresses
	// Backup is at its beginning: nothing but the head has been read.
	Backup *backup.Reader
	// Passphrase opens the keys in the backup. Without it the cluster gets new
	// ones, and what is sealed in the history has to be set again.
	Passphrase string
	// ThirdVote is the kind; "" for that of the old cluster.
	ThirdVote member.ThirdVote
	// Register of the third vote, as registers.Decode reads it; "" for that of the
	// old cluster, which is known with the passphrase.
	Register string
	// Confirm, when not nil, is called once everything else seems to be in order
	// and before anything is written.
	Confirm func() error
	// NoteDevice, when not nil, gets the name of each fence device in the backup. None is used
	// until an operator has confirmed it.
	NoteDevice func(name string)
	// Unchecked leaves out the look at every row.
	Unchecked bool
	Now       time.Time
	Logger    *slog.Logger
}

// Restore makes the first manager of a cluster that goes on from a backup, in
// an empty or missing data directory. After an error there is no member in it,
// and the same command can be repeated.
//
// It is a new cluster with the old history: it has an id, a data directory and a
// record in the third vote of its own. A manager of the old one that comes back
// is refused by its certificate, which names the old id, and by the record, which
// names the new directory; it can neither join nor vote, nor overwrite what was
// recorded since.
func Restore(ctx context.Context, o RestoreOptions) (n member.Node, err error) {
	escrow, generation, err := o.check(ctx)
	if err == nil && o.Confirm != nil {
		err = o.Confirm()
	}
	if err != nil {
		return n, err
	}
	init := member.InitOptions{
		Dir: o.Config.DataDir, ClusterName: o.Backup.Manifest().ClusterName, ThirdVote: o.ThirdVote,
		Invitation: o.Register, Generation: generation, Addresses: o.Addresses, Now: o.Now, Escrow: escrow,
		Fill: func(d *member.Dir) error { return o.fill(ctx, d) },
	}
	d, err := member.Init(init)
	if err != nil {
		return n, err
	}
	return d.Node(), d.Close()
}

// CheckRestore does everything of Restore that writes nothing, and reads the
// backup to its end.
func CheckRestore(ctx context.Context, o RestoreOptions) error {
	if _, _, err := o.check(ctx); err != nil {
		return err
	}
	return o.Backup.Database(io.Discard)
}

// check finds out what can be known before the long work begins. The generation
// is the new cluster's, for its register.
func (o *RestoreOptions) check(ctx context.Context) (e *member.Escrow, generation uint64, err error) {
	if err := member.Vacant(o.Config.DataDir); err != nil {
		return nil, 0, err
	}
	if err := o.checkRoom(); err != nil {
		return nil, 0, err
	}
	if e, err = o.escrow(ctx); err != nil {
		return nil, 0, err
	}
	if err := o.chooseVote(e); err != nil {
		return nil, 0, err
	}
	err = o.register(func(r register.Register, old raftfsm.Predecessor) (err error) {
		if r != nil {
			generation, err = raftfsm.Replaceable(ctx, r, old)
		}
		return err
	})
	return e, generation, err
}

// chooseVote takes the old cluster's third vote where no other is wanted.
func (o *RestoreOptions) chooseVote(e *member.Escrow) error {
	if o.ThirdVote == "" {
		o.ThirdVote = member.ThirdVote(o.Backup.Manifest().ThirdVote)
	}
	if o.ThirdVote != member.ThirdVoteRegister {
		o.Register = ""
		return nil
	}
	if o.Register == "" && e != nil {
		o.Register = e.Register
	}
	if o.Register == "" {
		return futago.Errorf(futago.CodeInvalid, "the address of the third vote's register is unknown").
			WithAction("name it with --witness, or choose a third manager with --third")
	}
	return nil
}

// escrow returns the cluster's keys in the backup, nil without a passphrase.
func (o *RestoreOptions) escrow(ctx context.Context) (*member.Escrow, error) {
	b := o.Backup
	if o.Passphrase == "" {
		return nil, nil
	}
	if b.Keys() == nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the backup holds no keys").WithAction("restore it without a passphrase")
	}
	text, err := backup.OpenKeys(ctx, o.Passphrase, b.Manifest().ClusterID, b.Keys())
	if err != nil {
		return nil, err
	}
	var e member.Escrow
	if err := json.Unmarshal(text, &e); err != nil {
		return nil, futago.Errorf(futago.CodeCorrupt, "the backup's keys are damaged").Wrap(err)
	}
	return &e, nil
}

// fill puts the history into a directory, or leaves nothing of it there.
func (o *RestoreOptions) fill(ctx context.Context, d *member.Dir) (err error) {
	defer func() {
		if err == nil {
			return
		}
		for _, name := range []string{"state.db", "state.db-wal", "state.db-shm", "raft.db", "snapshots", "thirdvote.json", isolation.FileName} {
			err = errors.Join(err, os.RemoveAll(d.Path(name)))
		}
	}()
	path := d.Path("state.db")
	// What a killed restore has left.
	left, err := filepath.Glob(d.Path(".state.db.*.tmp"))
	if err != nil {
		return err
	}
	for _, name := range left {
		if err := os.Remove(name); err != nil {
			return err
		}
	}
	if err := atomicfile.Fill(path, 0o600, o.Backup.Database); err != nil {
		if errors.Is(err, syscall.ENOSPC) {
			err = futago.Errorf(futago.CodeStorageFull, "no space for the database in %s", d.Path()).WithAction("free space, then repeat").Wrap(err)
		}
		return err
	}
	adoption := store.Options{Path: path, ClusterID: d.Node().ClusterID, Version: version.Number, Logger: o.Logger}
	applied, err := store.Adopt(ctx, adoption, o.NoteDevice)
	if err != nil {
		return err
	}
	if !o.Unchecked {
		if err := store.Check(ctx, path); err != nil {
			return futago.Errorf(futago.CodeCorrupt, "the database was already damaged when the backup was taken").
				WithAction("restore another backup; if there is none, --unchecked restores this one without checks").Wrap(err)
		}
	}
	return o.register(func(r register.Register, old raftfsm.Predecessor) error {
		return raftfsm.Refound(ctx, d, applied, r, old)
	})
}

// register calls f with the third vote's register, nil where there is none.
func (o *RestoreOptions) register(f func(r register.Register, old raftfsm.Predecessor) error) error {
	m := o.Backup.Manifest()
	old := raftfsm.Predecessor{Addresses: m.Addresses}
	if o.Register == "" {
		return f(nil, old)
	}
	choice, err := registers.Decode(o.Register)
	if err != nil {
		return err
	}
	for _, text := range m.Directories {
		var id register.Identity
		if err := id.UnmarshalText([]byte(text)); err != nil {
			return futago.Errorf(futago.CodeCorrupt, "the backup's manifest is damaged").Wrap(err)
		}
		old.Directories = append(old.Directories, id)
	}
	r, err := choice.Open(registers.Options{Isolation: func() (thirdvote.Opened, error) {
		return isolation.OpenCopy(filepath.Join(o.Config.DataDir, isolation.FileName))
	}})
	if err != nil {
		return err
	}
	return errors.Join(f(r, old), r.Close())
}

// checkRoom wants room for the database and min_free.
func (o *RestoreOptions) checkRoom() error {
	dir := o.Config.DataDir
	free, err := freeBytes(dir)
	for errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir) // it is still to be made
		free, err = freeBytes(dir)
	}
	if err != nil {
		return err
	}
	if need := uint64(o.Backup.Manifest().DatabaseBytes) + uint64(o.Config.MinFree); free < need {
		return futago.Errorf(futago.CodeStorageFull, "%s has %d MiB free, and %d are needed", dir, free>>20, need>>20).
			WithAction("free space on that file system, or choose another data_dir")
	}
	return nil
}
