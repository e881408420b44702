package watch_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/test/tier"
)

// TestTracker_Unmounted: a share that was unmounted comes back with its files, and these are not new. A link stands for the
// place where it is mounted.
func TestTracker_Unmounted(t *testing.T) {
	tier.Lab(t)
	below, err := os.MkdirTemp("/dev/shm", "futago") //nolint:usetesting // it must be on another file system
	if err != nil {
		tier.Lacks(t, "a second file system: %v", err)
	}
	defer os.RemoveAll(below)
	share, bare := folder{t, t.TempDir()}, folder{t, below}
	at := filepath.Join(t.TempDir(), "in")
	mount := func(f folder) {
		_ = os.Remove(at)
		if err := os.Symlink(f.dir, at); err != nil {
			t.Fatal(err)
		}
	}
	var seen watch.Seen
	look := func(want ...string) {
		t.Helper()
		x := watch.Tracker{Path: filepath.Join(at, "*"), Seen: seen}
		found, _, err := x.Look(time.Now())
		var names []string
		for _, path := range slices.Sorted(maps.Keys(found)) {
			names = append(names, filepath.Base(path))
		}
		if d := cmp.Diff(want, names); d != "" || err != nil {
			t.Errorf("%v, %s", err, d)
		}
		// The agent may end at any time.
		b, err := json.Marshal(x.Seen)
		if err != nil {
			t.Fatal(err)
		}
		seen = watch.Seen{}
		if err := json.Unmarshal(b, &seen); err != nil {
			t.Fatal(err)
		}
	}
	mount(share)
	share.write("old", "")
	look()
	share.write("a", "")
	share.write("b", "")
	look("a", "b")

	mount(bare)
	look()
	bare.write("c", "") // somebody writes there, and does not notice
	look("c")
	look()
	share.remove("b")
	share.write("d", "")

	mount(share)
	look("d")
	share.write("b", "")
	look("b")

	// A directory that is made anew is not one that comes back.
	share.remove("")
	if err := os.Mkdir(share.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	look()
	share.write("a", "")
	look("a")
}
