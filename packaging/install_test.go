package packaging

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/test/tier"
)

// tree lists what is below a directory: modes and contents by path.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		files[strings.TrimPrefix(path, dir)] = info.Mode().String() + "\n" + string(b)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func write(t testing.TB, path, text string) {
	t.Helper()
	err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o600))
	if err != nil {
		t.Fatal(err)
	}
}

// Installed twice, it is there once; uninstalled twice, the host is as before.
func TestInstall(t *testing.T) {
	dest := t.TempDir()
	binary := filepath.Join(t.TempDir(), "futago")
	write(t, binary, "the program")
	for path, text := range map[string]string{
		"/etc/futago/futago.toml": "min_free = \"1GiB\"\n", "/var/lib/futago/state.db": "years of events",
		"/var/lib/futago-witness/register": "version 7", "/usr/lib/systemd/system/other.service": "",
	} {
		write(t, dest+path, text)
	}
	before := tree(t, dest)
	run := func(command string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "./install.sh", command)
		cmd.Env = append(os.Environ(), "DESTDIR="+dest, "PREFIX=/usr", "BINARY="+binary)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", command, err, out)
		}
	}
	want := tree(t, dest)
	want["/usr/bin/futago"] = "-rwxr-xr-x\nthe program"
	for _, name := range []string{"clp_sambamon", "clp_nfsmon"} {
		want["/usr/bin/"+name] = "Lrwxrwxrwx\nthe program"
	}
	for place, source := range map[string]string{
		"/usr/lib/systemd/system/futago.service":         "futago.service",
		"/usr/lib/systemd/system/futago-groups.service":  "futago-groups.service",
		"/usr/lib/systemd/system/futago-witness.service": "futago-witness.service",
		"/usr/lib/systemd/system/futago-agent.service":   "futago-agent.service",
		"/usr/lib/sysusers.d/futago.conf":                "futago.sysusers",
		"/usr/lib/tmpfiles.d/futago.conf":                "futago.tmpfiles",
		"/usr/lib/sysctl.d/50-futago.conf":               "futago.sysctl",
	} {
		b, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		want[place] = "-rw-r--r--\n" + string(b)
	}
	for range 2 {
		run("install")
		if diff := cmp.Diff(want, tree(t, dest)); diff != "" {
			t.Fatalf("installed (-want +got):\n%s", diff)
		}
	}
	for range 2 {
		run("uninstall")
		if diff := cmp.Diff(before, tree(t, dest)); diff != "" {
			t.Fatalf("uninstalled (-before +after):\n%s", diff)
		}
	}
}

// systemd knows every line of the units, and the users that they name are made.
func TestUnits(t *testing.T) {
	tier.Lab(t)
	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	// The program is looked for where it would be installed.
	root := t.TempDir()
	for _, name := range []string{"futago.service", "futago-groups.service", "futago-witness.service"} {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(root, name), string(bytes.ReplaceAll(b, []byte("=futago "), []byte("=/bin/true "))))
	}
	// What scripts need, the groups' service has.
	for name, exposure := range map[string]string{"futago.service": "45", "futago-groups.service": "100", "futago-witness.service": "15"} {
		path := filepath.Join(root, name)
		if out, err := exec.CommandContext(t.Context(), analyze, "verify", "--man=no", path).CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
		if out, err := exec.CommandContext(t.Context(), analyze, "security", "--offline=yes", "--threshold="+exposure, path).CombinedOutput(); err != nil {
			t.Errorf("%s is exposed by more than %s of 100: %v\n%s", name, exposure, err, out)
		}
	}
	if sysusers, err := exec.LookPath("systemd-sysusers"); err == nil {
		write(t, filepath.Join(root, "etc/passwd"), "")
		write(t, filepath.Join(root, "etc/group"), "")
		write(t, filepath.Join(root, "usr/lib/sysusers.d/futago.conf"), read(t, "futago.sysusers"))
		if out, err := exec.CommandContext(t.Context(), sysusers, "--root="+root).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
		if users := read(t, filepath.Join(root, "etc/passwd")); !strings.Contains(users, "futago:") || !strings.Contains(users, "futago-witness:") {
			t.Errorf("the users are %s", users)
		}
	}
}

func read(t testing.TB, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
