package manager_test

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/site/configdir"
)

const policyFile = "retention-policies.yaml"

// firstExport returns the directory and the files of the first export that a manager answers.
func (s *site) firstExport(id futago.MemberID) (dir string, files map[string]string) {
	s.t.Helper()
	dir, files = s.t.TempDir(), map[string]string{}
	var names []string
	s.eventually("an export", func() error {
		return s.client(id, func(c *client.Client) (err error) {
			names, err = configdir.Export(s.t.Context(), c, dir)
			return err
		})
	})
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(dir, name))
		s.must(err)
		files[name] = string(text)
	}
	if !strings.Contains(files[policyFile], "days: 400") {
		s.t.Fatalf("the export from %s has the retention policy %q", id, files[policyFile])
	}
	return dir, files
}

// pruning returns what apply --prune would change.
func (s *site) pruning(dir string) (changes []configdir.Change) {
	s.t.Helper()
	s.eventually("a plan", func() error {
		return s.client(s.leader(futago.MemberA), func(c *client.Client) error {
			plan, err := planPruning(s.t.Context(), c, dir)
			if err == nil {
				changes = plan.Changes
			}
			return err
		})
	})
	return changes
}

// Every export of an untouched cluster is the same, from the first answer of each manager on.
func TestFounding_FirstExportIsComplete(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.start(futago.MemberA)
	dir, first := s.firstExport(futago.MemberA)
	s.join(futago.MemberA, futago.MemberB)
	s.start(futago.MemberB)
	_, joined := s.firstExport(futago.MemberB)
	s.awaitEqual()
	s.mustStop(futago.MemberA)
	s.eventually("b as the leader", func() error { return s.custom(futago.MemberB, "alone") })
	s.start(futago.MemberA)
	s.awaitEqual()
	_, later := s.firstExport(futago.MemberB)
	if !maps.Equal(first, joined) || !maps.Equal(first, later) {
		t.Errorf("the exports differ:\nfirst  %q\njoined %q\nlater  %q", first, joined, later)
	}
	if changes := s.pruning(dir); len(changes) > 0 {
		t.Errorf("the first export would change %s", changes)
	}

	policy := filepath.Join(dir, policyFile)
	s.must(os.Remove(policy))
	if changes := s.pruning(dir); len(changes) > 0 {
		t.Errorf("files that do not mention the policy would change %s", changes)
	}
	s.must(os.WriteFile(policy, []byte("[]\n"), 0o600))
	if changes := s.pruning(dir); len(changes) != 1 {
		t.Errorf("an empty list must remove the policy, and would change %s", changes)
	}
}

// With a third manager, a has no leader until b joins, so the test decides how long the cluster is new.
func TestFounding_BeforeTheFirstLeader(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteManager)
	s.start(futago.MemberA)
	s.awaitWord(futago.MemberA, futago.RedundancyStoppedSafe, "futago token join --member b")
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	err := s.client(futago.MemberA, func(c *client.Client) error {
		_, err := configdir.Export(ctx, c, t.TempDir())
		return err
	})
	if err == nil {
		t.Error("a manager exported its empty database as the cluster's configuration")
	}

	s.mustStop(futago.MemberA)
	s.start(futago.MemberA)
	s.join(futago.MemberA, futago.MemberB)
	s.start(futago.MemberB)
	s.leader(futago.MemberA)
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		s.firstExport(id)
		st, err := s.status(id)
		s.must(err)
		if st.ClusterVersion != clusterversion.Supported {
			t.Errorf("%s is at cluster version %d", id, st.ClusterVersion)
		}
	}
}
