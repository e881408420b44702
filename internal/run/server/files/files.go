// Package files keeps at a manager what transfers of files have under way: for each run
// that sends, a directory with the parts that it has brought. A part has its SHA-256 as its
// name, and is there whole or not at all. What else stands in a directory is the run's list
// of them, which nobody here reads.
//
// It knows neither the other manager nor who may do what.
package files

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/text/lazy"
)

// List is the name of the only part that is not called by its SHA-256.
const List = "list"

// Options are what Open needs.
type Options struct {
	Dir string
	// Limit is how many bytes there may be in all.
	Limit int64
	// Room returns an error when the file system has no room for so many bytes more.
	Room func(bytes int64) error
}

// Store is safe for concurrent use.
type Store struct {
	o    Options
	disk *atomicfile.Disk

	mu      sync.Mutex       // guards what follows
	runs    map[string]share // by name
	refused uint64
}

// share is what a run has of the room, in bytes.
type share struct {
	here  int64 // with what is being written
	whole int64 // what it has said to bring in all; 0 once it has
}

// claim is what nobody else can have.
func (s share) claim() int64 { return max(s.here, s.whole) }

// Open takes up what is there from before.
func Open(o Options) (*Store, error) {
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, err
	}
	s := &Store{o: o, disk: atomicfile.OS(), runs: map[string]share{}}
	// One at a time: the replicated log is on the same disk, and must not wait behind many.
	var flushing sync.Mutex
	s.disk.Sync = func(f *os.File) error {
		flushing.Lock()
		defer flushing.Unlock()
		return f.Sync()
	}
	runs, err := os.ReadDir(o.Dir)
	if err != nil {
		return nil, err
	}
	for _, run := range runs {
		if !run.IsDir() || !runName.MatchString(run.Name()) {
			continue // not ours, such as the lost+found of a file system
		}
		broken, err := filepath.Glob(filepath.Join(o.Dir, run.Name(), ".*.tmp"))
		for _, path := range broken { // writes that broke off
			err = errors.Join(err, os.Remove(path))
		}
		if err == nil {
			err = s.count(run.Name())
		}
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// count works out how much a run has here, while nothing comes for it.
func (s *Store) count(run string) error {
	entries, err := os.ReadDir(filepath.Join(s.o.Dir, run))
	size := int64(0)
	for _, e := range entries {
		info, ierr := e.Info()
		if ierr != nil {
			return ierr
		}
		size += info.Size()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs[run] = share{here: size}
	return err
}

// Names of runs and parts become names of files, and may come from other hosts.
var (
	runName  = lazy.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@~:-]{0,254}$`)
	partName = lazy.MustCompile(`^([0-9a-f]{64}|` + List + `)$`)
)

func (s *Store) path(run, part string) (string, error) {
	if !runName.MatchString(run) || !partName.MatchString(part) {
		return "", futago.Errorf(futago.CodeInvalid, "%.80q of run %.300q is not a part of a transfer", part, run)
	}
	return filepath.Join(s.o.Dir, run, part), nil
}

// Put keeps a part of size bytes, and returns when it survives a power cut. Whole is how
// much the run is going to bring in all: if there is no room for that beside what others bring,
// the first part is refused already, with CodeStorageFull.
func (s *Store) Put(run, part string, size, whole int64, r io.Reader) error {
	path, err := s.path(run, part)
	if err != nil {
		return err
	}
	if size < 0 || size > futago.MaxFilePart {
		return futago.Errorf(futago.CodeInvalid, "%d bytes is not a valid part size", size)
	}
	if info, err := os.Stat(path); err == nil && part != List && info.Size() == size {
		return nil // it comes again, for its answer was lost
	}
	if err := s.reserve(run, part, size, whole); err != nil {
		return err
	}
	if err = os.Mkdir(filepath.Dir(path), 0o700); err == nil {
		err = atomicfile.SyncDir(s.o.Dir)
	} else if errors.Is(err, fs.ErrExist) {
		err = nil
	}
	if err == nil {
		err = s.fill(path, part, size, r)
	}
	switch {
	case err != nil:
		s.mu.Lock()
		defer s.mu.Unlock()
		has := s.runs[run]
		has.here -= size
		s.runs[run] = has
	case part == List: // the last one; some may have come twice at the same time
		return s.count(run)
	}
	return err
}

func (s *Store) fill(path, part string, size int64, r io.Reader) error {
	return s.disk.Fill(path, 0o600, func(w io.Writer) error {
		sum := sha256.New()
		n, err := io.Copy(io.MultiWriter(w, sum), io.LimitReader(r, size+1))
		if err != nil {
			return err
		}
		if n != size || part != List && hex.EncodeToString(sum.Sum(nil)) != part {
			return futago.Errorf(futago.CodeUnavailable, "a file part failed its checksum").WithAction("send it again")
		}
		return nil
	})
}

// jobOf is what the names of all runs of one job of a session begin with.
func jobOf(run string) string {
	if i := strings.LastIndexByte(run, '~'); i >= 0 {
		return run[:i]
	}
	return run
}

// reserve counts a part before it is written. The list comes when all else is there, and is small: it is not refused for the limit.
func (s *Store) reserve(run, part string, size, whole int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, r := range s.runs {
		if name != run && jobOf(name) == jobOf(run) { // which begins anew, and brings no more by that one
			s.runs[name] = share{here: r.here}
		}
	}
	has := s.runs[run]
	now := share{has.here + size, max(has.whole, whole)}
	here, claimed := s.used()
	claimed += now.claim() - has.claim()
	err := s.o.Room(claimed - here)
	if err == nil && part != List && claimed > s.o.Limit {
		err = futago.Errorf(futago.CodeStorageFull, "no space for %d MiB of files: other transfers have reserved %d of %d MiB here",
			now.claim()>>20, (claimed-now.claim())>>20, s.o.Limit>>20).
			WithAction("wait for other transfers to finish, or raise max_bytes under [transfers] in futago.toml")
	}
	if err != nil {
		s.refused++
		return err
	}
	s.runs[run] = now
	return nil
}

// used returns how much there is, and how much of the room is taken. It is called with mu held.
func (s *Store) used() (here, claimed int64) {
	for _, r := range s.runs {
		here += r.here
		claimed += r.claim()
	}
	return here, claimed
}

// Open opens a part. It fails with CodeNotFound when it is not here.
func (s *Store) Open(run, part string) (*os.File, error) {
	path, err := s.path(run, part)
	if err != nil {
		return nil, err
	}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, futago.Errorf(futago.CodeNotFound, "the files of run %s are not here", run)
	}
	return f, err
}

// Parts returns the names of all parts, by run. Lists come last: who copies the parts in
// this order never has one without what it names.
func (s *Store) Parts() (map[string][]string, error) {
	all := map[string][]string{}
	for _, run := range s.Runs() {
		entries, err := os.ReadDir(filepath.Join(s.o.Dir, run))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, e := range entries { // sorted, and digits and a to f come before "list"
			if partName.MatchString(e.Name()) {
				all[run] = append(all[run], e.Name())
			}
		}
	}
	return all, nil
}

// Runs returns the runs that have something here.
func (s *Store) Runs() (runs []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for run := range s.runs {
		runs = append(runs, run)
	}
	slices.Sort(runs)
	return runs
}

// Changed is when something last came for a run; zero when it has nothing here.
func (s *Store) Changed(run string) time.Time {
	info, err := os.Stat(filepath.Join(s.o.Dir, run))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// Remove removes all that a run has brought. Nothing may come for it any more.
func (s *Store) Remove(run string) error {
	if _, err := s.path(run, List); err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(s.o.Dir, run)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.runs, run)
	return nil
}

// Status tells how much there is.
func (s *Store) Status() futago.TransferStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	here, _ := s.used()
	return futago.TransferStatus{Bytes: here, LimitBytes: s.o.Limit, Refused: s.refused}
}
