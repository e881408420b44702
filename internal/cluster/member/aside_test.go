package member_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

// touch makes files as a member and its host have them.
func touch(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, n := range names {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, n)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, n), []byte(n), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func there(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

func TestSetAside(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	dir, was := d.Path(), d.Node()
	touch(t, dir, "raft.db", "snapshots/1", "spool/1")
	if _, err := member.SetAside(dir, now, "spool"); futago.CodeOf(err) != futago.CodeConflict {
		t.Fatalf("a directory in use was set aside: %v", err)
	}
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	folder, err := member.SetAside(dir, now, "spool")
	if err != nil {
		t.Fatal(err)
	}
	if err := member.Vacant(dir); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"node.json", "pki/ca.key", "raft.db", "snapshots/1"} {
		if there(dir, name) || !there(folder, name) {
			t.Errorf("%s is not in %s", name, folder)
		}
	}
	if !there(dir, "spool/1") {
		t.Error("the host's own files are gone")
	}
	n, k, err := member.Salvage(dir)
	if err != nil || n.Directory != was.Directory || k.Pin() != d.Keys().Pin() {
		t.Errorf("of what was set aside, this is known: %+v, %v", n, err)
	}
}

// TestSetAside_BrokeOff: at no point is there a member without its log, and the next
// try knows as much.
func TestSetAside_BrokeOff(t *testing.T) {
	for _, moved := range [][]string{{"pki"}, {"pki", "node.json"}, {"pki", "node.json", "state.db"}} {
		d := initA(t, "127.0.0.1:7700")
		dir, was := d.Path(), d.Node()
		touch(t, dir, "raft.db", "state.db")
		if err := d.Close(); err != nil {
			t.Fatal(err)
		}
		folder := filepath.Join(dir, "aside", "20261122T020000Z")
		if err := os.MkdirAll(folder, 0o700); err != nil {
			t.Fatal(err)
		}
		for _, name := range moved {
			if err := os.Rename(filepath.Join(dir, name), filepath.Join(folder, name)); err != nil {
				t.Fatal(err)
			}
		}
		if o, err := member.Open(dir); err == nil {
			t.Errorf("after %v a manager can start", moved)
			_ = o.Close()
		}
		if n, _, err := member.Salvage(dir); err != nil || n.Directory != was.Directory {
			t.Errorf("after %v: %+v, %v", moved, n, err)
		}
		if _, err := member.SetAside(dir, now); err != nil {
			t.Error(err)
		}
		if err := member.Vacant(dir); err != nil {
			t.Error(err)
		}
		if n, _, err := member.Salvage(dir); err != nil || n.Directory != was.Directory {
			t.Errorf("after %v and another try: %+v, %v", moved, n, err)
		}
	}
}

// TestSetAside_Order: while node.json is there, so is the log. A member without it could
// vote a second time.
func TestSetAside_Order(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	dir := d.Path()
	touch(t, dir, "raft.db", "thirdvote.json", "aside/20261122T030000Z/node.json/in the way")
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := member.SetAside(dir, now); err == nil {
		t.Fatal("node.json took the place of a folder")
	}
	if !there(dir, "node.json") || !there(dir, "raft.db") || !there(dir, "thirdvote.json") {
		t.Error("the member has lost its memory, and not its name")
	}
}

// TestSalvage_Certificate: it names the cluster and the member where nothing else does.
func TestSalvage_Certificate(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	if err := os.Remove(d.Path("node.json")); err != nil {
		t.Fatal(err)
	}
	n, k, err := member.Salvage(d.Path())
	if err != nil || k == nil || n.ClusterID != d.Node().ClusterID || n.Member != futago.MemberA || n.Members != nil {
		t.Errorf("%+v, %v", n, err)
	}
	if _, k, err := member.Salvage(t.TempDir()); err == nil || k != nil {
		t.Error("an empty directory has keys")
	}
}

// TestJoin_Again: a host whose data are lost learns from its token where it was, and one
// whose join broke off has its token still.
func TestJoin_Again(t *testing.T) {
	a, adm := issuer(t, time.Now)
	issue := func() string {
		token, err := adm.Issue(futago.MemberB, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	o := joinOptions(t, issue())
	if m, was, err := member.ReadJoinToken(o.Token); err != nil || m != futago.MemberB || was.Cluster != "" {
		t.Errorf("%s was at %v, %v", m, was, err)
	}
	b, err := member.Join(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	if token := member.PendingToken(o.Dir); token != "" {
		t.Error("a join that has ended is pending")
	}
	again := joinOptions(t, issue())
	if _, was, err := member.ReadJoinToken(again.Token); err != nil || was.Cluster != o.Addresses.Cluster || was.API != o.Addresses.API {
		t.Errorf("b was at %v, %v", was, err)
	}
	// The issuer has taken it in, and the answer is lost.
	touch(t, again.Dir, "pki") // where a folder has to be made
	if _, err := member.Join(t.Context(), again); err == nil {
		t.Fatal("it did not break off")
	}
	if err := os.Remove(filepath.Join(again.Dir, "pki")); err != nil {
		t.Fatal(err)
	}
	if got := a.Node().Members[futago.MemberB].Joins; got != 2 {
		t.Fatalf("b has joined %d times", got)
	}
	again.Token = member.PendingToken(again.Dir)
	if b, err = member.Join(t.Context(), again); err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if got := a.Node().Members[futago.MemberB].Joins; got != 2 {
		t.Errorf("the repetition counts as join %d", got)
	}
}
