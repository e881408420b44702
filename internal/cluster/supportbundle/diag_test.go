package supportbundle_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/cluster/supportbundle"
)

func unpack(t *testing.T, archive []byte) map[string]string {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return all
		}
		b, err2 := io.ReadAll(r)
		if err := errors.Join(err, err2); err != nil {
			t.Fatal(err)
		}
		all[h.Name] = string(b)
	}
}

func TestArchive(t *testing.T) {
	at := time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC)
	var other, b bytes.Buffer
	o := supportbundle.New(&other, at)
	err := o.Add("", supportbundle.Text("x", "of the other"), supportbundle.Text("../../y", "from outside"))
	if err := errors.Join(err, o.Close()); err != nil {
		t.Fatal(err)
	}
	endless := strings.Repeat("much ", 100_000)
	a := supportbundle.New(&b, at)
	err = errors.Join(
		a.Add("", supportbundle.Text("one", "1")),
		a.Add("a", supportbundle.Source{Name: "part", Write: func(w io.Writer) error {
			_, err := io.WriteString(w, "begun")
			return errors.Join(err, errors.New("sick"))
		}}, supportbundle.Source{Name: "endless", Write: func(w io.Writer) error {
			for {
				if _, err := io.WriteString(w, endless); err != nil {
					return err
				}
			}
		}}),
		a.Merge("b", bytes.NewReader(other.Bytes())),
		a.Merge("cut", bytes.NewReader(other.Bytes()[:other.Len()/2])),
		a.Merge("none", strings.NewReader("")),
		a.Close(),
	)
	if err != nil {
		t.Fatal(err)
	}
	got := unpack(t, b.Bytes())
	if n := len(got["a/endless"]); n < 16<<20 || n > 17<<20 || !strings.HasSuffix(got["a/endless"], "[the rest is left out]\n") {
		t.Errorf("the endless file has %d bytes", n)
	}
	delete(got, "a/endless")
	want := map[string]string{"one": "1", "a/part": "begun\n[not complete: sick]\n", "b/x": "of the other", "b/y": "from outside"}
	for _, name := range []string{"cut/missing.txt", "none/missing.txt"} {
		if got[name] == "" {
			t.Errorf("%s is missing in %v", name, slices.Sorted(maps.Keys(got)))
		}
	}
	maps.DeleteFunc(got, func(name, _ string) bool { return strings.HasPrefix(name, "cut/") || strings.HasPrefix(name, "none/") })
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestHost(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "state.db"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	a := supportbundle.New(&b, time.Now())
	if err := errors.Join(a.Add("", supportbundle.Host(dir)...), a.Close()); err != nil {
		t.Fatal(err)
	}
	got := unpack(t, b.Bytes())
	for name, want := range map[string]string{
		"kernel.txt": "Linux version", "memory.txt": "MemAvailable", "disks.txt": "state.db", "network.txt": "127.0.0.1/8",
	} {
		if !strings.Contains(got[name], want) || strings.Contains(got[name], "not complete") {
			t.Errorf("%s lacks %q: %s", name, want, got[name])
		}
	}
}
