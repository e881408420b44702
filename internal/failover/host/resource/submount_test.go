package resource

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// mountByHand mounts a tmpfs, or binds a directory with its submounts, as an operator would.
func mountByHand(t *testing.T, source, path string) {
	t.Helper()
	must(t, os.MkdirAll(path, 0o755))
	if source == "tmpfs" {
		must(t, unix.Mount(source, path, "tmpfs", 0, ""))
	} else {
		must(t, unix.Mount(source, path, "", unix.MS_BIND|unix.MS_REC, ""))
	}
}

// sharedDir returns a directory whose mounts propagate, as all do under systemd.
func sharedDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	mountByHand(t, "tmpfs", dir)
	t.Cleanup(func() { must(t, unix.Unmount(dir, unix.MNT_DETACH)) })
	must(t, unix.Mount("", dir, "", unix.MS_SHARED, ""))
	return dir
}

func wantMountsBelow(t *testing.T, dir string, want ...string) {
	t.Helper()
	all, err := mountsOf("self")
	must(t, err)
	var got []string
	for _, at := range all {
		name, below := strings.CutPrefix(at.path, dir+"/")
		if below {
			got = append(got, name)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("mounted: %q, want %q", got, want)
	}
}

func TestMount_StopUnmountsSubmounts(t *testing.T) {
	device, dir := disk(t), sharedDir(t)
	for _, other := range []string{"data/covered", "data2", "dev", "dev/pts"} {
		mountByHand(t, "tmpfs", filepath.Join(dir, other))
	}
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: dir + "/data"}}, nil)
	must(t, r.Start(patient(t, 20*time.Second)))
	for _, sub := range []string{"with space", "x/hidden", "x", "x", "x/nested"} {
		mountByHand(t, "tmpfs", filepath.Join(dir, "data", sub))
	}
	mountByHand(t, dir+"/dev", dir+"/data/chroot/dev")
	must(t, r.Stop(patient(t, 20*time.Second)))
	wantMountsBelow(t, dir, "data/covered", "data2", "dev", "dev/pts")
}

func TestMount_StopOfABindSparesTheOriginal(t *testing.T) {
	disk(t) // for its conditions
	for _, options := range []string{"bind", "rbind"} {
		dir := sharedDir(t)
		mountByHand(t, "tmpfs", dir+"/source/early")
		r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: dir + "/source", Path: dir + "/view", Options: options}}, nil)
		must(t, r.Start(patient(t, 20*time.Second)))
		mountByHand(t, "tmpfs", dir+"/source/late")
		must(t, r.Stop(patient(t, 20*time.Second)))
		wantMountsBelow(t, dir, "source/early", "source/late")
	}
}

func TestMount_ForceKillsOnlyTheUsersOfASubmount(t *testing.T) {
	device, dir := disk(t), sharedDir(t)
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: dir + "/data"}}, nil)
	must(t, r.Start(patient(t, 20*time.Second)))
	mountByHand(t, "tmpfs", dir+"/home")
	mountByHand(t, dir+"/home", dir+"/data/home")
	bystander, user := sleepIn(t, dir+"/home"), sleepIn(t, dir+"/data/home")
	service := exec.CommandContext(t.Context(), "sleep", "600")
	service.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS} // it has private copies
	must(t, service.Start())
	t.Cleanup(func() { _ = service.Wait() }) // the end of the test has killed it

	wantError(t, r.Stop(patient(t, 500*time.Millisecond)), futago.CodeUnavailable, "data/home cannot be unmounted", "sleep")
	if !user.Alive() {
		t.Error("an orderly stop has killed a process")
	}
	must(t, r.Force(patient(t, 20*time.Second)))
	until(t, "the submount's user is killed", func() bool { return !user.Alive() })
	if !bystander.Alive() {
		t.Error("a user of the original directory was killed")
	}
	wantMountsBelow(t, dir, "home")
}
