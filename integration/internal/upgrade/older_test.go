package upgrade

import (
	"crypto/sha256"
	"maps"
	"slices"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/test/tier"
)

// A running cluster of 0.7.0 is stopped, and starts with this build. Its agent and witness stay old.
func TestStoppedUpgrade(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Seventh, "")
	s := newSite(t, old)
	s.startAgent(old)
	jobs := []string{"first", "second"}
	long := s.startNet(old, jobs...)
	s.stop("a")
	s.stop("b")

	s.restart("a", current)
	s.awaitRefusal(current, "a", "b does not answer")
	s.restart("b", current)
	s.await("a", raised)
	s.must(s.healthy())
	s.finishJob("first", "second")
	s.finishJob("second", "")
	s.checkNet(long, jobs...)
	s.until("still served", current, "run web1 --dir a -- echo still served")
}

// A manager that is upgraded beside one of 0.7.0 changes nothing, so that it can be rolled back.
func TestRollingFromOlderIsRefused(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Seventh, "")
	s := newSite(t, old)
	s.lead("a", old)
	s.stop("b")
	before := s.replicaSums("b")

	s.restart("b", current)
	s.awaitRefusal(current, "b", "a runs 0.7.0")
	token := s.run(old, "token create both --role viewer --dir a")
	s.run(current, "scopes --api "+s.hosts["b"]+":7700,"+s.hosts["a"]+":7700 --ca a/pki/ca.crt --api-token "+token)
	s.run("logger", "-n "+s.hosts["b"]+" -P 5514 -d -t app only-on-b")
	s.until("written-alone", old, "scope set written-alone --dir a")
	s.stop("b")
	if after := s.replicaSums("b"); !maps.Equal(after, before) {
		t.Errorf("the refused manager has changed its files:\n%x\n%x", before, after)
	}

	s.restart("b", old)
	s.must(s.healthy())
	s.wantVersion(clusterversion.V7)
	s.until("only-on-b", old, "events --dir b")
	s.until("written-alone", old, "scopes --dir b")
}

// The survivor of a cluster of 0.7.0 is upgraded after the other manager is lost.
func TestUpgradeWithLostManager(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Seventh, "")
	s := newSite(t, old)
	s.run(old, "scope set kept --dir a")
	s.lead("a", old)
	s.stop("b")
	s.restart("a", current)
	s.awaitRefusal(current, "a", "futago recover --lost")

	_, _ = s.try(current, "recover --lost --yes --config a.toml") // it ends by asking for a second manager
	s.await("a", func(st futago.ClusterStatus) bool {
		return st.Leader == "a" && st.ClusterVersion >= clusterversion.Floor
	})
	s.until("kept", current, "scopes --dir a")
	s.run(current, "scope set added --dir a")
}

// awaitRefusal waits until a manager's status has its obstacle, and both ways on.
func (s *site) awaitRefusal(bin, member, obstacle string) {
	s.t.Helper()
	for _, want := range []string{obstacle, "stop every member", "upgrade to 0.8.0 first"} {
		s.until(want, bin, "status --dir "+member)
	}
	st := s.await(member, func(futago.ClusterStatus) bool { return true })
	takesPart := func(m futago.MemberStatus) bool { return string(m.Member) == member && m.Role != "stopped" }
	if slices.ContainsFunc(st.Members, takesPart) {
		s.t.Fatalf("manager %s takes part: %+v", member, st.Members)
	}
}

// replicaSums returns the checksums of a stopped manager's log, database and vote.
func (s *site) replicaSums(member string) map[string][sha256.Size]byte {
	sums := map[string][sha256.Size]byte{}
	for _, name := range []string{"raft.db", "state.db", "thirdvote.json", "node.json"} {
		sums[name] = sha256.Sum256([]byte(s.read(member + "/" + name)))
	}
	return sums
}
