package disk_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/probes/disk"
	"github.com/futago/futago/probes/probetest"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

func host(tb testing.TB) *lab.Host {
	tb.Helper()
	return lab.New(tb, lab.Config{Hosts: []string{"a"}}).Host("a")
}

func smallDisk(tb testing.TB) *lab.SmallDisk {
	tb.Helper()
	d, err := host(tb).SmallDisk(1 << 20)
	if err != nil {
		tb.Fatal(err)
	}
	return d
}

func faultyDisk(tb testing.TB) *lab.FaultyDisk {
	tb.Helper()
	d, err := host(tb).FaultyDisk()
	if err != nil {
		tb.Fatal(err)
	}
	return d
}

func TestLook_GoodDisk(t *testing.T) {
	for name, dir := range map[string]string{"disk": t.TempDir(), "memory": smallDisk(t).Path(), "FUSE": faultyDisk(t).Path()} {
		t.Run(name, func(t *testing.T) {
			p := &disk.Probe{Dir: dir}
			for range 3 {
				if err := p.Look(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			files, err := os.ReadDir(dir)
			if err != nil || len(files) != 1 || files[0].Name() != disk.File {
				t.Fatalf("files %v, %v", files, err)
			}
			if fi, err := files[0].Info(); err != nil || fi.Size() != 0 || fi.Mode() != 0o600 {
				t.Errorf("%v, %v", fi, err)
			}
		})
	}
}

func TestLook_FullDisk(t *testing.T) {
	d := smallDisk(t)
	p := &disk.Probe{Dir: d.Path()}
	if err := p.Look(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := d.Fill(0); err != nil {
		t.Fatal(err)
	}
	probetest.Expect(t, p.Look(t.Context()), futago.CodeStorageFull, d.Path()+" is full", "free space")
	if err := d.Free(); err != nil {
		t.Fatal(err)
	}
	if err := p.Look(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestLook_ReadOnly(t *testing.T) {
	d := smallDisk(t)
	if err := unix.Mount("", d.Path(), "", unix.MS_REMOUNT|unix.MS_RDONLY, ""); err != nil {
		t.Fatal(err)
	}
	p := &disk.Probe{Dir: d.Path()}
	probetest.Expect(t, p.Look(t.Context()), futago.CodeUnavailable, d.Path()+" is read-only", "dmesg")
}

func TestLook_FailingDisk(t *testing.T) {
	d := faultyDisk(t)
	p := &disk.Probe{Dir: d.Path()}
	for _, tc := range []struct {
		name  string
		fault lab.DiskFault
		code  futago.Code
		words []string
	}{
		{"write", lab.DiskFault{FailWrite: unix.EIO}, futago.CodeUnavailable, []string{"fails: write ", "input/output error", "smartctl"}},
		{"flush", lab.DiskFault{FailSync: unix.EIO}, futago.CodeUnavailable, []string{"fails: sync ", "input/output error", "smartctl"}},
		{"quota", lab.DiskFault{FailWrite: unix.EDQUOT}, futago.CodeStorageFull, []string{"is full", "quota"}},
		{"read-only since an error", lab.DiskFault{FailWrite: unix.EROFS}, futago.CodeUnavailable, []string{"is read-only"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if err := p.Look(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := d.Set(tc.fault); err != nil {
				t.Fatal(err)
			}
			probetest.Expect(t, p.Look(t.Context()), tc.code, tc.words...)
			if err := d.Set(lab.DiskFault{}); err != nil {
				t.Fatal(err)
			}
			if err := p.Look(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}

// eventually repeats a look until the disk has answered the one that was left behind.
func eventually(t *testing.T, p *disk.Probe) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(time.Millisecond) {
		err := p.Look(t.Context())
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("the disk answers, and the probe does not see it: %v", err)
		}
	}
}

func TestLook_HangingDisk(t *testing.T) {
	d := faultyDisk(t)
	p := &disk.Probe{Dir: d.Path()}
	if err := p.Look(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := d.Set(lab.DiskFault{Hang: true}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	probetest.Expect(t, p.Look(ctx), futago.CodeUnavailable, d.Path()+" has not answered for ", "(write)", "dmesg")

	// The looks after it tell its age, and leave the disk alone.
	left := time.Now()
	time.Sleep(20 * time.Millisecond)
	patient, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	for range 3 {
		least := time.Since(left)
		err := p.Look(patient)
		probetest.Expect(t, err, futago.CodeUnavailable, "(write)")
		_, age, _ := strings.Cut(err.Error(), " has not answered for ")
		age, _, _ = strings.Cut(age, " ")
		if a, err := time.ParseDuration(age); err != nil || a < least {
			t.Errorf("it hangs for %q, that is at least %s; %v", age, least, err)
		}
	}
	if patient.Err() != nil {
		t.Error("a look waited for a disk that is known to hang")
	}
	if c, err := d.Calls(); err != nil || c.Waiting != 1 {
		t.Errorf("%+v wait for the disk, %v", c, err)
	}

	if err := d.Set(lab.DiskFault{}); err != nil {
		t.Fatal(err)
	}
	eventually(t, p)
}

func TestLook_SlowDisk(t *testing.T) {
	d := faultyDisk(t)
	p := &disk.Probe{Dir: d.Path()}
	if err := d.Set(lab.DiskFault{SlowSync: time.Second}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	go func() { result <- p.Look(ctx) }()
	for c, err := d.Calls(); c.Syncs == 0; c, err = d.Calls() {
		if err != nil {
			t.Fatal(err)
		}
	}
	cancel()
	probetest.Expect(t, <-result, futago.CodeUnavailable, "has not answered for ", "(flush)")
	eventually(t, p)
}

// A disk that loses a write: while the flush takes its time, the content changes
// below. Only a read past the page cache sees that.
func TestLook_DiskThatForgets(t *testing.T) {
	d := faultyDisk(t)
	p := &disk.Probe{Dir: d.Path()}
	if err := d.Set(lab.DiskFault{SlowSync: 2 * time.Second}); err != nil {
		t.Fatal(err)
	}
	result := make(chan error, 1)
	go func() { result <- p.Look(t.Context()) }()
	file := filepath.Join(d.Backing(), disk.File)
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(time.Millisecond) {
		if fi, err := os.Stat(file); err == nil && fi.Size() > 0 {
			break
		}
		if time.Now().After(deadline) {
			tier.Missedf(t, "nothing was written")
		}
	}
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteAt(make([]byte, 512), 1024); err != nil {
		t.Fatal(err)
	}
	probetest.Expect(t, <-result, futago.CodeCorrupt, d.Path()+" returned different data than was written", "replace it")
}

func TestLook_NoDirectory(t *testing.T) {
	p := &disk.Probe{Dir: filepath.Join(t.TempDir(), "data")}
	probetest.Expect(t, p.Look(t.Context()), futago.CodeNotFound, "data does not exist", "mounted")
}

// The controller is root, and the directory belongs to the manager's user: what
// that one puts there must not lead root to another file.
func TestLook_ForeignFile_IsLeftAlone(t *testing.T) {
	for name, plant := range map[string]func(target, path string) error{
		"symbolic link": os.Symlink,
		"hard link":     os.Link,
		"pipe":          func(_, path string) error { return unix.Mkfifo(path, 0o600) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			target := filepath.Join(t.TempDir(), "shadow")
			if err := os.WriteFile(target, []byte("root"), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := plant(target, filepath.Join(dir, disk.File)); err != nil {
				t.Fatal(err)
			}
			p := &disk.Probe{Dir: dir}
			probetest.Expect(t, p.Look(t.Context()), futago.CodeForbidden, disk.File)
			if b, err := os.ReadFile(target); err != nil || string(b) != "root" {
				t.Errorf("%q, %v", b, err)
			}
		})
	}
}

func BenchmarkLook(b *testing.B) {
	for name, dir := range map[string]string{"disk": b.TempDir(), "memory": smallDisk(b).Path()} {
		b.Run(name, func(b *testing.B) {
			p := &disk.Probe{Dir: dir}
			for b.Loop() {
				if err := p.Look(b.Context()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
