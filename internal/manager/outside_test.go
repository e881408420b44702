package manager_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/controller"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/manager"
)

// asks reaches the other managers as id, by what its data directory holds.
func (s *site) asks(id futago.MemberID) *link.Dialer {
	s.t.Helper()
	n, k, err := member.Salvage(s.dir(id))
	s.must(err)
	addrs := map[futago.MemberID]string{}
	for m, a := range n.Members {
		addrs[m] = a.Cluster
	}
	return link.NewDialer(n.ClusterID, k, addrs)
}

// TestRejoin puts a manager to rest under its running controller, gives its directory up,
// and joins anew with the token that its old certificate gets: traps are received
// all the time, and the host goes on as the new member.
func TestRejoin(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	ctx := t.Context()
	b := s.running[futago.MemberB]
	if _, err := manager.AskJoinToken(ctx, s.asks(futago.MemberB), futago.MemberA); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("a token for a manager that runs: %v", err)
	}
	s.must(local.Rest(ctx, s.dir(futago.MemberB)))
	if a, err := local.Status(ctx, s.dir(futago.MemberB)); err != nil || a.Host.Process.State != futago.ProcessResting {
		t.Errorf("its process is %q, %v", a.Host.Process.State, err)
	}
	s.send("while it rests", futago.MemberB)
	_, err := member.SetAside(s.dir(futago.MemberB), time.Now(), append([]string{controllerlink.SettingsFile, "diary"}, local.Files...)...)
	s.must(err)
	d := s.asks(futago.MemberB) // from what was set aside
	if r, err := manager.Ask(ctx, d, futago.MemberA); err != nil || !r.Acting || r.Members[futago.MemberB].Cluster != s.addresses(futago.MemberB).Cluster {
		t.Errorf("%+v, %v", r, err)
	}
	token, err := manager.AskJoinToken(ctx, d, futago.MemberA)
	s.must(err)
	if m, _, err := member.ReadJoinToken(token); err != nil || m != futago.MemberB {
		t.Errorf("the token is for %q, %v", m, err)
	}
	joined, err := member.Join(ctx, member.JoinOptions{Dir: s.dir(futago.MemberB), Token: token, Addresses: s.addresses(futago.MemberB), Now: time.Now()})
	s.must(err)
	s.must(joined.Close())
	if _, err := manager.Ask(ctx, d, futago.MemberA); futago.CodeOf(err) != futago.CodeUnauthorized {
		t.Errorf("the directory that was given up has a say: %v", err)
	}
	s.must(local.Resume(ctx, s.dir(futago.MemberB)))
	select {
	case err := <-b.done:
		if !errors.Is(err, controller.ErrReplaced) {
			t.Fatalf("the controller ends with %v", err)
		}
	case <-time.After(patience):
		t.Fatal("the controller goes on with the old identity")
	}
	s.must(b.c.Close())
	delete(s.running, futago.MemberB)
	s.start(futago.MemberB)
	s.awaitWord(futago.MemberA, futago.RedundancyFull)
	s.recorded(futago.MemberA, "while it rests")
}

// TestRest_Resume: a manager that has rested goes on with its directory.
func TestRest_Resume(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.start(futago.MemberA)
	s.leader(futago.MemberA)
	for range 2 {
		s.must(local.Rest(t.Context(), s.dir(futago.MemberA)))
		d, err := member.Open(s.dir(futago.MemberA))
		s.must(err)
		s.must(d.Close())
		s.must(local.Resume(t.Context(), s.dir(futago.MemberA)))
		s.leader(futago.MemberA)
	}
}

// TestJoinToken_OnlyHolder: nobody takes the place of a manager whose disk alone has
// everything.
func TestJoinToken_OnlyHolder(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	s.mustStop(futago.MemberB)
	s.must(s.custom(futago.MemberA, "seen by a alone"))
	s.mustStop(futago.MemberA)
	s.start(futago.MemberB)
	s.awaitWord(futago.MemberB, futago.RedundancyStoppedSafe, "only manager a has the latest data")
	err := s.client(futago.MemberB, func(c *client.Client) error {
		return c.Do(t.Context(), http.MethodPost, "/api/v1/join-tokens", "", map[string]string{"member": "a"}, nil)
	})
	if futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), "futago recover --lost") {
		t.Errorf("a token for the place of the only holder: %v", err)
	}
}
