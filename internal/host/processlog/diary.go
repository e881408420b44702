// Package processlog keeps what the processes of a host logged of note, in files of
// bounded size in the data directory, so that the hours before a fault can be
// read after it: without a log server, after a crash of the process, and together with
// the other manager's.
//
// Each process has files of its own, diary/NAME.jsonl and the one before it,
// diary/NAME.old.jsonl, with one JSON object on each line, as [slog.JSONHandler]
// writes it. [Read] merges those of all processes.
package processlog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// DefaultLimit is how many bytes a process keeps: some weeks of a quiet cluster,
// and hours of a very unquiet one.
const DefaultLimit = 8 << 20

const (
	folder     = "diary"
	suffix     = ".jsonl"
	oldSuffix  = ".old.jsonl"
	queueLimit = 1024 // records that wait for the disk
)

// patience is how long whoever logs waits for the disk, so that the last word
// before a crash is kept; not again while the disk hangs.
const patience = 5 * time.Millisecond

// entry is a record on its way to the file.
type entry struct {
	text    []byte
	written chan struct{} // closed when it is, or is given up
}

// Diary writes one process's files. Its methods are safe for concurrent use.
type Diary struct {
	root  *os.Root // of the data directory
	name  string
	limit int64

	queue   chan entry
	dropped atomic.Uint64
	hangs   atomic.Bool  // the disk did not take a record in time
	mu      sync.RWMutex // held for writing by Close
	closed  bool
	writing sync.WaitGroup

	// What follows belongs to the writing goroutine.
	file *os.File
	size int64
	told uint64 // of dropped, what the file says
}

// Open begins or continues the diary of the process called name in the data
// directory dir, of at most limit bytes. No two processes may use one name at a
// time.
func Open(dir, name string, limit int64) (*Diary, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("diary: %w", err)
	}
	d := &Diary{root: root, name: name, limit: limit, queue: make(chan entry, queueLimit)}
	if err = makeFolder(root); err == nil {
		err = d.open()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("diary: %w", err), root.Close())
	}
	d.writing.Go(d.write)
	d.takeCrash()
	return d, nil
}

// makeFolder makes the folder for all processes: whoever comes first, it belongs to
// the owner of the data directory.
func makeFolder(root *os.Root) error {
	if err := root.Mkdir(folder, 0o700); errors.Is(err, fs.ErrExist) {
		return nil
	} else if err != nil {
		return err
	}
	fi, err := root.Stat(".")
	if err != nil {
		return err
	}
	st, ok := fi.Sys().(*syscall.Stat_t)
	if !ok || int(st.Uid) == os.Geteuid() {
		return nil
	}
	return root.Lchown(folder, int(st.Uid), int(st.Gid))
}

// Handler hands records to next and keeps those of level Info and above, whatever
// next leaves out. A disk that hangs holds up nobody for longer than patience,
// for who logs may be Raft's own heartbeat.
func (d *Diary) Handler(next slog.Handler) slog.Handler {
	return slog.NewMultiHandler(next, slog.NewJSONHandler(line{d}, &slog.HandlerOptions{Level: slog.LevelInfo}))
}

// line takes one record at a time, which is how [slog.JSONHandler] writes.
type line struct{ d *Diary }

func (l line) Write(p []byte) (int, error) {
	d := l.d
	d.mu.RLock()
	defer d.mu.RUnlock()
	e := entry{bytes.Clone(p), make(chan struct{})}
	if d.closed {
		d.dropped.Add(1)
		return len(p), nil
	}
	select {
	case d.queue <- e:
	default:
		d.dropped.Add(1)
		return len(p), nil
	}
	if !d.hangs.Load() {
		t := time.NewTimer(patience)
		defer t.Stop()
		select {
		case <-e.written:
		case <-t.C:
			d.hangs.Store(true)
		}
	}
	return len(p), nil
}

// Queue tells how many records wait for the disk, how many may, and how many were
// lost since the start because they could not be written in time or at all.
func (d *Diary) Queue() (depth, limit int, dropped uint64) {
	return len(d.queue), queueLimit, d.dropped.Load()
}

// Close writes what waits. What is logged afterwards is not kept.
func (d *Diary) Close() error {
	d.mu.Lock()
	if d.closed {
		d.mu.Unlock()
		return nil
	}
	d.closed = true
	close(d.queue)
	d.mu.Unlock()
	d.writing.Wait()
	var err error
	if d.file != nil {
		err = d.file.Close()
	}
	return errors.Join(err, d.root.Close())
}

// write runs until the queue is closed. A record that cannot be written is
// counted: there is nobody left to tell.
func (d *Diary) write() {
	for e := range d.queue {
		if n := d.dropped.Load(); n > d.told {
			if d.put(lost(n - d.told)) {
				d.told = n
			}
		}
		if !d.put(e.text) {
			d.dropped.Add(1)
		}
		d.hangs.Store(false)
		close(e.written)
	}
}

// lost is the record that stands for n others.
func lost(n uint64) []byte {
	var b bytes.Buffer
	r := slog.NewRecord(time.Now(), slog.LevelWarn, "records are missing here", 0)
	r.AddAttrs(slog.String("component", "diary"), slog.Uint64("dropped", n))
	_ = slog.NewJSONHandler(&b, nil).Handle(context.Background(), r) // a buffer takes all
	return b.Bytes()
}

// put appends one record, going to the next file when this one is full.
func (d *Diary) put(b []byte) bool {
	if d.file != nil && d.size+int64(len(b)) > d.limit/2 {
		_ = d.file.Close() // what was written is with the kernel
		d.file = nil
		if err := d.root.Rename(d.path(suffix), d.path(oldSuffix)); err != nil {
			return false
		}
	}
	if d.file == nil {
		if err := d.open(); err != nil {
			return false
		}
	}
	n, err := d.file.Write(b)
	d.size += int64(n)
	return err == nil
}

func (d *Diary) path(suffix string) string { return folder + "/" + d.name + suffix }

// open appends to the present file, or makes it.
func (d *Diary) open() error {
	f, size, err := d.own(suffix)
	if err != nil {
		return err
	}
	d.file, d.size = f, size
	return nil
}

// own opens a file of this process for appending. The data directory may belong to
// another user, who must not make a privileged process write somewhere else:
// the file has to be one that this user has made, under one name.
func (d *Diary) own(suffix string) (f *os.File, size int64, err error) {
	f, err = d.root.OpenFile(d.path(suffix), os.O_APPEND|os.O_CREATE|os.O_WRONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0o644)
	if err != nil {
		return nil, 0, err
	}
	var st unix.Stat_t
	if err = unix.Fstat(int(f.Fd()), &st); err == nil &&
		(st.Mode&unix.S_IFMT != unix.S_IFREG || st.Nlink != 1 || int(st.Uid) != os.Geteuid()) {
		err = fmt.Errorf("%s is not owned by this process", f.Name())
	}
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, st.Size, nil
}
