package logs

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/run/runlog"
)

const (
	// blockBytes is the least that a file counts for the quota.
	blockBytes = 4 << 10
	// horizonFile has the newest run whose log was deleted for the quota.
	horizonFile = "horizon"
	// recordingDir has the recordings of the runs that this manager supervises.
	recordingDir = "recording"
)

// key names a log. A restored cluster may use a run's ID again, so it has a digest of the run's name and grant too.
type key struct{ run, digest uint64 }

func keyOf(r *futago.Run) key {
	sum := sha256.Sum256([]byte(r.Name + " " + r.Request))
	return key{r.ID, binary.BigEndian.Uint64(sum[:])}
}

func (k key) String() string { return fmt.Sprintf("%016x-%016x", k.run, k.digest) }

func parseKey(name string) (k key, valid bool) {
	_, err := fmt.Sscanf(name, "%16x-%16x", &k.run, &k.digest)
	return k, err == nil && k.String() == name
}

// stored is a log on the disk.
type stored struct {
	key
	bytes int64
	// arrival numbers the logs in the order in which this process has learned of them.
	arrival uint64
}

// disk is this manager's directory of logs. Its methods are safe for concurrent use.
type disk struct {
	dir   string
	files *atomicfile.Disk

	mu       sync.Mutex
	logs     []stored // the oldest run first
	bytes    int64
	arrivals uint64
	horizon  uint64
}

func openDisk(dir string) (*disk, error) {
	d := &disk{dir: dir, files: atomicfile.OS()}
	var flushing sync.Mutex // the Raft log must not wait behind many flushes
	d.files.Sync = func(f *os.File) error {
		flushing.Lock()
		defer flushing.Unlock()
		return f.Sync()
	}
	leftovers, _ := filepath.Glob(filepath.Join(dir, ".*.tmp")) // a directory that breaks the pattern keeps them
	for _, path := range append(leftovers, filepath.Join(dir, recordingDir)) {
		if err := os.RemoveAll(path); err != nil {
			return nil, err
		}
	}
	entries, err := os.ReadDir(dir) // sorted
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		k, valid := parseKey(e.Name())
		info, err := e.Info()
		if valid && err == nil {
			d.add(k, info.Size())
		}
	}
	text, _ := os.ReadFile(filepath.Join(dir, horizonFile)) //nolint:gosec // without it, nothing was deleted
	d.horizon, _ = strconv.ParseUint(string(text), 10, 64)
	return d, nil
}

func (d *disk) path(k key) string { return filepath.Join(d.dir, k.String()) }

// find needs mu.
func (d *disk) find(k key) (int, bool) {
	return slices.BinarySearchFunc(d.logs, k, func(s stored, k key) int {
		return cmp.Or(cmp.Compare(s.run, k.run), cmp.Compare(s.digest, k.digest))
	})
}

func (d *disk) has(k key) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, found := d.find(k)
	return found
}

// deleted reports whether the quota has cost a log as new as this one.
func (d *disk) deleted(k key) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return k.run <= d.horizon
}

func (d *disk) add(k key, size int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	i, found := d.find(k)
	if found {
		return
	}
	d.arrivals++
	s := stored{k, max(size, blockBytes), d.arrivals}
	d.logs = slices.Insert(d.logs, i, s)
	d.bytes += s.bytes
}

// put stores what fill writes, and returns once that is flushed.
func (d *disk) put(k key, fill func(io.Writer) error) error {
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return err
	}
	if err := d.files.Fill(d.path(k), 0o600, fill); err != nil {
		return err
	}
	info, err := os.Stat(d.path(k))
	if err != nil {
		return err
	}
	d.add(k, info.Size())
	return nil
}

func (d *disk) remove(k key) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	i, found := d.find(k)
	if !found {
		return nil
	}
	return d.removeAt(i)
}

// removeAt needs mu.
func (d *disk) removeAt(i int) error {
	err := os.Remove(d.path(d.logs[i].key))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	d.bytes -= d.logs[i].bytes
	if i == 0 {
		d.logs = d.logs[1:]
	} else {
		d.logs = slices.Delete(d.logs, i, i+1)
	}
	return nil
}

// fit deletes the oldest logs until the rest are within a quota.
func (d *disk) fit(quota int64) (err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before := d.horizon
	for err == nil && d.bytes > quota {
		d.horizon = max(d.horizon, d.logs[0].run)
		err = d.removeAt(0)
	}
	if d.horizon == before {
		return err
	}
	return errors.Join(err, os.WriteFile(filepath.Join(d.dir, horizonFile), strconv.AppendUint(nil, d.horizon, 10), 0o600))
}

func (d *disk) oldest() (key, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.logs) == 0 {
		return key{}, false
	}
	return d.logs[0].key, true
}

// since returns the first logs that have arrived after a number, in the order of their arrival.
func (d *disk) since(arrival uint64, limit int) (list []stored) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if arrival >= d.arrivals {
		return nil
	}
	for _, s := range d.logs {
		if s.arrival > arrival {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b stored) int { return cmp.Compare(a.arrival, b.arrival) })
	return list[:min(len(list), limit)]
}

// open returns a log that has been read to its end once, so that its checksum holds.
func (d *disk) open(k key) (*os.File, error) {
	f, err := os.Open(d.path(k))
	if err != nil {
		return nil, err
	}
	err = runlog.Read(f, func(futago.OutputPart) error { return nil })
	if err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}
