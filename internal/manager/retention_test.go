package manager_test

import (
	"bufio"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
)

const policyPath = "/retention-policies/default"

func (s *site) awaitStatus(id futago.MemberID, what string, ok func(futago.ClusterStatus) bool) {
	s.t.Helper()
	s.eventually(what, func() error {
		st, err := s.status(id)
		if err == nil && !ok(st) {
			err = fmt.Errorf("%s %q %q %+v", st.Redundancy, st.Findings, st.Advice, st.Members)
		}
		return err
	})
}

func (s *site) awaitEqual() {
	s.t.Helper()
	s.awaitStatus(futago.MemberA, "equal hashes and an empty spool", func(st futago.ClusterStatus) bool {
		return st.Redundancy == futago.RedundancyFull && st.Equality.State == "equal" && st.Members[0].Local.Spool.Depth == 0
	})
}

func asksForPolicy(st futago.ClusterStatus) bool {
	return strings.Contains(strings.Join(st.Advice, ""), "no retention policy")
}

func (s *site) removePolicy() {
	s.awaitStatus(futago.MemberA, "the initial policy", func(st futago.ClusterStatus) bool { return st.ClusterVersion > 1 && !asksForPolicy(st) })
	s.rest(s.leader(futago.MemberA), 204, "DELETE", policyPath, "")
	s.awaitStatus(futago.MemberA, "the request for a policy", asksForPolicy)
}

func (s *site) purge(dryRun bool) (events uint64) {
	s.t.Helper()
	for req := (retention.PurgeRequest{Before: time.Now(), DryRun: dryRun, From: 1}); req.From != 0; {
		var res retention.PurgeResult
		s.must(s.client(futago.MemberA, func(c *client.Client) error {
			return c.Do(s.t.Context(), http.MethodPost, retention.PurgePath, newKey(), req, &res)
		}))
		events, req.From = events+res.Events, res.Next
	}
	return events
}

// flood sends a mebibyte of syslog to a, and waits until it is stored or intake pauses.
func (s *site) flood(r *rand.Rand) (paused bool) {
	s.t.Helper()
	c, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", net.JoinHostPort(s.hosts[futago.MemberA], syslogPort))
	s.must(err)
	w, last := bufio.NewWriter(c), ""
	for range 256 {
		noise := make([]byte, 4000) // punctuation, so that the search index stays small
		for i := range noise {
			noise[i] = '!' + byte(r.UintN(15))
		}
		last = string(noise)
		fmt.Fprintf(w, "<30>Nov 22 03:04:05 host app: %s\n", noise)
	}
	s.must(errors.Join(w.Flush(), c.Close()))
	s.eventually("the traps", func() error {
		return s.client(futago.MemberA, func(c *client.Client) error {
			p, err := c.Events(s.t.Context(), futago.EventQuery{Limit: 10})
			if slices.ContainsFunc(p.Events, func(e futago.Event) bool { return e.Trap.Message == last }) {
				return nil
			}
			if ms, _ := s.self(futago.MemberA); ms.Local.IntakePaused {
				paused = true
				return nil
			}
			return errors.Join(errNotYet, err)
		})
	})
	return paused
}

func twoSmallDisks(t *testing.T) *site {
	s := newSite(t, member.ThirdVoteRegister)
	dir := s.dir(futago.MemberA) // already holds its identity
	s.must(os.Rename(dir, dir+".new"))
	s.smallDisk(futago.MemberA, 512)
	s.must(exec.CommandContext(t.Context(), "cp", "-a", dir+".new/.", dir).Run())
	s.smallDisk(futago.MemberB, 512)
	s.change = func(_ futago.MemberID, c *config.Config) {
		c.MinFree, c.Log.Keep, c.Spool.MaxBytes = 32<<20, 1<<20, 8<<20
	}
	s.pair()
	return s
}

func TestRetention_TrapsUntilTheDiskIsFull(t *testing.T) {
	const a, b = futago.MemberA, futago.MemberB
	s, r := twoSmallDisks(t), rand.New(rand.NewPCG(1, 1))
	s.removePolicy()
	await := s.routeAll(a)
	for range 70 {
		s.flood(r)
	}
	s.fill(a, 90<<20)
	s.fill(b, 78<<20)
	for sent := 0; !s.flood(r); sent++ {
		if sent > 100 {
			t.Fatal("intake does not pause")
		}
	}
	s.fill(a, 70<<20) // clear of the threshold
	s.fill(b, 70<<20)

	t.Log("traps wait, and everything else works")
	s.awaitWord(a, futago.RedundancyFull, "traps wait in the spools")
	s.eventually("the spool overflows", func() error {
		for range 20 {
			s.send(strings.Repeat("#", 8000), a)
		}
		if ms, err := s.self(a); ms.Local.Spool.Overflowed == 0 {
			return errors.Join(errNotYet, err)
		}
		return nil
	})
	s.set(a, "{id: nightly, jobs: [{id: ask, approval: {question: 'Run?'}}]}")
	s.startSession(a, httpapi.NewSession{Unit: "nightly"})
	await("job-waiting", alert.Warning)
	await("disk-space", alert.Critical)
	await("traps-dropped", alert.Warning)

	t.Log("something else takes the reserve; purge restarts both")
	for _, id := range []futago.MemberID{a, a, b, b} { // twice, because stopping frees the WAL
		s.eventually("the manager stops", func() error {
			s.fill(id, 30<<20)
			if ms, err := s.self(id); !strings.Contains(ms.Local.Detail, "futago purge") {
				return errors.Join(errNotYet, err)
			}
			return nil
		})
	}
	if counted, deleted := s.purge(true), s.purge(false); counted < 70*256 || deleted < counted {
		t.Errorf("counted %d events and deleted %d", counted, deleted)
	}
	s.awaitStatus(a, "enough space to keep running", func(st futago.ClusterStatus) bool {
		return st.Members[0].Local.FreeBytes > 48<<20 && st.Members[1].Local.FreeBytes > 48<<20
	})
	s.free(a)
	s.free(b)
	s.awaitEqual()
}

func TestSnapshot_LeaderWithFullDisk(t *testing.T) {
	const a, b = futago.MemberA, futago.MemberB
	s, r := twoSmallDisks(t), rand.New(rand.NewPCG(1, 1))
	s.mustStop(b)
	alone := s.awaitWord(a, futago.RedundancyNoSpare)
	term, last := alone.Term, max(alone.Members[0].LastLog, alone.Members[1].LastLog)
	for i := range 1200 { // more entries than the log keeps
		s.must(s.custom(a, fmt.Sprint(i)))
	}
	for range 60 {
		s.flood(r)
	}
	s.eventually("a leader that needs to send a snapshot", func() error {
		for _, m := range regexp.MustCompile(`compacting logs.* to=(\d+)`).FindAllStringSubmatch(s.running[a].log.String(), -1) {
			if to, err := strconv.ParseUint(m[1], 10, 64); err == nil && to > last {
				return nil
			}
		}
		return errNotYet
	})
	// Otherwise the flood's last pages would use the space that remains.
	s.must(s.manager(a).Checkpoint(t.Context()))
	s.fill(a, 45<<20) // 91 % full, and less than the database
	s.start(b)
	s.awaitEqual()
	if st := s.awaitWord(a, futago.RedundancyFull); st.Term != term || !strings.Contains(s.running[b].log.String(), "database replaced") {
		t.Errorf("term %d became %d, or b received no snapshot", term, st.Term)
	}
}
