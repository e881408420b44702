package runs

import (
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/internal/test/tier"
)

// What cannot be removed keeps no agent from its work.
func TestNew_Remains(t *testing.T) {
	tier.Lab(t)
	dir := t.TempDir()
	j, err := journal.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	busy := filepath.Join(dir, "runs", "busy")
	if err := os.Mkdir(busy, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", busy, "tmpfs", 0, ""); err != nil {
		t.Skipf("no file system can be mounted here: %v", err)
	}
	defer func() { _ = syscall.Unmount(busy, syscall.MNT_DETACH) }()
	if _, err := New(t.Context(), Options{Journal: j, Dir: dir, Logger: slog.New(slog.DiscardHandler)}); err != nil {
		t.Error(err)
	}
}
