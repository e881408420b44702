package logtail

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

func TestWildcardsInDirectories(t *testing.T) {
	root, now := t.TempDir(), time.Now()
	add := func(name, line string) {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		before, _ := os.ReadFile(path)
		if err := os.WriteFile(path, append(before, line+"\n"...), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	var state State
	expect := func(files int, want ...string) {
		t.Helper()
		now = now.Add(time.Second)
		b, err := New(&monitoring.Log{Path: filepath.Join(root, "site*", "log", "error.log")}).Read(t.Context(), state, now)
		var got []string
		for _, line := range b.Lines {
			name, _ := filepath.Rel(root, line.File)
			got = append(got, filepath.ToSlash(name)+" "+line.Text)
		}
		slices.Sort(got)
		state = b.State
		if err != nil || b.Files != files || !slices.Equal(got, want) {
			t.Fatalf("got %q from %d files (%v), want %q from %d", got, b.Files, err, want, files)
		}
	}
	add("site1/log/error.log", "old")
	add("site2/without-logs", "")
	add("site.txt", "no directory")
	expect(1)
	add("site1/log/error.log", "one")
	add("site2/log/error.log", "of a new directory")
	add("other/log/error.log", "not selected")
	expect(2, "site1/log/error.log one", "site2/log/error.log of a new directory")

	add("site1/log/error.log", "before the rotation")
	if err := os.Rename(filepath.Join(root, "site1/log/error.log"), filepath.Join(root, "site1/log/error.log.1")); err != nil {
		t.Fatal(err)
	}
	add("site1/log/error.log", "after it")
	expect(2, "site1/log/error.log after it", "site1/log/error.log.1 before the rotation")
	expect(2)
}
