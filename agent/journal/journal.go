// Package journal keeps on the disk what an agent has in hand: for each run a directory
// with the order, who holds it, and its end. Whatever is killed, and when, the files say
// what is certain.
//
//	order          the run may not have started, and nobody has begun to start it
//	held-PID-…     the same file, renamed: this process alone may start it
//	command        the process that it started
//	end            the result, until a manager has committed it
//
// A rename has one winner, and needs no room on the disk. So a run is started once at the
// most, even when two processes try, and whoever wants to be sure that it never starts
// claims it, too.
//
// Shims outlive the agent that started them, so another version of the program may read and
// write the same files.
package journal

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// Order is what an agent has to do, and what it asks the managers before.
type Order struct {
	Run   futago.RunOrder `json:"run"`
	Start futago.RunStart `json:"start"`
	// KeepFiles is how many bytes of each stream stay on the disk while it runs, for those
	// who follow it.
	KeepFiles int64 `json:"keep_files"`
}

// Journal is the directory of one agent. Its methods are safe for concurrent use.
type Journal struct {
	dir  string
	lock *os.File
}

// runsDir is where the directories of the runs are. Users whose scripts are there may pass through.
const (
	runsDir = "runs"
	passing = 0o711
)

// Prepare makes the data directory when there is none, so that others cannot read what is
// in it.
func Prepare(dir string) error {
	err := makeDir(dir)
	if err == nil {
		err = protect(dir)
	}
	if err == nil {
		err = makeDir(filepath.Join(dir, runsDir))
	}
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "the data directory").Wrap(err).WithAction("run this as the user that owns it, or change data_dir")
	}
	return nil
}

// makeDir makes a directory when there is none. The umask is for files of people.
func makeDir(path string) error {
	if err := os.MkdirAll(path, passing); err != nil {
		return err
	}
	return os.Chmod(path, passing)
}

// lockPatience is how long the lock of an agent that was killed may outlive it: a process
// that it was just starting has its files until it is another program.
const lockPatience = 2 * time.Second

// Open takes the data directory for this process.
func Open(dir string) (*Journal, error) {
	if err := Prepare(dir); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	err = lock(f)
	for end := time.Now().Add(lockPatience); err != nil && time.Now().Before(end); err = lock(f) {
		time.Sleep(lockPatience / 40)
	}
	if err != nil {
		return nil, errors.Join(futago.Errorf(futago.CodeConflict, "%s is in use by another agent", dir).
			WithAction("stop that one first, or give this one a data_dir of its own").Wrap(err), f.Close())
	}
	return &Journal{dir: dir, lock: f}, nil
}

// Close lets another agent have the directory.
func (j *Journal) Close() error { return j.lock.Close() }

// Add notes an order before anything is done about it. An error with CodeStorageFull
// tells that there is no room.
func (j *Journal) Add(o Order) (*Run, error) {
	b, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(o.Run.Run))
	r := &Run{Order: o, dir: filepath.Join(j.dir, runsDir, hex.EncodeToString(sum[:16]))}
	if err = os.Mkdir(r.dir, passing); err == nil {
		if err = os.Chmod(r.dir, passing); err == nil {
			err = atomicfile.WriteSummed(r.path(orderFile), b, 0o600)
		}
		if err == nil {
			err = atomicfile.SyncDir(filepath.Dir(r.dir))
		}
		if err != nil {
			err = errors.Join(err, os.RemoveAll(r.dir))
		}
	}
	if errors.Is(err, syscall.ENOSPC) {
		err = futago.Errorf(futago.CodeStorageFull, "no space in %s", j.dir).WithAction("free up space on that file system").Wrap(err)
	}
	return r, err
}

// Runs returns all runs that are in a data directory. Those that cannot be read are in
// the error, and stay where they are.
func Runs(dir string) (all []*Run, err error) {
	dirs, err := os.ReadDir(filepath.Join(dir, runsDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, d := range dirs {
		r, lerr := Load(filepath.Join(dir, runsDir, d.Name()))
		if lerr == nil {
			all = append(all, r)
		} else if !errors.Is(lerr, fs.ErrNotExist) {
			err = errors.Join(err, lerr)
		}
	}
	return all, err
}

// Sweep removes what was left of runs that are over and reported.
func (j *Journal) Sweep() error {
	dirs, err := os.ReadDir(filepath.Join(j.dir, runsDir))
	for _, d := range dirs {
		path := filepath.Join(j.dir, runsDir, d.Name())
		if _, lerr := Load(path); errors.Is(lerr, fs.ErrNotExist) {
			err = errors.Join(err, os.RemoveAll(path))
		}
	}
	return err
}

// Run is the record of one run. Its methods are safe for concurrent use by several
// processes.
type Run struct {
	Order
	dir string
}

// Names of its files.
const (
	orderFile   = "order"
	heldPrefix  = "held-"
	commandFile = "command"
	endFile     = "end"
)

// Load reads the record in a directory; [fs.ErrNotExist] when there is none.
func Load(dir string) (*Run, error) {
	r := &Run{dir: dir}
	for end := time.Now().Add(renameTime); ; time.Sleep(renameTime / 20) {
		name, err := r.orderName()
		if err != nil {
			return nil, err
		}
		b, err := atomicfile.ReadSummed(r.path(name))
		if err == nil {
			return r, json.Unmarshal(b, &r.Order)
		}
		// Another process may claim it just now.
		if futago.CodeOf(err) == futago.CodeCorrupt || time.Now().After(end) {
			return r, err
		}
	}
}

// Dir is where the run's files are.
func (r *Run) Dir() string { return r.dir }

func (r *Run) path(name string) string { return filepath.Join(r.dir, name) }

// renameTime is how long a file that is being renamed may be hard to find or to open.
const renameTime = 200 * time.Millisecond

// orderName returns what the order's file is called now.
func (r *Run) orderName() (string, error) {
	for end := time.Now().Add(renameTime); ; time.Sleep(renameTime / 20) {
		if _, err := os.Lstat(r.path(orderFile)); err == nil {
			return orderFile, nil
		}
		files, err := os.ReadDir(r.dir)
		if err != nil {
			return "", err
		}
		for _, f := range files {
			if strings.HasPrefix(f.Name(), heldPrefix) {
				return f.Name(), nil
			}
		}
		if time.Now().After(end) {
			return "", fmt.Errorf("%s: %w", r.path(orderFile), fs.ErrNotExist)
		}
	}
}

// Claim reserves the start of the run for a process, and reports whether it was the first
// to ask. Only when there is no error, the claim holds after a power cut, too.
func (r *Run) Claim(by process.ID) (first bool, err error) {
	err = atomicfile.Rename(r.path(orderFile), r.path(fmt.Sprintf("%s%d-%s", heldPrefix, by.PID, by.Started)))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, atomicfile.SyncDir(r.dir)
}

// Holder returns the process that has claimed the run, and whether there is one.
func (r *Run) Holder() (id process.ID, claimed bool, err error) {
	name, err := r.orderName()
	if err != nil || name == orderFile {
		return id, false, err
	}
	pid, started, _ := strings.Cut(strings.TrimPrefix(name, heldPrefix), "-")
	id.Started = started
	id.PID, err = strconv.Atoi(pid)
	return id, true, err
}

// SetCommand notes which process the run is. A power cut ends that one, so the note need
// not outlast it.
func (r *Run) SetCommand(id process.ID) error {
	b, err := json.Marshal(id)
	if err != nil {
		return err
	}
	return os.WriteFile(r.path(commandFile), atomicfile.Summed(b), 0o600)
}

// Command returns the process that the run is, and whether one was noted.
func (r *Run) Command() (id process.ID, noted bool, err error) {
	b, err := atomicfile.ReadSummed(r.path(commandFile))
	switch {
	case errors.Is(err, fs.ErrNotExist), futago.CodeOf(err) == futago.CodeCorrupt: // nobody has flushed it
		return id, false, nil
	case err == nil:
		err = json.Unmarshal(b, &id)
	}
	return id, err == nil, err
}

// SetEnd keeps the result. [fs.ErrNotExist] tells that a manager has it already.
func (r *Run) SetEnd(res futago.RunResult) error {
	if _, err := r.orderName(); err != nil {
		return err
	}
	b, err := json.Marshal(res)
	if err != nil {
		return err
	}
	return atomicfile.WriteSummed(r.path(endFile), b, 0o600)
}

// End returns the result, and whether there is one. CodeCorrupt tells that it is damaged;
// after another error it may be read later.
func (r *Run) End() (res futago.RunResult, ended bool, err error) {
	b, err := atomicfile.ReadSummed(r.path(endFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return res, false, nil
	case err == nil:
		err = json.Unmarshal(b, &res)
	}
	return res, err == nil, err
}

// Forget removes the record: a manager has committed the result. What a system does not
// let go of yet, [Journal.Sweep] removes later.
func (r *Run) Forget() error {
	name, err := r.orderName()
	if err == nil {
		err = os.Remove(r.path(name)) // first: without it the rest means nothing
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	_ = os.RemoveAll(r.dir)
	return nil
}
