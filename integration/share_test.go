package integration_test

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/futago"
)

// A cluster whose third vote is a directory on a real Samba share.

func TestShare_LeaderDies(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{OnShare: true})
	leader := s.leads()
	before := s.writes(leader)
	if out := s.run(leader, "status", "--dir", s.Path(leader)); !strings.Contains(out, "share at "+s.ShareAddress()) || strings.Contains(out, samba.Password) {
		t.Errorf("status: %s", out)
	}
	s.kill(leader)
	at := time.Now()
	text := s.send(peer(leader))
	s.only(peer(leader), text, peer(leader))
	t.Logf("the first trap after the death was recorded within %s", time.Since(at).Round(time.Millisecond))
	s.holds(peer(leader), before)
	s.start(leader)
	s.same()
}

// The share is away, or too slow, when a manager dies: the service stops, and goes
// on by itself when the share is there again.
func TestShare_AwayThenStandbyDies(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ away, back func(s *site) error }{
		"frozen":  {func(s *site) error { return s.Share().Freeze() }, func(s *site) error { return s.Share().Thaw() }},
		"stopped": {func(s *site) error { return s.Share().Kill() }, func(s *site) error { return s.Share().Start(s.t.Context()) }},
		"slow": {
			func(s *site) error { s.witnessDelay(50 * time.Millisecond); return nil },
			func(s *site) error { s.witnessDelay(0); return nil },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, rig.Options{OnShare: true, Lab: lab.Config{Fabric: lab.Switch, Seed: 1}})
			leader := s.leads()
			r := s.reign(leader)
			s.must(c.away(s))
			s.word(leader, futago.RedundancyNoSpare, "the third vote does not answer")
			value := s.writes(leader)
			r.goesOn(0)
			s.kill(peer(leader))
			s.word(leader, futago.RedundancyStoppedSafe, "the third vote does not answer")
			s.refuses(leader)
			s.must(c.back(s))
			s.holds(s.leads(leader), value)
			s.writes(leader)
			s.start(peer(leader))
			s.same()
		})
	}
}

// passwordFile holds the password of the share's user.
func (s *site) passwordFile() string {
	s.t.Helper()
	path := filepath.Join(s.Lab.Dir(), "password")
	s.must(os.WriteFile(path, []byte(samba.Password+"\n"), 0o600))
	return path
}

// The register's directory is lost, and both managers stop: another one takes its
// place by an operator's word.
func TestOperator_ShareLost(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{OnShare: true})
	l := s.leads()
	value, text := s.writes(l), s.send()
	s.only(l, text, "a", "b")
	s.must(os.RemoveAll(filepath.Join(s.Share().Files, "rig")))
	s.word(l, futago.RedundancyNoSpare, "the third vote does not answer")
	s.seize(l, "--witness", s.ShareAddress()+"-2", "--password-file", s.passwordFile())
	s.recovered(text, value)
}

// The third vote moves from a witness to a share under writes; then the witness is
// gone for good, and both managers in turn.
func TestOperator_MoveRegister(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{})
	s.Share()
	leader := s.leads()
	r := s.reign(leader)
	var wg sync.WaitGroup
	stop := make(chan struct{})
	var value string
	wg.Go(func() {
		for {
			select {
			case <-stop:
				return
			default:
				if v, err := s.write(leader); err == nil {
					value = v
				} else {
					t.Errorf("a write during the move: %v", err)
				}
			}
		}
	})
	stopWriting := sync.OnceFunc(func() {
		close(stop)
		wg.Wait()
	})
	defer stopWriting() // a write that outlived a failed test would end the whole run
	t.Log(s.run(peer(leader), "witness", "move", "--dir", s.Path(peer(leader)), "--to", s.ShareAddress(), "--password-file", s.passwordFile()))
	stopWriting()
	r.goesOn(0)
	s.kill("w")
	s.AwaitFull(20 * time.Second)
	for range 2 {
		l := s.leads()
		s.kill(l)
		s.holds(s.leads(peer(l)), value)
		value = s.writes(peer(l))
		s.start(l)
		s.AwaitFull(20 * time.Second)
	}
	s.same()
}
