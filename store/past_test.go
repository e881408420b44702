package store

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/futago/futago/internal/futago"
)

// crashed copies a database that is in use, WAL and all, as a power failure
// would leave it, and returns its path.
func crashed(t *testing.T, s *Store) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "state.db")
	for _, suffix := range []string{"", "-wal"} {
		b, err := os.ReadFile(s.Path() + suffix)
		if err == nil {
			err = os.WriteFile(to+suffix, b, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return to
}

func content(t *testing.T, path string) string {
	t.Helper()
	var all strings.Builder
	for _, suffix := range []string{"", "-wal"} {
		b, err := os.ReadFile(path + suffix)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(b)
	}
	return all.String()
}

// TestPast_Excerpt: what was cut off goes on as the whole would, and the
// original is not touched.
func TestPast_Excerpt(t *testing.T) {
	s := open(t, t.TempDir())
	insert(t, s, 1, 5000)
	at := Applied{Index: 6000, Term: 3, Hash: [32]byte{1, 2}, LogTime: base + 7, NextEvent: 7001, Horizon: 6999}
	write(t, s, at, func(tx *Tx) error {
		if err := tx.InsertEvents(rows(5001, 2000)); err != nil {
			return err
		}
		if err := tx.PutUser(futago.User{Name: "mai"}); err != nil {
			return err
		}
		return tx.PutMilestone(at)
	})
	path := crashed(t, s)
	before := content(t, path)

	p, err := OpenPast(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	if p.ClusterID != "c1" || p.Applied != at {
		t.Errorf("cluster %s, %+v", p.ClusterID, p.Applied)
	}
	want, err := s.Milestone(t.Context(), 6000)
	if err != nil || want.NextEvent != 7001 || !strings.HasPrefix(want.Hash, "0102") {
		t.Fatalf("%+v, %v", want, err)
	}
	if list, err := p.Milestones(t.Context()); err != nil || !cmp.Equal(list, []futago.Milestone{want}) {
		t.Errorf("milestones %+v, %v", list, err)
	}
	if id, err := p.EventBefore(t.Context(), 7001, row(6500).At); err != nil || id != 6499 {
		t.Errorf("the event before the time of 6500 is %d, %v", id, err)
	}
	to := filepath.Join(t.TempDir(), "futago.db")
	if err := p.Excerpt(t.Context(), to, 4711); err != nil {
		t.Fatal(err)
	}
	if err := p.Close(); err != nil {
		t.Fatal(err)
	}
	if content(t, path) != before {
		t.Error("the original was changed")
	}

	x := open(t, filepath.Dir(to))
	if a, err := x.Applied(t.Context()); err != nil || a != at {
		t.Errorf("%+v, %v", a, err)
	}
	if err := x.Check(t.Context()); err != nil {
		t.Error(err)
	}
	if u, err := x.User(t.Context(), "mai"); err != nil || u.Name != "mai" {
		t.Errorf("%+v, %v", u, err)
	}
	q := futago.EventQuery{Ascending: true, Limit: 1000}
	got, err := x.Events(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	q.After = 4710
	whole, err := s.Events(t.Context(), q)
	if d := cmp.Diff(whole, got, cmpopts.EquateComparable(futago.Trap{}.Source)); err != nil || d != "" {
		t.Error(err, d)
	}
	if n, err := x.NewestEvent(t.Context()); err != nil || n != 7000 {
		t.Errorf("newest event %d, %v", n, err)
	}
}

// TestPast_OlderSchema: a database from before milestones is read as it is.
func TestPast_OlderSchema(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	insert(t, s, 1, 3)
	if err := s.gen.writer.Script("DROP TABLE milestones; PRAGMA user_version = 2"); err != nil {
		t.Fatal(err)
	}
	p, err := OpenPast(t.Context(), crashed(t, s))
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if list, err := p.Milestones(t.Context()); err != nil || list != nil {
		t.Errorf("%v, %v", list, err)
	}
	to := filepath.Join(t.TempDir(), "futago.db")
	if err := p.Excerpt(t.Context(), to, 2); err != nil {
		t.Fatal(err)
	}
	x := open(t, filepath.Dir(to))
	if page, err := x.Events(t.Context(), futago.EventQuery{}); err != nil || !cmp.Equal(ids(page), []uint64{3, 2}) {
		t.Errorf("%v, %v", ids(page), err)
	}
}
