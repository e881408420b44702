package logs

import (
	"io"
	"slices"
	"testing"
)

func mustOpen(t *testing.T, dir string) *disk {
	t.Helper()
	d, err := openDisk(dir)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func fill(t *testing.T, d *disk, runs ...uint64) {
	t.Helper()
	for _, run := range runs {
		err := d.put(key{run, 7}, func(w io.Writer) error {
			_, err := w.Write([]byte("log"))
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestOldestGoFirstAlsoAfterARestart(t *testing.T) {
	dir := t.TempDir()
	fill(t, mustOpen(t, dir), 30, 10, 20)
	if err := mustOpen(t, dir).fit(2 * blockBytes); err != nil {
		t.Fatal(err)
	}
	d := mustOpen(t, dir)
	for run, kept := range map[uint64]bool{10: false, 20: true, 30: true} {
		k := key{run, 7}
		if d.has(k) != kept || d.deleted(k) == kept {
			t.Errorf("run %d: stored %t, known as deleted %t", run, d.has(k), d.deleted(k))
		}
	}
}

func TestPeerLearnsOfEachArrivalOnce(t *testing.T) {
	s := &Store{disk: mustOpen(t, t.TempDir()), process: "first"}
	fill(t, s.disk, 30)
	seen := s.after(cursor{}).Next
	fill(t, s.disk, 10) // an older run that has ended later
	l := s.after(seen)
	if !slices.Equal(l.Names, []string{key{10, 7}.String()}) || s.after(l.Next).Names != nil {
		t.Errorf("after the first log: got %+v", l)
	}
	s.process = "second"
	if len(s.after(l.Next).Names) != 2 {
		t.Error("a restart does not list all logs again")
	}
}
