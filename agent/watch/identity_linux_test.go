package watch_test

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/agent/watch"
)

// The agent restarts before every scan, and no scan finds the name free.
func TestTracker_SameName(t *testing.T) {
	const name = "\x94\x84\x8f\xe3.csv"
	f, saved := folder{t, t.TempDir()}, []byte("{}")
	scan := func(want int) {
		t.Helper()
		x := watch.Tracker{Path: filepath.Join(f.dir, "*.csv")}
		if err := json.Unmarshal(saved, &x.Seen); err != nil {
			t.Fatal(err)
		}
		found, _, err := x.Look(time.Now())
		if len(found) != want || err != nil {
			t.Fatalf("found %v, %v; want %d files", found, err, want)
		}
		if saved, err = json.Marshal(x.Seen); err != nil {
			t.Fatal(err)
		}
	}
	scan(0)
	for range 3 {
		f.write(name, "delivery")
		scan(1)
		f.write(name, "changed in place")
		scan(0)
		time.Sleep(30 * time.Millisecond) // file times advance in kernel ticks
		f.remove(name)
	}
}
