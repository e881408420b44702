package space_test

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/probes/probetest"
	"github.com/futago/futago/probes/space"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

func host(t *testing.T) *lab.Host {
	t.Helper()
	return lab.New(t, lab.Config{Hosts: []string{"a"}}).Host("a")
}

func smallDisk(t *testing.T) *lab.SmallDisk {
	t.Helper()
	d, err := host(t).SmallDisk(4 << 20)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestLook_Room(t *testing.T) {
	d := smallDisk(t)
	p := space.Probe{Dir: d.Path(), MinFree: 1 << 20}
	for _, tc := range []struct {
		leave int64
		says  string
	}{
		{1 << 20, ""},
		{1<<20 - 4096, "1.0 MiB free"},
		{512 << 10, "0.5 MiB free, and needs 1.0 MiB"},
		{0, "0.0 MiB free, and needs 1.0 MiB"},
	} {
		if err := d.Fill(tc.leave); err != nil {
			t.Fatal(err)
		}
		err := p.Look(t.Context())
		if tc.says == "" {
			if err != nil {
				t.Error(err)
			}
			continue
		}
		probetest.Expect(t, err, futago.CodeStorageFull, d.Path()+" has "+tc.says, "free space")
	}
}

func TestLook_Inodes(t *testing.T) {
	path := smallDisk(t).Path()
	if err := unix.Mount("", path, "", unix.MS_REMOUNT, "nr_inodes=3"); err != nil { // the root is one
		t.Fatal(err)
	}
	for i := range 3 {
		err := space.Probe{Dir: path}.Look(t.Context())
		if i == 2 {
			probetest.Expect(t, err, futago.CodeStorageFull, path+" has 0 free inodes, and needs 1", "delete small files")
			break
		}
		if err != nil {
			t.Error(err)
		}
		if err := os.WriteFile(filepath.Join(path, fmt.Sprint(i)), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	probetest.Expect(t, space.Probe{Dir: t.TempDir(), MinFiles: math.MaxUint64}.Look(t.Context()), futago.CodeStorageFull, " free inodes, and needs ")
}

func TestLook_RemountedReadOnly(t *testing.T) {
	path := smallDisk(t).Path()
	p := space.Probe{Dir: path}
	if err := p.Look(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := unix.Mount("", path, "", unix.MS_REMOUNT|unix.MS_RDONLY, ""); err != nil {
		t.Fatal(err)
	}
	probetest.Expect(t, p.Look(t.Context()), futago.CodeUnavailable, path+" is read-only", "dmesg")
}

// TestLook_Ext4AfterAnError damages a real ext4, which then refuses writes
// without calling itself read-only.
func TestLook_Ext4AfterAnError(t *testing.T) {
	tier.Lab(t)
	control, err := os.OpenFile("/dev/loop-control", os.O_RDWR, 0)
	if err != nil {
		t.Skip("needs the right to use loop devices:", err)
	}
	control.Close()
	dir := host(t).Scratch() // what is mounted there is cleared away even when this test is killed
	image, path := filepath.Join(dir, "image"), filepath.Join(dir, "ext4")
	if err := os.WriteFile(image, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(image, 4<<20); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(path, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][]string{
		{"mkfs.ext4", "-q", image},
		{"mount", "-o", "loop,errors=remount-ro", image, path},
	} {
		if out, err := exec.CommandContext(t.Context(), c[0], c[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", c, err, out)
		}
	}
	defer func() {
		if err := unix.Unmount(path, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	}()
	p := space.Probe{Dir: path}
	if err := p.Look(t.Context()); err != nil {
		t.Fatal(err)
	}

	var st unix.Stat_t
	if err := unix.Stat(path, &st); err != nil {
		t.Fatal(err)
	}
	trigger := fmt.Sprintf("/sys/fs/ext4/loop%d/trigger_fs_error", unix.Minor(st.Dev))
	if err := os.WriteFile(trigger, []byte("a test of the probe"), 0); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(path, "file"), nil, 0o600); err == nil {
		t.Fatal("it can still be written")
	}
	probetest.Expect(t, p.Look(t.Context()), futago.CodeUnavailable, path+" is read-only", "dmesg")
}

func TestLook_NoDirectory(t *testing.T) {
	probetest.Expect(t, space.Probe{Dir: filepath.Join(t.TempDir(), "data")}.Look(t.Context()), futago.CodeNotFound, "data cannot be checked", "mounted")
}

func BenchmarkLook(b *testing.B) {
	p := space.Probe{Dir: b.TempDir(), MinFree: 1}
	for b.Loop() {
		if err := p.Look(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
}
