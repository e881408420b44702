package disk_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/disk"
	"github.com/futago/futago/probes/probetest"
)

// settled returns a probe that has its block, and overwrites it next.
func settled(t *testing.T, dir string) *disk.Probe {
	t.Helper()
	p := disk.InPlace(dir)
	for range 3 {
		if err := p.Look(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func TestInPlace_KeepsOneBlock(t *testing.T) {
	dir := t.TempDir()
	p := settled(t, dir)
	before, errBefore := os.ReadFile(filepath.Join(dir, disk.File))
	errLook := p.Look(t.Context())
	after, errAfter := os.ReadFile(filepath.Join(dir, disk.File))
	if len(before) != 4096 || len(after) != 4096 || string(before) == string(after) {
		t.Errorf("got %d and %d bytes, want one block with new content: %v, %v, %v", len(before), len(after), errBefore, errLook, errAfter)
	}
}

func TestInPlace_FindsAFullDiskAtOnce(t *testing.T) {
	d := smallDisk(t)
	p := settled(t, d.Path())
	if err := d.Fill(0); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		probetest.Expect(t, p.Look(t.Context()), futago.CodeStorageFull, "is full")
	}
	if err := d.Free(); err != nil {
		t.Fatal(err)
	}
	eventually(t, p)
}

func TestInPlace_FindsFaultsAtOnce(t *testing.T) {
	d := faultyDisk(t)
	for words, fault := range map[string]lab.DiskFault{
		"fails: write":     {FailWrite: unix.EIO},
		"input/output":     {FailSync: unix.EIO},
		"is read-only":     {FailWrite: unix.EROFS},
		"has not answered": {Hang: true},
	} {
		p := settled(t, d.Path())
		if err := d.Set(fault); err != nil {
			t.Fatal(err)
		}
		limit := time.Minute
		if fault.Hang {
			limit = 100 * time.Millisecond
		}
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		probetest.Expect(t, p.Look(ctx), futago.CodeUnavailable, words)
		cancel()
		if err := d.Set(lab.DiskFault{}); err != nil {
			t.Fatal(err)
		}
		eventually(t, p)
	}
}
