package compat

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/test/tier"
)

// needScript skips a test that needs the git history, unless make compat runs it.
func needScript(t *testing.T) {
	t.Helper()
	if os.Getenv("FUTAGO_TEST_COMPAT") == "" {
		tier.Elsewhere(t, "make compat")
	}
}

// released returns the source of the last release.
func released(t *testing.T) string {
	t.Helper()
	needScript(t)
	return release.Latest.Source(t)
}

// recorded returns what is derived from the last release's source. That never changes and takes long
// to compile, so it is kept in testdata. A missing file is derived again.
func recorded(t *testing.T, name string, derive func(source string) []byte) []byte {
	t.Helper()
	path := filepath.Join("testdata", release.Latest.Commit, name+".gz")
	packed, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, err = w.Write(derive(released(t)))
		err = errors.Join(err, w.Close())
		packed = b.Bytes()
		write(t, ".", path, b.String())
	}
	must(t, err)
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	must(t, err)
	data, err := io.ReadAll(unpacked)
	must(t, err)
	return data
}

// mutation is an edit that shows what a check detects.
type mutation struct {
	name, from, to string
	want           string // part of the reported break; empty if the edit is compatible
}

func (m mutation) apply(t *testing.T, text string) string {
	t.Helper()
	if !strings.Contains(text, m.from) {
		t.Fatalf("cannot replace %q: not found", m.from)
	}
	return strings.ReplaceAll(text, m.from, m.to)
}

func (m mutation) check(t *testing.T, breaks []string) {
	t.Helper()
	if m.want == "" {
		wantCompatible(t, breaks)
	} else if !slices.ContainsFunc(breaks, func(b string) bool { return strings.Contains(b, m.want) }) {
		t.Errorf("reported %q, want %q", breaks, m.want)
	}
}

func wantCompatible(t *testing.T, breaks []string) {
	t.Helper()
	if len(breaks) > 0 {
		slices.Sort(breaks)
		t.Errorf("incompatible changes:\n%s", strings.Join(breaks, "\n"))
	}
}

// without returns the elements of a that are not in b.
func without(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
}

func run(t *testing.T, dir, name string, args ...string) []byte {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, &stderr)
	}
	return out
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return string(data)
}

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
