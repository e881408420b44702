package integration_test

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
)

// Two hosts and nothing else: the rows of the table in docs/guide/third-vote.md.

// isolated is a site without a third place. A busy machine must not look like a host
// that was cut off, for who was has to ask.
func isolated(t *testing.T) *site {
	t.Helper()
	return newSite(t, rig.Options{Isolation: true, Heartbeat: 500 * time.Millisecond})
}

func TestIsolation_Faults(t *testing.T) {
	t.Parallel()
	s := isolated(t)
	value := s.writes(s.leads())
	// harm has one manager go on without the other, which then comes back.
	harm := func(name string, victim func() string, do, undo func(host string)) {
		t.Run(name, func(t *testing.T) {
			host := victim()
			other := peer(host)
			do(host)
			at := time.Now()
			value = s.writes(other)
			t.Logf("the first write after it took %s", time.Since(at).Round(time.Millisecond))
			s.word(other, futago.RedundancyNoSpare, "manager "+host+" does not answer")
			undo(host)
			s.AwaitFull(30 * time.Second)
			s.holds(s.leads(), value)
		})
	}
	leader := func() string { return s.leads() }
	standby := func() string { return peer(s.leads()) }
	kill, start := func(h string) { s.kill(h) }, func(h string) { s.start(h) }
	harm("standby dies", standby, kill, start)
	harm("leader dies", leader, kill, start)
	off := func(h string) { s.must(s.Lab.Host(h).PowerOff()) }
	on := func(h string) { s.must(s.Lab.Host(h).PowerOn()); s.start(h) }
	harm("standby's host dies", standby, off, on)
	harm("leader's host dies", leader, off, on)
	harm("leader is cut off from everything", leader, func(h string) { s.must(s.Lab.Isolate(h)) }, func(h string) {
		s.word(h, futago.RedundancyStoppedSafe, "targets answer")
		s.must(s.Lab.Rejoin(h))
	})

	t.Run("both restart", func(t *testing.T) {
		s.kill("a", "b")
		s.start("a", "b")
		s.AwaitFull(30 * time.Second)
		s.holds(s.leads(), value)
	})
	t.Run("only the stale one boots", func(t *testing.T) {
		stale := standby()
		fresh := peer(stale)
		s.kill(stale)
		value = s.writes(fresh)
		s.kill(fresh)
		s.start(stale)
		s.word(stale, futago.RedundancyStoppedSafe, "only the other manager knows whether it went on alone")
		s.refuses(stale)
		s.start(fresh)
		s.AwaitFull(30 * time.Second)
		s.holds(s.leads(), value)
	})
	s.same()
}

// The network between the managers fails, and both see the outside: both go on. When
// they meet, one of them stops and says why, and the other one works on.
func TestIsolation_CutBetweenManagers(t *testing.T) {
	t.Parallel()
	s := isolated(t)
	before := s.send()
	s.only("a", before, "a", "b")
	s.must(s.Lab.Cut("a", "b"))
	texts := map[string]string{}
	for _, h := range []string{"a", "b"} {
		s.writes(h)
		texts[h] = s.send(h)
		s.only(h, texts[h], h)
	}
	s.must(s.Lab.Heal("a", "b"))
	kept, lost := "", ""
	s.require(20*time.Second, "one of them stops", func() error {
		for _, h := range []string{"a", "b"} {
			st, err := s.Status(h)
			if err != nil {
				return err
			}
			for _, m := range st.Members {
				if string(m.Member) == h && m.Local.State == string(futago.CodeConflict) {
					kept, lost = peer(h), h
					return nil
				}
			}
		}
		return errors.New("both take part")
	})
	for _, h := range []string{kept, lost} {
		s.word(h, futago.RedundancyNoSpare, fmt.Sprintf("manager %s does not take part: the network between the managers was cut, both continued, and the history of manager %s was kept", lost, kept))
	}
	value := s.writes(kept)
	// Its history stays as it was, and it stays out.
	s.kill(lost)
	s.start(lost)
	s.word(lost, futago.RedundancyNoSpare, "the history of manager "+kept+" was kept")
	s.only(kept, texts[kept], kept)
	if found, err := s.with(kept, texts[lost]); err != nil || len(found) > 0 {
		t.Errorf("%v, %v: two histories became one", found, err)
	}
	// As the handbook says.
	s.stop(lost)
	s.must(os.Rename(s.Path(lost), s.Path(lost)+".split"))
	s.Join(lost, kept)
	s.start(lost)
	s.AwaitFull(30 * time.Second)
	s.holds(s.leads(), value)
	s.only(lost, before, "a", "b")
	s.same()
}
