package files

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

func sum(text string) string {
	s := sha256.Sum256([]byte(text))
	return hex.EncodeToString(s[:])
}

func open(t *testing.T, dir string, limit int64) *Store {
	t.Helper()
	s, err := Open(Options{Dir: dir, Limit: limit, Room: func(bytes int64) error {
		if bytes > 1000 {
			return futago.Errorf(futago.CodeStorageFull, "the disk is small")
		}
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func put(s *Store, run, text string, whole int64) error {
	return s.Put(run, sum(text), int64(len(text)), whole, strings.NewReader(text))
}

func TestStore(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "transfers")
	s := open(t, dir, 100)
	const run = "s~copy.send~1:db1"
	for range 2 { // the second time costs nothing
		for _, text := range []string{"one", "", "three"} {
			if err := put(s, run, text, 8); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, text := range []string{"a list", "the list"} {
		if err := s.Put(run, List, int64(len(text)), 8, strings.NewReader(text)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, run, ".x.tmp"), make([]byte, 50), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, s := range []*Store{s, open(t, dir, 100)} { // the same after a start
		if q := s.Status(); q != (futago.TransferStatus{Bytes: 16, LimitBytes: 100}) {
			t.Errorf("%+v", q)
		}
		f, err := s.Open(run, List)
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(f)
		if err := errors.Join(err, f.Close()); err != nil || string(b) != "the list" {
			t.Errorf("%q, %v", b, err)
		}
	}
	s = open(t, dir, 100)
	parts := []string{sum("one"), sum(""), sum("three")}
	slices.Sort(parts)
	got, err := s.Parts()
	if d := cmp.Diff(map[string][]string{run: append(parts, List)}, got); d != "" || err != nil {
		t.Error(d, err)
	}
	if err := s.Remove(run); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Open(run, List); futago.CodeOf(err) != futago.CodeNotFound || s.Status().Bytes != 0 || len(s.Runs()) != 0 || !s.Changed(run).IsZero() {
		t.Errorf("%v, %+v", err, s.Status())
	}
}

// TestStore_Full refuses what will not fit as a whole, and takes it when there is room.
func TestStore_Full(t *testing.T) {
	s := open(t, t.TempDir(), 100)
	for _, step := range []struct {
		run   string
		whole int64
		full  bool
	}{{"a", 60, false}, {"b", 101, true}, {"b", 41, true}, {"c", 2000, true}, {"b", 40, false}} {
		err := put(s, step.run, "four", step.whole)
		if (futago.CodeOf(err) == futago.CodeStorageFull) != step.full || !step.full && err != nil {
			t.Errorf("%+v: %v", step, err)
		}
	}
	if q := s.Status(); q.Bytes != 8 || q.Refused != 3 {
		t.Errorf("%+v", q)
	}
}

// TestStore_Full_Together: of two transfers that do not fit beside each other, the first one gets through.
func TestStore_Full_Together(t *testing.T) {
	s := open(t, t.TempDir(), 100)
	part := func(i int) string { return strings.Repeat(fmt.Sprint(i), 10) }
	if err := put(s, "s~a~1:db1", part(0), 60); err != nil { // it breaks off, and its job is repeated
		t.Fatal(err)
	}
	for i := range 6 {
		if err := put(s, "s~a~2:db1", part(i), 60); err != nil {
			t.Fatal(err)
		}
		if err := put(s, "b", part(i), 60); futago.CodeOf(err) != futago.CodeStorageFull {
			t.Errorf("part %d of the second one: %v", i, err)
		}
	}
	if err := s.Remove("s~a~2:db1"); err != nil {
		t.Fatal(err)
	}
	if err := put(s, "b", part(0), 90); err != nil {
		t.Error(err)
	}
	if err := s.Put("s~a~3:db1", List, 4, 0, strings.NewReader("list")); err != nil {
		t.Error("there is no room for a list: ", err)
	}
}

// TestStore_Damaged keeps no part of which something is wrong, and no place for it.
func TestStore_Damaged(t *testing.T) {
	s := open(t, t.TempDir(), 100)
	for name, err := range map[string]error{
		"short":   s.Put("r", sum("text"), 5, 5, strings.NewReader("text")),
		"long":    s.Put("r", sum("text"), 3, 3, strings.NewReader("text")),
		"other":   s.Put("r", sum("text"), 4, 4, strings.NewReader("next")),
		"broken":  s.Put("r", sum("text"), 4, 4, iotest.ErrReader(io.ErrUnexpectedEOF)),
		"too big": s.Put("r", sum("text"), futago.MaxFilePart+1, 4, strings.NewReader("text")),
	} {
		if err == nil {
			t.Errorf("%s: it is taken", name)
		}
	}
	if _, err := s.Open("r", sum("text")); futago.CodeOf(err) != futago.CodeNotFound || s.Status().Bytes != 0 {
		t.Errorf("%v, %+v", err, s.Status())
	}
}

func TestStore_HostileNames(t *testing.T) {
	dir := t.TempDir()
	s := open(t, filepath.Join(dir, "transfers"), 100)
	if err := os.WriteFile(filepath.Join(dir, List), []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, run := range []string{"..", ".", "", "../transfers", "/etc", "a/b", "a\x00", ".hidden", strings.Repeat("x", 300)} {
		_, err := s.Open(run, List)
		for _, err := range []error{err, put(s, run, "x", 1), s.Remove(run)} {
			if futago.CodeOf(err) != futago.CodeInvalid {
				t.Errorf("run %q: %v", run, err)
			}
		}
	}
	for _, part := range []string{"", "..", "../" + List, strings.ToUpper(sum("x")), sum("x") + "0", List + "\n"} {
		if err := s.Put("r", part, 1, 1, strings.NewReader("x")); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("part %q: %v", part, err)
		}
	}
	if b, err := os.ReadFile(filepath.Join(dir, List)); string(b) != "secret" || err != nil {
		t.Errorf("%q, %v", b, err)
	}
}

// TestOpen_Foreign passes over what others have put there.
func TestOpen_Foreign(t *testing.T) {
	dir := t.TempDir()
	if err := errors.Join(os.Mkdir(filepath.Join(dir, "lost+found"), 0o700), os.WriteFile(filepath.Join(dir, "note"), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if runs := open(t, dir, 100).Runs(); len(runs) != 0 {
		t.Errorf("it would tidy %q, and fail", runs)
	}
}
