package integration_test

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
)

// The sampler of the main test sees a rule of the floating addresses that is missing in
// the product, and with the same binary and schedule sees nothing while all are in force.
//
// Several rules stand behind each other, so this takes more than one fault: a leader
// hands over and does not hear of its successor's election, for by then nothing gets
// through between the two hosts but what is under way, or its process stands still. Clients
// reach both hosts.
func TestControl_MissingLeaseRule_IsSeen(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		off string
		// apart: the controllers have a second network, which works, so that the new
		// leader's asks the old one's to give way.
		apart bool
	}{{"", false}, {"LeaseNoWait", false}, {"ProofByAnswer", false}, {"", true}, {"LeaseKept", true}} {
		t.Run(fmt.Sprintf("off=%s,apart=%t", c.off, c.apart), func(t *testing.T) {
			t.Parallel()
			o := rig.Options{
				Binary: rig.Binary(t, "unsaferules"), Heartbeat: 2 * time.Second, Floating: floating, Lab: lab.Config{Fabric: lab.Switch},
			}
			if c.off != "" {
				o.Env = []string{rulesOff + "=" + c.off}
			}
			if c.apart {
				o.Lab.Second = []string{"a", "b"}
				o.Configure = func(host string, cfg *config.Config) {
					cfg.Controller.Peers = []string{net.JoinHostPort(map[string]string{"a": "10.78.0.11", "b": "10.78.0.10"}[host], "7704")}
				}
			}
			s := newSite(t, o)
			// A handover exposes ProofByAnswer only if the reply to the last heartbeat arrives before
			// the cut. Raft randomizes heartbeats, so one in six does not, and most with a slow disk.
			handovers := 4
			if c.off != "" {
				handovers = 20 // the first overlap ends them
			}
			var err error
			for range handovers {
				w := watchAddresses(s.Rig)
				s.deafHandover("a", c.apart)
				if err = w.end(); err != nil {
					t.Logf("%v\n%s", err, w)
					break
				}
			}
			if c.off != "" && !strings.Contains(s.Process("a").Log(), "SAFETY RULE DISABLED") {
				t.Fatalf("the product does not say that %s is not in force", c.off)
			}
			if found := errors.Is(err, errTwoHolders); found != (c.off != "") || err != nil && !found {
				t.Errorf("two holders seen: %t, %v", found, err)
			}
		})
	}
}

// deafHandover has from hand over to its peer, of whose election it does not hear.
// Answers of the peer from before that still come in when that one has long stopped to
// hear of it. Unless their controllers are to talk: then it stands still.
func (s *site) deafHandover(from string, talk bool) {
	s.t.Helper()
	const late = 300 * time.Millisecond // much less than a leader waits for its peer
	to := peer(from)
	s.lead(from)
	s.must(s.Lab.Delay(to, from, late, 0))
	time.Sleep(time.Second)
	stood := func() int { return strings.Count(s.Process(to).Log(), "entering candidate state") }
	before := stood()
	ended := make(chan error, 1)
	go func() {
		c := s.Client(from)
		defer c.Close()
		ended <- c.Do(s.t.Context(), http.MethodPost, "/api/v1/switch", "", nil, nil)
	}()
	for deadline := time.Now().Add(5 * time.Second); stood() == before; time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Logf("%s was not told to take over", to)
			break
		}
	}
	thaw := func() error { return nil }
	if talk {
		var err error
		thaw, err = s.Freeze(from, rig.Manager)
		s.must(err)
		s.must(s.Lab.On("eth0").Cut(from, to)) // where the addresses are
	} else {
		s.must(s.Lab.CutOneWay(from, to))
		s.must(s.Lab.Cut(from, "w"))
		time.Sleep(late * 2 / 3)
		s.must(s.Lab.CutOneWay(to, from)) // what is on its way now is lost: that it stands for election
	}
	time.Sleep(3 * time.Second)
	s.must(s.Lab.HealAll())
	s.must(thaw())
	s.t.Logf("the old leader says of the switch: %v", <-ended)
	s.AwaitFull(30 * time.Second)
}
