package resource

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// disk is a block device with a file system of its own.
func disk(t *testing.T) string {
	t.Helper()
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may mount")
	}
	return loop(t, "mkfs.ext4", "16M")
}

// loop is a block device of that size with the file system that a program makes.
func loop(t *testing.T, mkfs, size string) string {
	t.Helper()
	image := filepath.Join(t.TempDir(), "image")
	command := func(name string, args ...string) string {
		out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
		if err != nil {
			t.Skipf("%s: %v: %s", name, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	command("truncate", "-s", size, image)
	command(mkfs, "-q", image)
	device := command("losetup", "--find", "--show", image)
	t.Cleanup(func() {
		if out, err := exec.Command("losetup", "--detach", device).CombinedOutput(); err != nil { //nolint:noctx // the test's context has ended
			t.Errorf("%v: %s", err, out)
		}
	})
	return device
}

// A file system in use is not stopped in order; by force, those that use it are killed.
func TestMount_InUse(t *testing.T) {
	device, path := disk(t), filepath.Join(t.TempDir(), "mnt")
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: path, Options: "noatime"}}, nil)
	if err := r.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	if !r.Find(t.Context()) || r.State().Problem != "" {
		t.Errorf("it is not found: %+v", r.State())
	}
	user := exec.CommandContext(t.Context(), "sleep", "600")
	user.Dir = path
	if err := user.Start(); err != nil {
		t.Fatal(err)
	}
	end := make(chan error, 1)
	go func() { end <- user.Wait() }()
	wantError(t, r.Stop(patient(t, 200*time.Millisecond)), futago.CodeUnavailable, "sleep")
	if err := r.Force(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	if err := <-end; err == nil {
		t.Error("its user has ended by itself")
	}
	if at, err := mountsOf("self"); err != nil || strings.Contains(strings.Join(paths(at), " "), path) {
		t.Errorf("it is still mounted: %v", err)
	}
}

func paths(all []mounted) (names []string) {
	for _, m := range all {
		names = append(names, m.path)
	}
	return names
}

// A file system that is unmounted lazily is out of sight, but the disk is still written to:
// it does not count as stopped.
func TestMount_Lazy(t *testing.T) {
	device, path := disk(t), filepath.Join(t.TempDir(), "mnt")
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: path}}, nil)
	if err := r.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	f, err := os.Create(filepath.Join(path, "open"))
	if err != nil {
		t.Fatal(err)
	}
	if err := unix.Unmount(path, unix.MNT_DETACH); err != nil {
		t.Fatal(err)
	}
	wantError(t, r.Stop(patient(t, 200*time.Millisecond)), futago.CodeUnavailable, "the kernel still uses")
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if err := r.Stop(patient(t, 20*time.Second)); err != nil {
		t.Error(err)
	}
}

// A copy in the name space of another service holds the disk, too.
func TestMount_Elsewhere(t *testing.T) {
	device, path := disk(t), filepath.Join(t.TempDir(), "mnt")
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: path}}, nil)
	if err := r.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	other := exec.CommandContext(t.Context(), "sleep", "600")
	other.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS} // which makes its mounts private
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	wantError(t, r.Stop(patient(t, 200*time.Millisecond)), futago.CodeUnavailable, "namespace")
	if err := r.Force(patient(t, 20*time.Second)); err != nil {
		t.Error(err)
	}
	if other.ProcessState != nil || unix.Kill(other.Process.Pid, 0) != nil {
		t.Error("the other service was killed")
	}
	_ = other.Process.Kill()
	_ = other.Wait()
}

// What somebody else has mounted is not the group's to unmount, nor are its users to be killed.
func TestMount_Refused(t *testing.T) {
	device, dir := disk(t), t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "mount", device, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	user := exec.CommandContext(t.Context(), "sleep", "600")
	user.Dir = dir
	if err := user.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = user.Wait() }) // the end of the test has killed it
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: filepath.Join(t.TempDir(), "mnt")}}, nil)
	wantError(t, r.Start(patient(t, 20*time.Second)), futago.CodeConflict, dir)
	for name, stop := range map[string]func(context.Context) error{"stop": r.Stop, "force": r.Force} {
		if err := stop(patient(t, time.Second)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", user.Process.Pid)); err != nil || len(line) == 0 {
		t.Error("the stop of what has not begun kills others")
	}
}

// A device that is mounted already, or has no file system, is told with what to do.
func TestMount_Errors(t *testing.T) {
	device, dir := disk(t), t.TempDir()
	at := func(device, path string) Resource {
		return open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: filepath.Join(dir, path)}}, nil)
	}
	first, second := at(device, "first"), at(device, "second")
	if err := first.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	wantError(t, second.Start(patient(t, 20*time.Second)), futago.CodeConflict, "first", "fstab")
	if err := first.Stop(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(device, make([]byte, 1<<20), 0); err != nil {
		t.Fatal(err)
	}
	wantError(t, first.Start(patient(t, 20*time.Second)), futago.CodeUnavailable, "fsck")
}

// A btrfs has a number of its own in the list of mounts, and the definition may use another name
// of the disk than the kernel does.
func TestMount_Btrfs(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may mount")
	}
	device := loop(t, "mkfs.btrfs", "128M")
	name := filepath.Join(t.TempDir(), "name")
	if err := os.Symlink(device, name); err != nil {
		t.Fatal(err)
	}
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: name, Path: filepath.Join(t.TempDir(), "mnt")}}, nil)
	if err := r.Start(patient(t, 20*time.Second)); err != nil {
		tier.Lacks(t, "this file system: %v", err)
	}
	if !r.Find(t.Context()) {
		t.Error("it is not found")
	}
	other := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: filepath.Join(t.TempDir(), "other")}}, nil)
	wantError(t, other.Start(patient(t, 20*time.Second)), futago.CodeConflict, "mounted on")
	if err := r.Stop(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
}

// Options may have a password, and errors go to many people.
func TestMount_Password(t *testing.T) {
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{
		Device: "//none.invalid/share", Path: filepath.Join(t.TempDir(), "mnt"), Type: "none", Options: "password=secret",
	}}, nil)
	err := r.Start(patient(t, 20*time.Second))
	wantError(t, err, futago.CodeUnavailable, "none.invalid")
	if err != nil && strings.Contains(err.Error(), "secret") {
		t.Errorf("it tells: %v", err)
	}
}

// A file system whose server hangs is let go of by force, though a process waits for it in the
// kernel.
func TestMount_ServerHangs(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may mount")
	}
	server, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	if err != nil {
		tier.Lacks(t, "FUSE: %v", err)
	}
	defer server.Close()
	path := t.TempDir()
	if err := unix.Mount("futago-test", path, "fuse", 0, fmt.Sprintf("fd=%d,rootmode=40000,user_id=0,group_id=0", server.Fd())); err != nil {
		tier.Lacks(t, "FUSE: %v", err)
	}
	r := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: "futago-test", Type: "fuse", Path: path}}, nil)
	if err := r.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	user := exec.CommandContext(t.Context(), "ls", path)
	if err := user.Start(); err != nil {
		t.Fatal(err)
	}
	until(t, "it waits for the server", func() bool {
		b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", user.Process.Pid))
		return err == nil && strings.Contains(string(b), "(ls) ") && !strings.Contains(string(b), "(ls) R")
	})
	if err := r.Stop(patient(t, 300*time.Millisecond)); err == nil {
		t.Error("it is stopped in order")
	}
	if err := r.Force(patient(t, 10*time.Second)); err != nil {
		t.Error(err)
	}
	_ = user.Wait()
}
