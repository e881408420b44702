package groupcmd

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

func TestGroupServiceReloadsKeys(t *testing.T) {
	path := filepath.Join(t.TempDir(), "data")
	create := func() *member.Dir {
		if err := os.RemoveAll(path); err != nil {
			t.Fatal(err)
		}
		d, err := member.Init(member.InitOptions{
			Dir: path, ClusterName: "plant", ThirdVote: member.ThirdVoteManager, Now: time.Now(),
			Addresses: member.Addresses{Cluster: "127.0.0.1:1", API: "127.0.0.1:2"},
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = d.Close() })
		return d
	}
	w := newWay(create(), config.Config{})
	reloads := func() bool {
		before := w.members.Load()
		before.SetAddress(futago.MemberA, "") // the report fails without any traffic
		if _, _, err := w.Report(t.Context(), futago.GroupReport{}); err == nil {
			t.Fatal("a report succeeded without a manager")
		}
		return w.members.Load() != before
	}
	if next := create(); !reloads() || w.dir.Keys().Pin() != next.Keys().Pin() {
		t.Error("the service kept the keys of the replaced directory")
	}
	if reloads() {
		t.Error("the service reloaded unchanged keys")
	}
}
