package drbd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// noteTimeout is how long the mirror's I/O waits for a note to reach the disk.
const noteTimeout = 3 * time.Second

// NoteDir returns the directory of the notes. It is beside the data directory, because recovery
// moves or deletes that while the mirror's disk stays.
func NoteDir(dataDir string) string { return filepath.Clean(dataDir) + "-mirrors" }

// noteFile stores a host's note about one copy. A sick disk never blocks its user for long.
type noteFile struct {
	path string
	// wanted is the note to store, and stored the one that is known to be on the disk.
	wanted, stored futago.MirrorNote
	// writing is the note of the write in progress, whose result arrives on done. done is nil without one.
	writing futago.MirrorNote
	done    chan error
	// err is why the disk lacks the wanted note.
	err error
}

// load reads the note. An unreadable one may have said that the copy served alone.
func (f *noteFile) load() {
	text, err := os.ReadFile(f.path)
	if err == nil {
		err = json.Unmarshal(text, &f.stored)
	}
	f.wanted = f.stored
	if err != nil || f.stored.Stamp == 0 {
		f.stored = futago.MirrorNote{}
		f.wanted = mirror.FirstNote
		f.wanted.Alone = !errors.Is(err, fs.ErrNotExist)
	}
}

// store returns once a note is on the disk, or that has failed or is overdue.
func (f *noteFile) store(ctx context.Context, n futago.MirrorNote) {
	f.wanted = n
	if f.done != nil {
		select {
		case err := <-f.done:
			f.finish(err)
		default:
			return
		}
	}
	if n == f.stored && f.err == nil {
		return
	}
	done := make(chan error, 1)
	f.writing, f.done = n, done
	go func() { done <- writeNote(f.path, n) }()
	select {
	case err := <-done:
		f.finish(err)
	case <-ctx.Done():
		f.err = ctx.Err()
	case <-time.After(noteTimeout):
		f.err = fmt.Errorf("writing %s takes more than %s", f.path, noteTimeout)
	}
}

func (f *noteFile) finish(err error) {
	f.done, f.err = nil, err
	if err == nil {
		f.stored = f.writing
	}
}

func writeNote(path string, n futago.MirrorNote) error {
	text, err := json.Marshal(n)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err == nil {
		err = atomicfile.Write(path, text, 0o600)
	}
	cause, hasPath := errors.AsType[*fs.PathError](err)
	if hasPath { // a temporary name would change the alert with each attempt
		return fmt.Errorf("%s: %w", path, cause.Err)
	}
	return err
}

// current returns the note to act on and to report. Its stamp is the stored one, because a
// crash would otherwise look like a revert.
func (f *noteFile) current() futago.MirrorNote {
	n := f.wanted
	n.Stamp = max(f.stored.Stamp, mirror.FirstNote.Stamp)
	n.At = f.stored.At
	return n
}

func (f *noteFile) problem() *futago.Fact {
	if f.err == nil {
		return nil
	}
	return fact.Output(f.err.Error())
}

// stamper decides when a copy gets its next stamp.
type stamper struct {
	written uint64    // DRBD's counter at the last stamp
	stamped time.Time // when that was
	idle    time.Time // the last reading that had no newer write
}

// stamp returns the note, with the next stamp if the copy has been written to and one is due.
func (t *stamper) stamp(n futago.MirrorNote, written uint64, now time.Time) futago.MirrorNote {
	switch {
	case written == t.written:
		t.idle = now
	case now.Sub(t.stamped) >= mirror.StampInterval:
		n.Stamp++
		if !t.idle.IsZero() {
			n.At = t.idle.UTC()
		}
		*t = stamper{written: written, stamped: now, idle: now}
	}
	return n
}

// note brings the note up to date with a reading, and returns the reading with it. The caller holds noting.
func (k *Keeper) note(ctx context.Context, s State, peer *futago.MirrorPeer) futago.MirrorCopy {
	n := mirror.Noted(k.file.wanted, s.MirrorCopy, peer)
	if !mirror.WentBack(k.file.current(), peer) { // a reverted host must not catch up by itself
		n = k.stamper.stamp(n, s.Written, time.Now())
	}
	k.file.store(ctx, n)
	k.emptied = k.emptied && s.Disk == mirror.Inconsistent && s.Connection != mirror.Connected
	c := s.MirrorCopy
	c.Note = k.file.current()
	c.NoteProblem = k.file.problem()
	c.WentBack = mirror.WentBack(c.Note, peer)
	c.Emptied = k.emptied
	return c
}

// noteAlone precedes whatever lets this copy acknowledge writes alone. If the note cannot be
// stored, the writes go ahead, and the report says so. The caller holds noting.
func (k *Keeper) noteAlone(ctx context.Context) {
	n := k.file.wanted
	n.Alone = true
	k.file.store(ctx, n)
}
