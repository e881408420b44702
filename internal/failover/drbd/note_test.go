package drbd

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

func TestNoteFile_SurvivesARestart(t *testing.T) {
	f := noteFile{path: filepath.Join(t.TempDir(), "new", "data.json")}
	f.load()
	if f.current() != mirror.FirstNote {
		t.Errorf("got %+v without a file, want the first note", f.current())
	}
	want := futago.MirrorNote{Stamp: 7, PeerStamp: 5, Alone: true}
	f.store(t.Context(), want)
	next := noteFile{path: f.path}
	next.load()
	if next.current() != want || f.problem() != nil {
		t.Errorf("got %+v and %v, want %+v", next.current(), f.err, want)
	}
}

func TestNoteFile_DamagedOneProtectsTheCopy(t *testing.T) {
	f := noteFile{path: filepath.Join(t.TempDir(), "data.json")}
	if err := os.WriteFile(f.path, []byte(`{"stamp": 9, "al`), 0o600); err != nil {
		t.Fatal(err)
	}
	f.load()
	if !f.current().Alone {
		t.Errorf("got %+v, want a copy that may have served alone", f.current())
	}
}

func TestNoteFile_FailedWriteIsReportedAndRetried(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "notes")
	f := noteFile{path: filepath.Join(dir, "data.json")}
	f.load()
	if err := os.WriteFile(dir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	want := futago.MirrorNote{Stamp: 7, Alone: true}
	f.store(t.Context(), want)
	if f.problem() == nil || !f.current().Alone || f.current().Stamp != 1 {
		t.Errorf("got %+v and %v, want a problem, a protected copy, and no stamp that a crash would lose", f.current(), f.err)
	}
	if err := os.Remove(dir); err != nil {
		t.Fatal(err)
	}
	f.store(t.Context(), want)
	if f.problem() != nil || f.current() != want {
		t.Errorf("got %+v and %v after the repair, want %+v", f.current(), f.err, want)
	}
}

func TestStamper(t *testing.T) {
	var s stamper
	began, n := time.Now(), mirror.FirstNote
	for _, c := range []struct{ second, written, want uint64 }{{0, 0, 1}, {5, 8, 2}, {6, 9, 2}, {10, 9, 3}, {100, 9, 3}} {
		n = s.stamp(n, c.written, began.Add(time.Duration(c.second)*time.Second))
		if n.Stamp != c.want {
			t.Errorf("second %d: stamp %d, want %d", c.second, n.Stamp, c.want)
		}
	}
}

func TestStallMeter(t *testing.T) {
	var m stallMeter
	began := time.Now()
	for _, c := range []struct{ second, completed, pending, want uint64 }{
		{0, 1, 0, 0}, {100, 1, 0, 0}, // idle
		{105, 1, 4, 0}, {150, 2, 4, 0}, // slow
		{155, 2, 4, 0}, {161, 2, 9, 10}, {195, 2, 9, 45}, // hung
		{200, 3, 9, 0},
	} {
		got := m.observe(State{Completed: c.completed, Pending: c.pending}, began.Add(time.Duration(c.second)*time.Second))
		if got.D() != time.Duration(c.want)*time.Second {
			t.Errorf("second %d: stalled for %s, want %d s", c.second, got.D(), c.want)
		}
	}
}
