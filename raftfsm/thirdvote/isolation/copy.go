package isolation

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// FileName is that of a manager's copy in its data directory.
const FileName = "isolation.json"

const format = 1

// file is the content of the copy's file.
type file struct {
	Format int `json:"format"`
	rules.Copy
	// Since is when the manager went on alone; zero while it is not.
	Since time.Time `json:"since,omitzero"`
}

// cell is this manager's copy: on its disk, and in memory to be read.
type cell struct {
	path string
	disk *atomicfile.Disk
	now  func() time.Time
	// free has one element while nobody writes. A disk that hangs keeps it.
	free chan struct{}

	mu      sync.Mutex // guards what follows
	file    file
	writing rules.Copy // what is being written, if anything is, since begun
	begun   time.Time
	unsure  bool // the last write failed: the disk has file, or writing
}

// openCell reads the copy. A file that does not exist is an empty one; a damaged one
// is CodeCorrupt: whether this manager went on alone is not known any more.
func openCell(path string, disk *atomicfile.Disk, now func() time.Time) (*cell, error) {
	c := &cell{path: path, disk: disk, now: now, free: make(chan struct{}, 1)}
	c.free <- struct{}{}
	const action = "if the other manager works, move this data directory away and join again; else read about futago seize in futago help third-vote"
	b, err := atomicfile.ReadSummed(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return c, nil
	case futago.CodeOf(err) == futago.CodeCorrupt:
		return nil, futago.Errorf(futago.CodeCorrupt, "this manager's copy of the third vote is damaged").Wrap(err).WithAction(action)
	case err != nil:
		return nil, futago.Errorf(futago.CodeInternal, "this manager's copy of the third vote cannot be read").Wrap(err)
	}
	switch err := json.Unmarshal(b, &c.file); {
	case err != nil:
		return nil, futago.Errorf(futago.CodeCorrupt, "file %s is damaged", path).Wrap(err).WithAction(action)
	case c.file.Format != format:
		return nil, futago.Errorf(futago.CodeIncompatible, "file %s has format %d", path, c.file.Format).
			WithAction("start the version that wrote it, or a newer one")
	}
	return c, nil
}

// errHangs: the copy is being written, for longer than the caller waits.
var errHangs = errors.New("the disk does not answer, or the host is overloaded")

// get returns the copy, once it is certain.
func (c *cell) get(ctx context.Context) (rules.Copy, error) {
	select {
	case <-c.free:
	case <-ctx.Done():
		return rules.Copy{}, errHangs
	}
	c.mu.Lock()
	f, unsure := c.file, c.unsure
	c.mu.Unlock()
	if unsure {
		return f.Copy, c.write(ctx, f)
	}
	c.free <- struct{}{}
	return f.Copy, nil
}

// peek returns the copy as it was written last.
func (c *cell) peek() rules.Copy {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.file.Copy
}

// since is when this manager went on alone.
func (c *cell) since() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.file.Since
}

// swap writes next over old, durably, and returns what is there afterwards: something
// else if the copy was not old, or if may says no at the last moment. A write whose
// result is not awaited, or that fails, may have taken effect.
func (c *cell) swap(ctx context.Context, old, next rules.Copy, may func() bool) (rules.Copy, error) {
	select {
	case <-c.free:
	case <-ctx.Done():
		return rules.Copy{}, errHangs
	}
	c.mu.Lock()
	f := file{Format: format, Copy: next, Since: c.file.Since}
	same := c.file.Copy == old
	c.mu.Unlock()
	if !same || may != nil && !may() {
		c.free <- struct{}{}
		return c.get(ctx)
	}
	switch {
	case next.Standing == rules.Together:
		f.Since = time.Time{}
	case f.Since.IsZero():
		f.Since = c.now().UTC().Truncate(time.Second)
	}
	return next, c.write(ctx, f)
}

// write writes the file, and frees the cell when that is done, however long it takes.
func (c *cell) write(ctx context.Context, f file) error {
	c.mu.Lock()
	c.writing, c.begun = f.Copy, time.Now()
	c.mu.Unlock()
	written := make(chan error, 1)
	go func() {
		b, err := json.Marshal(f)
		if err == nil {
			err = c.disk.ReplaceSummed(c.path, b, 0o600)
		}
		c.mu.Lock()
		if c.unsure = err != nil; !c.unsure {
			c.file, c.writing = f, rules.Copy{}
		}
		c.begun = time.Time{}
		c.mu.Unlock()
		c.free <- struct{}{}
		written <- err
	}()
	select {
	case err := <-written:
		if err != nil {
			return futago.Errorf(futago.CodeStorageFull, "file %s cannot be written", c.path).Wrap(err).
				WithAction("check the disk of this manager, and free some space")
		}
		return nil
	case <-ctx.Done():
		return errHangs
	}
}

// patience is how much of a time is left for a write under way.
func (c *cell) patience(all time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.begun.IsZero() {
		return all
	}
	return max(all-time.Since(c.begun), 0)
}

// together reports whether the copy stands together with the other one's, whatever
// becomes of a write under way.
func (c *cell) together() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.file.Standing == rules.Together && c.writing.Standing == rules.Together
}

// Forget has a stopped manager take the other one's copy when they meet, whatever its
// own says: the other one has seized the record. Path is that of its copy.
func Forget(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return futago.Errorf(futago.CodeInternal, "this manager's copy of the third vote cannot be removed").Wrap(err)
	}
	return nil
}
