package watch_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
)

// folder is a directory of a test.
type folder struct {
	t   *testing.T
	dir string
}

func (f folder) write(name, text string) {
	f.t.Helper()
	if err := os.WriteFile(filepath.Join(f.dir, name), []byte(text), 0o600); err != nil {
		f.t.Fatal(err)
	}
}

func (f folder) remove(name string) {
	f.t.Helper()
	if err := os.RemoveAll(filepath.Join(f.dir, name)); err != nil {
		f.t.Fatal(err)
	}
}

func TestTracker(t *testing.T) {
	began := time.Now()
	for _, changed := range []bool{false, true} {
		f := folder{t, t.TempDir()}
		x := watch.Tracker{Path: filepath.Join(f.dir, "*.csv"), Changed: changed, Settled: 5 * time.Second}
		f.write("old.csv", "x")
		for _, st := range []struct {
			at   int // seconds
			do   func()
			want string // changed files have a star, and count only for those who want them
		}{
			{0, func() {}, ""},
			{1, func() { f.write("a.csv", "1"); f.write("a.txt", "1") }, ""},
			{4, func() { f.write("a.csv", "12") }, ""}, // still written
			{8, func() {}, ""},
			{9, func() {}, "a.csv"},
			{10, func() { f.write("old.csv", "xyz") }, ""},
			{20, func() {}, "old.csv*"},
			{30, func() { f.remove("a.csv") }, ""},
			{31, func() { f.write("a.csv", "12") }, ""},
			{36, func() {}, "a.csv"}, // it has come again
			{40, func() { f.remove("") }, "!"},
			{41, func() {
				if err := os.Mkdir(f.dir, 0o700); err != nil {
					t.Fatal(err)
				}
				f.write("b.csv", "1")
			}, ""},
			{50, func() {}, "b.csv"},
		} {
			st.do()
			found, _, err := x.Look(began.Add(time.Duration(st.at) * time.Second))
			var names []string
			for path := range found {
				names = append(names, filepath.Base(path))
			}
			want := strings.TrimSuffix(st.want, "*")
			if want != st.want && !changed {
				want = ""
			}
			if got := strings.Join(names, " "); want != "!" && (got != want || err != nil) || want == "!" && err == nil {
				t.Errorf("changed %v, at %d: found %q, %v; want %q", changed, st.at, got, err, want)
			}
		}
	}
}

// TestTracker_Kept: who keeps what is known finds what came while nobody looked.
func TestTracker_Kept(t *testing.T) {
	f := folder{t, t.TempDir()}
	x := watch.Tracker{Path: filepath.Join(f.dir, "?")}
	f.write("a", "")
	if found, news, err := x.Look(time.Now()); found != nil || !news || err != nil {
		t.Fatalf("%v, %v, %v", found, news, err)
	}
	f.write("b", "")
	next := watch.Tracker{Path: x.Path, Seen: x.Seen}
	found, _, err := next.Look(time.Now())
	if d := cmp.Diff([]string{filepath.Join(f.dir, "b")}, slices.Collect(maps.Keys(found))); d != "" || err != nil {
		t.Errorf("%v, %s", err, d)
	}
}

func TestTracker_TooMany(t *testing.T) {
	f := folder{t, t.TempDir()}
	for i := range 10_001 {
		f.write(fmt.Sprint(i), "")
	}
	x := watch.Tracker{Path: filepath.Join(f.dir, "*")}
	if _, _, err := x.Look(time.Now()); futago.CodeOf(err) != futago.CodeInvalid || x.Known != nil {
		t.Errorf("%d files are taken, %v", len(x.Known), err)
	}
}
