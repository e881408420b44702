// Package storedsite holds a small, whole site of each release, as that release wrote it.
//
// A site has these directories, each with its configuration beside it:
//
//   - a and b are the managers. The database of a lacks the end of its log, and that of b nearly all of it.
//     Each has a syslog line in its spool, which is [SpooledLine] and its name.
//   - w is the witness.
//   - agent serves the node web1. It has not reported the result of [Site.UnreportedRun].
//
// The file [Backup] has everything that the release showed.
//
// No test of a site depends on the date, for as long as the site's certificates and history last.
// Its retention policy keeps everything for 100 years, except that 0.1.0 keeps runs for at most ten.
// Its certificates are valid for 20 years before and after it was written.
package storedsite

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/replica/clusterversion"
)

// Files and texts that each site has.
const (
	Backup     = "backup.tar.gz"
	Passphrase = "passphrase"
	// Manifest is the [Site] as JSON.
	Manifest = "site.json"

	SpooledLine      = "spooled-on-"
	UnreportedOutput = "finished without a manager\n"
)

// Site describes a stored site.
type Site struct {
	// Dir is where its files are.
	Dir string
	// Shown has the release's replies, by the path and query of a GET request.
	Shown map[string]json.RawMessage
	// UnreportedRun names a run that has printed [UnreportedOutput] and exited with 0.
	UnreportedRun string
}

// Network returns the beginning of a site's loopback addresses, which its certificates and its log contain.
// Manager a is host 1, b is 2, and the witness 3.
func Network(v clusterversion.Version) string { return fmt.Sprintf("127.254.%d.", v) }

// Archive returns the path of a site's archive below the root of the source.
func Archive(v clusterversion.Version) string {
	return fmt.Sprintf("internal/test/storedsite/testdata/format-%d.tar.gz", v)
}

// Reserve waits until no other process uses a site's addresses, and keeps them until the test ends.
func Reserve(t *testing.T, v clusterversion.Version) {
	t.Helper()
	const patience = 10 * time.Minute
	for end := time.Now().Add(patience); ; time.Sleep(time.Second) {
		lock, err := new(net.ListenConfig).Listen(t.Context(), "tcp", Network(v)+"254:7799")
		if err == nil {
			t.Cleanup(func() { _ = lock.Close() })
			return
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

// Unpack returns a copy of the site that has a cluster version. root is the root of the source.
func Unpack(t *testing.T, root string, v clusterversion.Version) Site {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	tar := exec.CommandContext(t.Context(), "tar", "--extract", "--no-same-owner", "--file", filepath.Join(root, Archive(v)), "--directory", dir)
	if out, err := tar.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	manifest, err := os.ReadFile(filepath.Join(dir, Manifest))
	must(err)
	var site Site
	must(json.Unmarshal(manifest, &site))
	for _, name := range []string{"a.toml", "b.toml", "agent.toml"} {
		path := filepath.Join(dir, name)
		text, err := os.ReadFile(path)
		must(err)
		must(os.WriteFile(path, []byte(strings.ReplaceAll(string(text), site.Dir, dir)), 0o600))
	}
	site.Dir = dir
	return site
}
