// Package disk looks whether a disk still takes data and gives it back.
package disk

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// File is the name of the one file that a probe keeps in its directory, unless it has
// another one. It is empty between looks, except for that of [InPlace].
const File = "disk.probe"

// blockSize is a page, which every common disk takes as a unit.
const blockSize = 4096

// Probe writes to a disk, and reads back what the disk has, not the page cache.
type Probe struct {
	// Dir is a directory on the disk.
	Dir string
	// File is the name of the probe's file there, "" for [File]. Two probes must not have the
	// same one.
	File string

	keepsBlock bool // see [InPlace]

	mu   sync.Mutex // guards last
	last *access    // nil before the first look
}

// Look writes a block of new content, flushes it, reads it back and gives its
// room free again. So it meets a full disk as well, as far as this user is
// concerned: for root, many file systems keep a reserve.
//
// Calls to a disk that hangs cannot be interrupted, not even by killing the
// process. Look returns with ctx all the same, and leaves a goroutine with its
// thread behind until the disk answers. As long as it is there, the disk is not
// asked again: further looks fail at once, and say for how long it has hung.
func (p *Probe) Look(ctx context.Context) error {
	p.mu.Lock()
	a := p.last
	if a != nil && !a.over() {
		p.mu.Unlock()
		return a.hangs(p.Dir)
	}
	a = &access{began: time.Now(), done: make(chan struct{}), keepsBlock: p.keepsBlock}
	if p.last != nil && p.last.err == nil {
		a.allocated = p.last.allocated
	}
	p.last = a
	p.mu.Unlock()
	go func() {
		defer close(a.done)
		a.err = a.run(p.path())
	}()
	select {
	case <-a.done:
		return p.explain(a.err)
	case <-ctx.Done():
		return a.hangs(p.Dir)
	}
}

func (p *Probe) path() string { return filepath.Join(p.Dir, cmp.Or(p.File, File)) }

// access is one exchange with the disk.
type access struct {
	began time.Time
	step  atomic.Value // string: what it waits for
	done  chan struct{}
	err   error // valid after done

	keepsBlock bool
	// allocated is when this or an earlier access last allocated a block, with no failure since.
	allocated time.Time
}

func (a *access) over() bool {
	select {
	case <-a.done:
		return true
	default:
		return false
	}
}

func (a *access) hangs(dir string) error {
	step, _ := a.step.Load().(string)
	return futago.Errorf(futago.CodeUnavailable, "the disk of %s has not answered for %s (%s)", dir, network.Waited(time.Since(a.began)), step).
		WithAction("check the disk, its cable and its controller: dmesg; processes that wait for it cannot be killed")
}

// errForeign: the file is not one that a probe made. In a directory that another
// user may write, it could lead to any file of this host.
var errForeign = errors.New("it is a link, or not a regular file")

// errChanged: what came back is not what was written.
var errChanged = errors.New("the block read back differs from the one written")

func (a *access) run(path string) error {
	err := a.exchange(path, unix.O_DIRECT)
	if errors.Is(err, unix.EINVAL) { // not on this file system, or not in such small blocks
		err = a.exchange(path, 0)
	}
	return err
}

// exchange opens the file anew each time, for a directory can be moved or
// covered by a mount. Without direct, the page cache is asked to forget the block
// before it is read.
func (a *access) exchange(path string, direct int) error {
	a.step.Store("open")
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|unix.O_NOFOLLOW|direct, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	var st unix.Stat_t
	if err := unix.Fstat(int(f.Fd()), &st); err != nil {
		return err
	}
	if st.Mode&unix.S_IFMT != unix.S_IFREG || st.Nlink != 1 {
		return errForeign
	}

	// Direct access wants whole pages, which only a mapping promises.
	pages, err := unix.Mmap(-1, 0, 2*blockSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Munmap(pages) }()
	out, in := pages[:blockSize], pages[blockSize:]
	_, _ = rand.Read(out) // it never fails
	a.step.Store("write")
	p := a.planOf(f, st.Size)
	if _, err := f.WriteAt(out, p.offset); err != nil {
		return err
	}
	a.step.Store("flush")
	if err := p.flush(f); err != nil {
		return err
	}
	a.step.Store("read")
	if direct == 0 {
		if err := unix.Fadvise(int(f.Fd()), p.offset, blockSize, unix.FADV_DONTNEED); err != nil {
			return err
		}
	}
	if _, err := f.ReadAt(in, p.offset); err != nil {
		return err
	}
	if !bytes.Equal(in, out) {
		return errChanged
	}
	if !p.allocates {
		return nil
	}
	a.allocated = a.began
	a.step.Store("truncate")
	return f.Truncate(p.keep)
}

// explain puts an error of the system into an operator's words.
func (p *Probe) explain(err error) error {
	dir := p.Dir
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errChanged):
		return futago.Errorf(futago.CodeCorrupt, "the disk of %s returned different data than was written", dir).
			WithAction("the disk is unreliable: replace it")
	case errors.Is(err, unix.ENOSPC), errors.Is(err, unix.EDQUOT):
		return futago.Errorf(futago.CodeStorageFull, "the disk of %s is full", dir).Wrap(err).
			WithAction("free space on that file system")
	case errors.Is(err, unix.EROFS):
		return futago.Errorf(futago.CodeUnavailable, "the file system of %s is read-only", dir).Wrap(err).
			WithAction("an error may have caused this: see dmesg, check the file system, remount it")
	case errors.Is(err, fs.ErrNotExist):
		return futago.Errorf(futago.CodeNotFound, "%s does not exist", dir).Wrap(err).
			WithAction("check whether its file system is mounted")
	case errors.Is(err, errForeign), errors.Is(err, unix.ELOOP), errors.Is(err, fs.ErrPermission):
		return futago.Errorf(futago.CodeForbidden, "%s cannot be used to check the disk", p.path()).Wrap(err).
			WithAction("check who created it and who owns its directory, then remove it")
	default:
		return futago.Errorf(futago.CodeUnavailable, "the disk of %s fails", dir).Wrap(err).
			WithAction("check the disk (dmesg, smartctl) and replace it")
	}
}
