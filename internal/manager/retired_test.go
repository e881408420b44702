package manager_test

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
)

// A directory whose history was replayed would send its spool a second time.
func TestNew_Retired(t *testing.T) {
	cfg := config.Default()
	cfg.DataDir = filepath.Join(t.TempDir(), "a")
	d, err := member.Init(member.InitOptions{
		Dir: cfg.DataDir, ClusterName: "lab", ThirdVote: member.ThirdVoteManager, Now: time.Now(),
		Addresses: member.Addresses{Cluster: "127.0.0.1:7701", API: "127.0.0.1:7700"},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Retire(time.Now()); err != nil {
		t.Fatal(err)
	}
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	log := slog.New(slog.DiscardHandler)
	if _, err := manager.New(t.Context(), manager.Options{Config: cfg, Logger: log}); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("a manager started: %v", err)
	}
	if _, err := controller.New(t.Context(), controller.Options{Config: cfg, Logger: log}); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("a controller started: %v", err)
	}
}
