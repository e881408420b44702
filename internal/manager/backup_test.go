package manager_test

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/test/tier"
)

const passphrase = "correct horse battery"

// backup fetches one from a manager.
func (s *site) backup(id futago.MemberID, passphrase string) []byte {
	s.t.Helper()
	var b []byte
	s.must(s.client(id, func(c *client.Client) error {
		header := http.Header{}
		if passphrase != "" {
			header.Set("Futago-Passphrase", passphrase)
		}
		body, err := c.Download(s.t.Context(), "/api/v1/backup", header)
		if err != nil {
			return err
		}
		defer body.Close()
		b, err = io.ReadAll(body)
		return err
	}))
	return b
}

// restore makes manager a anew; change may be nil.
func (s *site) restore(file []byte, change func(*manager.RestoreOptions)) error {
	s.t.Helper()
	r, err := backup.NewReader(bytes.NewReader(file))
	if err != nil {
		return err
	}
	o := manager.RestoreOptions{
		Config: s.config(futago.MemberA), Addresses: s.addresses(futago.MemberA), Backup: r,
		Passphrase: passphrase, Now: time.Now(),
	}
	if change != nil {
		change(&o)
	}
	_, err = manager.Restore(s.t.Context(), o)
	return err
}

// messages are the texts of a manager's history, with how often each is there.
func (s *site) messages(id futago.MemberID) map[string]int {
	s.t.Helper()
	all := map[string]int{}
	s.must(s.client(id, func(c *client.Client) error {
		for q := (futago.EventQuery{Limit: 1000, Ascending: true}); ; {
			p, err := c.Events(s.t.Context(), q)
			if err != nil || len(p.Events) == 0 {
				return err
			}
			for _, e := range p.Events {
				all[e.Trap.Message]++
				q.After = e.ID
			}
		}
	}))
	return all
}

// TestManager_Restore loses both hosts after a backup that was made under load,
// and goes on from it. One of the old managers comes back in between.
func TestManager_Restore(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newPair(t)
	user := map[string]string{"name": "mai", "role": "admin", "password": passphrase}
	s.must(s.client(s.leader(futago.MemberA), func(c *client.Client) error {
		return c.Do(t.Context(), http.MethodPost, "/api/v1/users", newKey(), user, nil)
	}))
	ca, err := os.ReadFile(filepath.Join(s.dir(futago.MemberA), "pki", "ca.crt"))
	s.must(err)

	// Load, before and after the backup's moment.
	stop, sent := make(chan struct{}), 0
	var load sync.WaitGroup
	load.Go(func() {
		for ; ; sent++ {
			select {
			case <-stop:
				return
			case <-time.After(500 * time.Microsecond):
				s.send(fmt.Sprintf("trap %d", sent), futago.MemberA, futago.MemberB)
			}
		}
	})
	s.recorded(futago.MemberB, "trap 300")
	files := map[futago.MemberID][]byte{}
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		files[id] = s.backup(id, passphrase)
	}
	close(stop)
	load.Wait()
	// The backups cost no trap.
	s.recorded(futago.MemberA, fmt.Sprintf("trap %d", sent-1))
	for i, all := 0, s.messages(futago.MemberA); i < sent; i++ {
		if n := all[fmt.Sprintf("trap %d", i)]; n != 1 {
			t.Errorf("trap %d is there %d times", i, n)
		}
	}
	m, err := backup.Verify(bytes.NewReader(files[futago.MemberB]))
	if err != nil || m.MadeBy != futago.MemberB || len(m.Users) != 1 || m.Newest == nil || !m.Keys {
		t.Fatalf("the backup: %+v, %v", m, err)
	}

	s.mustStop(futago.MemberA)
	s.mustStop(futago.MemberB)
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		s.must(os.Rename(s.dir(id), s.dir(id)+".old"))
	}
	s.must(s.restore(files[futago.MemberB], nil))
	s.start(futago.MemberA)
	s.awaitWord(futago.MemberA, futago.RedundancyNoSpare, "manager b has not joined yet")
	s.eventually("the new manager works", func() error { return s.custom(futago.MemberA, "anew") })

	// The old b finds the new a where the old one was.
	s.must(os.Rename(s.dir(futago.MemberB)+".old", s.dir(futago.MemberB)))
	s.start(futago.MemberB)
	s.awaitWord(futago.MemberB, futago.RedundancyStoppedSafe, "one of the two was restored from a backup")
	s.eventually("elections of the old manager", func() error {
		if n := strings.Count(s.running[futago.MemberB].log.String(), "entering candidate state"); n < 5 {
			return fmt.Errorf("only %d", n)
		}
		return nil
	})
	if st, err := s.status(futago.MemberA); err != nil || st.Leader != futago.MemberA || st.Members[1].Reachable {
		t.Errorf("with an old manager back: %+v, %v", st, err)
	}
	if st, err := s.status(futago.MemberB); err != nil || st.Leader != "" {
		t.Errorf("the old manager sees %+v, %v", st, err)
	}
	s.must(s.custom(futago.MemberA, "still"))
	s.mustStop(futago.MemberB)
	s.must(os.Rename(s.dir(futago.MemberB), s.dir(futago.MemberB)+".old"))

	s.join(futago.MemberA, futago.MemberB)
	s.start(futago.MemberB)
	s.awaitWord(futago.MemberA, futago.RedundancyFull)
	if st := s.awaitWord(futago.MemberB, futago.RedundancyFull); st.Equality.State != "equal" || st.ClusterID == m.ClusterID {
		t.Errorf("databases are %s, the cluster's id %s", st.Equality.State, st.ClusterID)
	}
	s.send("afterwards", futago.MemberA, futago.MemberB)
	e := s.recorded(futago.MemberB, "afterwards")
	if len(e.Receipts) != 2 {
		s.require("both receipts", func() error {
			if e = s.recorded(futago.MemberB, "afterwards"); len(e.Receipts) != 2 {
				return fmt.Errorf("receipts %+v", e.Receipts)
			}
			return nil
		})
	}
	all := s.messages(futago.MemberB)
	for i := range 301 {
		if n := all[fmt.Sprintf("trap %d", i)]; n != 1 {
			t.Errorf("trap %d is there %d times", i, n)
		}
	}
	if all["k=anew"] != 1 || all["k=still"] != 1 {
		t.Errorf("the history lacks what was recorded alone: %v", all)
	}
	// The old user signs in, and clients trust the managers by the old CA.
	c, err := client.New(client.Config{Addresses: []string{s.addresses(futago.MemberB).API}, CA: ca, User: "mai", Password: passphrase})
	s.must(err)
	defer c.Close()
	if _, err := c.Status(t.Context()); err != nil {
		t.Error(err)
	}
}

// TestRestore_Refuses leaves no member behind whatever is wrong.
func TestRestore_Refuses(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.start(futago.MemberA)
	s.leader(futago.MemberA)
	s.require("an event", func() error { return s.custom(futago.MemberA, "x") })
	other := newSite(t, member.ThirdVoteRegister)
	file, bare := s.backup(futago.MemberA, passphrase), s.backup(futago.MemberA, "")
	for name, c := range map[string]struct {
		file   []byte
		change func(*manager.RestoreOptions)
		want   futago.Code
		words  string
	}{
		"a member is there": {file, nil, futago.CodeConflict, "already holds a member"},
		"wrong passphrase": {file, func(o *manager.RestoreOptions) {
			o.Config.DataDir, o.Passphrase = s.dir("x"), "something else"
		}, futago.CodeUnauthorized, "passphrase is wrong"},
		"no keys in it": {bare, func(o *manager.RestoreOptions) { o.Config.DataDir = s.dir("x") }, futago.CodeInvalid, "holds no keys"},
		"cut short": {file[:len(file)-100], func(o *manager.RestoreOptions) {
			o.Config.DataDir, o.ThirdVote = s.dir("x"), member.ThirdVoteManager
		}, futago.CodeCorrupt, "truncated or damaged"},
		"no way to the register": {bare, func(o *manager.RestoreOptions) {
			o.Config.DataDir, o.Passphrase = s.dir("x"), ""
		}, futago.CodeInvalid, "name it with --witness"},
		"a manager runs": {file, func(o *manager.RestoreOptions) {
			o.Config.DataDir = s.dir("x")
		}, futago.CodeConflict, "a manager of the cluster runs at " + s.addresses(futago.MemberA).Cluster},
		"another cluster's record": {file, func(o *manager.RestoreOptions) {
			o.Config.DataDir, o.Register = s.dir("x"), other.invitation
		}, futago.CodeConflict, "belongs to another cluster"},
		"no space": {file, func(o *manager.RestoreOptions) {
			o.Config.DataDir, o.Config.MinFree = s.dir("x"), 1<<60
		}, futago.CodeStorageFull, "are needed"},
	} {
		t.Run(name, func(t *testing.T) {
			err := s.restore(c.file, c.change)
			if futago.CodeOf(err) != c.want || !strings.Contains(fmt.Sprint(err), c.words) {
				t.Errorf("got %v", err)
			}
			if err := member.Vacant(s.dir("x")); err != nil {
				t.Errorf("afterwards: %v", err)
			}
		})
	}
}

// TestManager_RestoreThirdMember is the other kind of third vote, with a backup
// from before anything was recorded, and new keys.
func TestManager_RestoreThirdMember(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteManager)
	s.start(futago.MemberA)
	s.eventually("a session", func() error {
		ms, err := s.self(futago.MemberA)
		if err == nil && ms.Local.State != "running" {
			err = fmt.Errorf("it is %s", ms.Local.State)
		}
		return err
	})
	file := s.backup(futago.MemberA, passphrase)
	if m, err := backup.Verify(bytes.NewReader(file)); err != nil || m.Entry != 0 || m.Newest != nil {
		t.Fatalf("the backup: %+v, %v", m, err)
	}
	s.mustStop(futago.MemberA)
	s.must(os.Rename(s.dir(futago.MemberA), s.dir(futago.MemberA)+".old"))
	s.must(s.restore(file, func(o *manager.RestoreOptions) { o.Passphrase = "" }))
	s.start(futago.MemberA)
	s.join(futago.MemberA, futago.MemberB)
	s.start(futago.MemberB)
	s.awaitWord(futago.MemberB, futago.RedundancyNoSpare, "the third member w does not take part")
	s.must(s.custom(futago.MemberB, "first"))
	s.recorded(futago.MemberA, "k=first")
}

// TestManager_RestoreAndOldPair lets both old managers come back together. They
// are a majority, but the record says that they are replaced.
func TestManager_RestoreAndOldPair(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newPair(t)
	file := s.backup(futago.MemberA, passphrase)
	old := *s
	old.root, old.running, old.hosts = filepath.Join(s.root, "old"), map[futago.MemberID]*running{}, maps.Clone(s.hosts)
	s.must(os.Mkdir(old.root, 0o700))
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		s.mustStop(id)
		s.must(os.Rename(s.dir(id), old.dir(id)))
	}
	s.hosts[futago.MemberA] = strings.TrimSuffix(s.hosts[futago.MemberA], "0") + "9"
	s.must(s.restore(file, nil))
	s.start(futago.MemberA)
	s.awaitWord(futago.MemberA, futago.RedundancyNoSpare, "manager b has not joined yet")
	before, err := s.status(futago.MemberA)
	s.must(err)

	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		old.start(id)
		defer old.mustStop(id)
	}
	old.eventually("elections of the old managers", func() error {
		if n := strings.Count(old.running[futago.MemberB].log.String(), "entering candidate state"); n < 10 {
			return fmt.Errorf("only %d", n)
		}
		return nil
	})
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		if st := old.awaitWord(id, futago.RedundancyStoppedSafe); st.Leader != "" {
			t.Errorf("the old %s sees the leader %s", id, st.Leader)
		}
	}
	s.must(s.custom(futago.MemberA, "of the present"))
	after, err := s.status(futago.MemberA)
	s.must(err)
	if before.ThirdVote.Version != after.ThirdVote.Version || after.ThirdVote.Holders != "a" || after.Leader != futago.MemberA {
		t.Errorf("the record was %+v, and is %+v", before.ThirdVote, after.ThirdVote)
	}
}

func TestRestoredFenceDeviceIsUnused(t *testing.T) {
	tier.Lab(t)
	const device = `{"name":"bmc","host":"b","agent":"fence_absent"}`
	admin := newAdmin(t)
	s := admin.s
	admin.do(200, "PUT", "fence-devices/bmc", device)
	file := s.backup(admin.at, passphrase)
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		s.mustStop(id)
		s.must(os.Rename(s.dir(id), s.dir(id)+".old"))
	}
	var named string
	s.must(s.restore(file, func(o *manager.RestoreOptions) { o.NoteDevice = func(name string) { named += name } }))
	if named != "bmc" {
		t.Errorf("the restore named %q", named)
	}
	s.start(futago.MemberA)
	s.eventually("the new manager works", func() error { return s.custom(futago.MemberA, "anew") })
	admin.at = futago.MemberA
	admin.await("fence", "it comes from a backup")
	admin.do(200, "PUT", "fence-devices/bmc", device)
	admin.await("fence", "fence_absent is not installed") // now its agent is called
}
