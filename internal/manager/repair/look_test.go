package repair

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/recovery/diagnosis"
)

// member makes the data directory of a manager that does not run.
func newMember(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "data")
	d, err := member.Init(member.InitOptions{
		Dir: dir, ClusterName: "test", ThirdVote: member.ThirdVoteManager, Now: time.Now(),
		Addresses: member.Addresses{Cluster: "127.0.0.1:7701", API: "127.0.0.1:7700"},
	})
	if err == nil {
		err = d.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestIdentify: what a directory holds, and what is still known of the member.
func TestIdentify(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(dir string)
		want   diagnosis.Directory
		member futago.MemberID
		keys   bool
	}{
		{"whole", func(string) {}, diagnosis.DirectoryMember, "a", true},
		{"missing", func(dir string) { must(t, os.RemoveAll(dir)) }, diagnosis.DirectoryEmpty, "", false},
		{"only the certificate", func(dir string) { must(t, os.Remove(filepath.Join(dir, "node.json"))) }, diagnosis.DirectoryDamaged, "a", true},
		{"no certificate", func(dir string) { must(t, os.RemoveAll(filepath.Join(dir, "pki"))) }, diagnosis.DirectoryDamaged, "a", false},
		{"damaged", func(dir string) { must(t, os.WriteFile(filepath.Join(dir, "node.json"), []byte("x"), 0o600)) }, diagnosis.DirectoryDamaged, "a", true},
		{"newer", func(dir string) {
			must(t, atomicfile.WriteSummed(filepath.Join(dir, "node.json"), []byte(`{"format":99}`), 0o600))
		}, diagnosis.DirectoryNewer, "a", true},
		{"set aside", func(dir string) { _, err := member.SetAside(dir, time.Now()); must(t, err) }, diagnosis.DirectoryEmpty, "a", true},
		{"imported into the cluster", func(dir string) {
			d, err := member.Open(dir)
			must(t, err)
			must(t, d.Retire(time.Now()))
			must(t, d.Close())
		}, diagnosis.DirectoryDamaged, "a", true},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := newMember(t)
			test.change(dir)
			h := &host{o: Options{Config: config.Config{DataDir: dir}}}
			got, err := h.identify()
			if got != test.want || (err == nil) != (got == diagnosis.DirectoryMember || got == diagnosis.DirectoryEmpty) {
				t.Errorf("it is %q: %v", got, err)
			}
			if h.node.Member != test.member || (h.keys != nil) != test.keys {
				t.Errorf("member %q, keys %t", h.node.Member, h.keys != nil)
			}
		})
	}
}

// TestToken: a host does not become another member by a token that was mixed up.
func TestToken(t *testing.T) {
	dir := newMember(t)
	d, err := member.Open(dir)
	must(t, err)
	forB, err := member.NewAdmission(d, time.Now, nil).Issue(futago.MemberB, time.Hour)
	must(t, err)
	must(t, d.Close())
	h := &host{o: Options{Config: config.Config{DataDir: dir}, Token: forB}}
	if _, err := h.look(t.Context()); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("the host of a takes a token for b: %v", err)
	}
	h.o.Config.DataDir = t.TempDir()
	if f, err := h.look(t.Context()); err != nil || !f.Token || f.Member != futago.MemberB {
		t.Errorf("a new host does not: %+v, %v", f, err)
	}
}

func TestRoom(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "not/made/yet")
	all := room(missing, 0)
	if all == 0 || room(missing, 1<<60) != 0 || room(missing, 1<<20) >= all {
		t.Errorf("room for %d bytes", all)
	}
}
