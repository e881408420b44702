package upgrade

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/internal/version"
	"github.com/futago/futago/store"
)

func binaries(t *testing.T, from release.Release, tags string) (old, current string) {
	t.Helper()
	return release.Build(t, from.Source(t), "futago", ""), release.Build(t, release.Root(t), "futago", tags)
}

func raised(st futago.ClusterStatus) bool { return st.ClusterVersion == clusterversion.Supported }

func TestRollingUpgrade(t *testing.T) {
	tier.Lab(t)
	from := release.Latest
	old, current := binaries(t, from, "")
	s := newSite(t, old)
	s.startAgent(old)
	s.followInput(old)
	jobs := []string{"first", "second", "third", "fourth"}
	stopTraps := s.sendTraps()
	long := s.startNet(old, jobs...)
	s.until("load-0", old, "events --limit 1000 --dir a")
	backedUp := s.traps("a")
	s.write("calendar.yaml", "{name: always, time_zone: UTC, rules: [{}]}")
	s.write("silence.yaml", "{name: quiet, alerts: ['*'], calendar: always}")
	s.write("channel.yaml", "{name: stored, webhook: {url: 'http://127.0.0.1:9/'}}")
	s.run(old, "channel set channel.yaml --dir a")
	s.write("passphrase", "correct horse battery")
	s.run(old, "backup old.tar.gz --dir a --passphrase-file passphrase")

	t.Log("upgrade b and let it lead")
	s.must(s.upgradeFirst(current))
	s.finishJob("first", "second")
	s.until("mixed versions: upgrade manager a", current, "status --dir b")
	s.until("mixed", current, "run web1 --dir b -- echo mixed")
	s.run(current, "calendar set calendar.yaml --dir b")
	s.until("always", old, "calendars --dir a")
	s.run(current, "silence set silence.yaml --dir b")
	s.until("quiet", old, "silences --dir a")
	s.wantVersion(from.ClusterVersion)
	s.until("a runs "+from.Number+" (", current, "status --dir b")
	s.until("b runs "+version.Number+" (", current, "status --dir b")

	t.Log("switch back, with the old command line")
	s.lead("a", old)
	s.must(s.healthy())
	s.until("switched", old, "run web1 --dir b -- echo switched")
	s.checkNewOptionAtStandby(from)

	t.Log("roll b back")
	s.restart("b", old)
	s.must(s.healthy())
	s.finishJob("second", "third")

	t.Log("upgrade both managers; the agent and the witness stay old")
	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	s.run(current, "silence set silence.yaml --dir b")
	s.finishJob("third", "fourth")
	s.finishJob("fourth", "")
	s.checkNet(long, jobs...)
	later := s.startNet(current, "later")
	s.finishJob("later", "")
	s.checkNet(later, "later")
	sent := stopTraps()
	s.checkTraps("a", sent)
	s.checkTraps("b", sent)
	s.must(s.healthy())
	t.Logf("%d traps", sent)

	t.Log("upgrade the agent, which continues at its positions")
	s.stop("agent")
	s.addInput("meanwhile")
	s.spawn("agent", current, "agent run --config agent.toml")
	s.wantInput(current, "first", "meanwhile")

	t.Log("the old binary is refused now, and does no damage")
	s.restart("a", old)
	s.wantFault(s.healthy(), "start Futago with cluster version")
	s.restart("a", current)
	s.must(s.healthy())

	s.stop("agent")
	s.stop("a")
	s.stop("b")
	sessions := map[string]uint32{long: from.ClusterVersion, later: clusterversion.Supported}
	s.checkSessionVersions(sessions)

	t.Log("restore the old backup")
	s.run("mv", "a a.lost")
	s.run(current, "restore old.tar.gz --yes --passphrase-file passphrase "+s.place("a"))
	s.restart("a", current)
	s.await("a", raised)
	s.until("fourth", current, "session --dir a "+long)
	s.until("stored", current, "channels --dir a")
	restored := s.traps("a")
	for mark := range backedUp {
		if restored[mark] != 1 {
			t.Errorf("the restored cluster counts %s %d times", mark, restored[mark])
		}
	}
}

// The first step of the upgrade must fail when the version gate is removed.
func TestWithoutGate(t *testing.T) {
	tier.Lab(t)
	old, ungated := binaries(t, release.Latest, "unsaferules")
	s := newSite(t, old)
	s.env = []string{"FUTAGO_RULES_OFF=VersionGate"}
	err := s.upgradeFirst(ungated)
	s.await("b", raised)
	s.eventually(func() error {
		if err == nil {
			err = s.healthy()
			return errors.New("the old manager survives")
		}
		return nil
	})
	s.wantFault(err, "install Futago with cluster version")
}

// The leader is the one that deviates from the log, so that only a copy of its
// database makes the two equal.
func TestRecoverDiverged(t *testing.T) {
	tier.Lab(t)
	bin := release.Build(t, release.Root(t), "futago", "")
	s := newSite(t, bin)
	s.await("b", raised)
	s.stop("b")
	db := s.open("b")
	applied, err := db.Applied(t.Context())
	s.must(err)
	applied.Hash[0]++
	tx, err := db.Begin(t.Context())
	s.must(err)
	s.must(tx.PutUser(futago.User{Name: "only-on-b", Role: futago.RoleAdmin}))
	s.must(tx.Commit(applied))
	s.must(db.Close())
	s.restart("b", bin)
	s.wantFault(s.healthy(), "databases differ")
	s.await("a", func(st futago.ClusterStatus) bool { return st.ThirdVote.Holders == "a,b" })
	s.lead("b", bin)

	s.run(bin, "recover --yes --config a.toml")
	s.must(s.healthy())
	s.until("only-on-b", bin, "user list --dir a")
}

// upgradeFirst upgrades b and makes it the leader of the old manager a.
func (s *site) upgradeFirst(bin string) error {
	s.t.Helper()
	s.lead("a", bin)
	s.restart("b", bin)
	if err := s.healthy(); err != nil {
		return err
	}
	s.lead("b", bin)
	return s.healthy()
}

// wantVersion checks the cluster version as manager b reports it.
func (s *site) wantVersion(want clusterversion.Version) {
	s.t.Helper()
	if st := s.await("b", func(st futago.ClusterStatus) bool { return st.ClusterVersion >= want }); st.ClusterVersion != want {
		s.t.Fatalf("the cluster is at version %d, want %d", st.ClusterVersion, want)
	}
}

func (s *site) wantFault(err error, text string) {
	s.t.Helper()
	if !strings.Contains(fmt.Sprint(err), text) {
		s.t.Fatalf("got %v, want a fault with %q", err, text)
	}
}

func (s *site) open(m string) *store.Store {
	db, err := store.Open(s.t.Context(), store.Options{Path: s.path(m + "/state.db")})
	s.must(err)
	return db
}

func (s *site) checkSessionVersions(want map[string]uint32) {
	db := s.open("b")
	defer func() { s.must(db.Close()) }()
	tx, err := db.Begin(s.t.Context())
	s.must(err)
	defer tx.Rollback()
	for id, v := range want {
		got, found, err := tx.Session(id)
		if !found || got.Start.ClusterVersion != v {
			s.t.Errorf("session %s has version %d, want %d (found %t, %v)", id, got.Start.ClusterVersion, v, found, err)
		}
	}
}

// checkNewOptionAtStandby removes silences through the upgraded standby b, as its console does, while the old a leads.
func (s *site) checkNewOptionAtStandby(old release.Release) {
	s.t.Helper()
	remove := func(query string) error {
		return s.client("b").Do(s.t.Context(), http.MethodPost, "/api/v1/silences/removals"+query, "", []string{"quiet"}, nil)
	}
	refusal := remove("?with_calendar=true")
	s.wantFault(refusal, "manager a leads, and its release "+old.Number+" (") // the build follows
	s.wantFault(refusal, "does not accept this request (query.with_calendar")
	s.must(remove(""))
}
