package replay

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/store"
)

// Cluster is the one that went on: its REST API, as package client has it.
type Cluster interface {
	Status(ctx context.Context) (futago.ClusterStatus, error)
	Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error)
	Milestone(ctx context.Context, entry uint64) (futago.Milestone, error)
	Switch(ctx context.Context, term uint64) (futago.Switch, error)
	Replays(ctx context.Context) ([]futago.Replay, error)
	Replay(ctx context.Context, b futago.ReplayBatch) error
	Get(ctx context.Context, path string, query url.Values, out any) error
}

// History is one that the cluster went on without, brought to its end.
type History struct {
	// Path is where it lies: a data directory or a backup.
	Path string
	// ID identifies the data directory, Member is the manager that wrote it.
	ID      string
	Member  futago.MemberID
	Cluster string // name
	// Shared is the last milestone that the cluster has too. Its Entry is 0 when the
	// beginning is all that is shared.
	Shared futago.Milestone
	// Changes are the settings that were written after Shared, by what they
	// are of; nil when the log does not reach back so far.
	Changes map[string]Change

	mu       sync.Mutex // guards problems
	problems []string

	dir   *member.Dir // nil for a backup
	work  string      // "" before this process has the right to it
	store *store.Store
	first uint64 // the first event that may differ
	lock  *os.File

	page, step int // the constants pageEvents and stepEvents; tests make them small
}

// Problems are what could not be read of the history, in sentences.
func (h *History) Problems() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.problems)
}

func (h *History) problem(text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.problems = append(h.problems, text)
}

// Change tells who wrote a setting last, and when.
type Change struct {
	By string
	At time.Time
}

// workSuffix names the directory for the copy, beside the history itself.
const workSuffix = ".replay-work"

// Open reads the history in a data directory or a backup at path, as far as the
// cluster does not share it. It takes room beside path for that part; for a
// backup, for the whole database. The caller closes the History.
func Open(ctx context.Context, path string, c Cluster, log *slog.Logger) (_ *History, err error) {
	if path, err = filepath.Abs(path); err != nil {
		return nil, err
	}
	h := &History{Path: path, page: pageEvents, step: stepEvents}
	defer func() {
		if err != nil {
			err = errors.Join(err, h.Close())
		}
	}()
	database := filepath.Join(path, "state.db")
	fi, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, futago.Errorf(futago.CodeNotFound, "%s does not exist", path).
			WithAction("name the data directory that was moved away, or a backup of that manager").Wrap(err)
	case fi.IsDir():
		if h.dir, err = member.Open(path); err != nil {
			return nil, err
		}
		n := h.dir.Node()
		h.ID, h.Member, h.Cluster = n.Directory, n.Member, n.ClusterName
		if _, err := os.Stat(database); errors.Is(err, fs.ErrNotExist) {
			return nil, futago.Errorf(futago.CodeNotFound, "manager %s has no database in %s", h.Member, path)
		}
		// A controller goes on receiving into the spool when its manager has stopped.
		if err := h.take(h.dir.Path("spool", "lock")); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		err = h.prepare()
	default:
		database, err = h.unpack()
	}
	if err != nil {
		return nil, err
	}
	past, err := store.OpenPast(ctx, database)
	if err != nil {
		return nil, err
	}
	err = h.part(ctx, past, c)
	if err = errors.Join(err, past.Close()); err != nil {
		return nil, err
	}
	if h.store, err = store.Open(ctx, store.Options{Path: h.copy(), Readers: 1, Logger: log}); err != nil {
		return nil, err
	}
	if h.dir != nil {
		err = h.finish(ctx, past.Applied, log)
	}
	return h, err
}

// copy is the database that holds the part which is not shared.
func (h *History) copy() string { return filepath.Join(h.work, "history.db") }

// take locks a file until Close.
func (h *History) take(path string) (err error) {
	if h.lock, err = os.Open(path); err != nil {
		return err
	}
	if err := unix.Flock(int(h.lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return futago.Errorf(futago.CodeConflict, "%s is in use by another process", h.Path).
			WithAction("stop that process first (fuser %s)", path).Wrap(err)
	}
	return nil
}

// prepare makes an empty directory to work in. What lies there is of a run that
// was killed: whoever runs holds a lock.
func (h *History) prepare() error {
	h.work = h.Path + workSuffix
	if err := os.RemoveAll(h.work); err != nil {
		return err
	}
	if err := os.Mkdir(h.work, 0o700); err != nil {
		return futago.Errorf(futago.CodeInvalid, "there must be free space beside %s", h.Path).
			WithAction("run this as a user who may write there, or move it").Wrap(err)
	}
	return nil
}

// unpack takes the database out of a backup and returns where it is.
func (h *History) unpack() (database string, err error) {
	if err := h.take(h.Path); err != nil {
		return "", err
	}
	r, err := backup.NewReader(h.lock)
	if err != nil {
		return "", err
	}
	m := r.Manifest()
	if len(m.Directories) == 0 {
		return "", futago.Errorf(futago.CodeCorrupt, "the backup does not identify its cluster and member")
	}
	h.ID, h.Member, h.Cluster = m.Directories[0], m.MadeBy, m.ClusterName // the maker's own comes first
	if err := h.prepare(); err != nil {
		return "", err
	}
	database = filepath.Join(h.work, "state.db")
	f, err := os.OpenFile(database, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return "", err
	}
	return database, errors.Join(r.Database(f), f.Close())
}

// part finds where the histories part, and copies what follows.
func (h *History) part(ctx context.Context, past *store.Past, c Cluster) error {
	list, err := past.Milestones(ctx)
	if err != nil {
		return err
	}
	if h.Shared, err = lost.LastShared(ctx, c, list); err != nil {
		return err
	}
	h.first = max(h.Shared.NextEvent, 1)
	if h.Shared.Entry == 0 {
		// Only the cluster's id tells that both began as one.
		st, err := c.Status(ctx)
		if err != nil {
			return err
		}
		if st.ClusterID != past.ClusterID {
			return futago.Errorf(futago.CodeConflict, "%s belongs to cluster %q, and cluster %q shares no entry with it", h.Path, h.Cluster, st.ClusterName).
				WithAction("name a manager of the right cluster with --api")
		}
	} else {
		// Events of the last moments before may have got copies since.
		before, err := past.EventBefore(ctx, h.first, h.Shared.At.Add(-lookBack).UnixNano())
		if err != nil {
			return err
		}
		h.first = before + 1
	}
	// The de-duplication needs the events that are open.
	return past.Excerpt(ctx, h.copy(), min(h.first, max(past.Applied.Horizon, 1)))
}

// lookBack is how long an event is looked at after its arrival, for copies that
// came when the histories had parted.
const lookBack = 2 * time.Minute

// Close removes the copy and lets go of the history.
func (h *History) Close() error {
	var errs []error
	if h.store != nil {
		errs = append(errs, h.store.Close())
	}
	if h.work != "" {
		errs = append(errs, os.RemoveAll(h.work))
	}
	if h.dir != nil {
		errs = append(errs, h.dir.Close())
	}
	if h.lock != nil {
		errs = append(errs, h.lock.Close())
	}
	return errors.Join(errs...)
}
