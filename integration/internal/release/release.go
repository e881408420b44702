// Package release builds released versions of Futago from git history, for
// compatibility tests.
package release

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/futago/futago/internal/replica/clusterversion"
)

// A Release is a released commit, the version number that it prints, and the highest
// cluster version that it supports.
type Release struct {
	Commit         string
	Number         string
	ClusterVersion clusterversion.Version
}

// The releases.
var (
	First   = Release{"5137cdf", "0.1.0", clusterversion.V1}
	Second  = Release{"49042ad", "0.1.0", clusterversion.V2}
	Third   = Release{"f5aa50a2", "0.3.0", clusterversion.V3}
	Fourth  = Release{"9a576699", "0.4.0", clusterversion.V4}
	Fifth   = Release{"be66d99d", "0.5.0", clusterversion.V5}
	Sixth   = Release{"9c1f68a8", "0.6.0", clusterversion.V6}
	Seventh = Release{"22baa2c2", "0.7.0", clusterversion.V7}
	Eighth  = Release{"6e1e58e4", "0.8.0", clusterversion.V8}

	Latest = Eighth
)

// Each runs a subtest for each release, oldest first.
func Each(t *testing.T, test func(*testing.T, Release)) {
	for _, r := range []Release{First, Second, Third, Fourth, Fifth, Sixth, Seventh, Eighth} {
		t.Run(r.Commit, func(t *testing.T) { test(t, r) })
	}
}

// Root returns the root of the working tree.
func Root(tb testing.TB) string {
	tb.Helper()
	return run(tb, ".", "git", "rev-parse", "--show-toplevel")
}

// Source returns a directory with the release's source; do not modify it.
// The path is stable between runs, so that Go's build cache applies.
func (r Release) Source(tb testing.TB) string {
	tb.Helper()
	cache, err := os.UserCacheDir()
	must(tb, err)
	dir := filepath.Join(cache, "futago-"+r.Commit)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	must(tb, os.MkdirAll(cache, 0o700))
	tmp, err := os.MkdirTemp(cache, "futago-unpack-") //nolint:usetesting // renamed within this file system
	must(tb, err)
	defer func() { must(tb, os.RemoveAll(tmp)) }()
	archive := filepath.Join(tb.TempDir(), "source.tar")
	run(tb, Root(tb), "git", "archive", "--output", archive, r.Commit)
	run(tb, tmp, "tar", "xf", archive)
	if err := os.Rename(tmp, dir); !errors.Is(err, fs.ErrExist) { // another test may have won
		must(tb, err)
	}
	return dir
}

// Build compiles cmd/name in a source directory and returns the binary's path.
func Build(tb testing.TB, source, name, tags string, flags ...string) string {
	tb.Helper()
	bin := filepath.Join(tb.TempDir(), name)
	args := append([]string{"build", "-buildvcs=false", "-pgo=off", "-tags=" + tags, "-o", bin}, flags...)
	run(tb, source, "go", append(args, "./cmd/"+name)...)
	return bin
}

func run(tb testing.TB, dir, name string, args ...string) string {
	tb.Helper()
	cmd := exec.CommandContext(tb.Context(), name, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0", "GOGC=400")
	out, err := cmd.CombinedOutput()
	if err != nil {
		tb.Fatalf("%v: %v\n%s", cmd, err, out)
	}
	return string(bytes.TrimSpace(out))
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
