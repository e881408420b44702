package integration_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/bmc"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/reset"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// Each host's device reports it as off while it is suspended.
func TestHalfDead_SuspendedInTurn(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{fenced: true})
	s.lead("a")
	resumeB := s.suspend("b")
	value := s.writes("a")
	resumeA := s.suspend("a")
	resumeB()
	s.must(s.Lab.Isolate("a"))
	s.prints("b", "since its host was paused", "status")
	s.prints("b", "recover --lost", "fence confirm --yes a")
	time.Sleep(3 * time.Second) // it would have found a off by now
	s.refuses("b")
	resumeA()
	s.whole()
	s.holds(s.leads(), value)
	if fenced := s.bmc["a"].Fenced.Load() + s.bmc["b"].Fenced.Load(); fenced != 0 {
		t.Errorf("%d hosts were powered off, want none", fenced)
	}
}

// The leader's switch port stops forwarding. TestHalfDead has the gateway in place of targets.
func TestHalfDead_CutOffLeaderWithTargets(t *testing.T) {
	t.Parallel()
	s := &halfDeadSite{fencedSite: &fencedSite{site: newSite(t, rig.Options{
		Heartbeat: 500 * time.Millisecond, Lab: lab.Config{Second: []string{"a", "b", "w"}},
		Configure: func(_ string, c *config.Config) { c.Health.Targets = []string{"10.77.0.12", "10.77.0.13:9"} },
	})}}
	s.bmc = bmc.Attach(s.Rig, func(*fence.Device) {})
	bmc.BecomeVote(s.Rig)
	s.lead("a")
	s.survives("b", 1, func(string) {
		port(lab.Link{Cut: true}, lab.Link{Cut: true})(s, "a")
		out := s.firstLine("a", fmt.Sprintf(saysNetwork, "a"))
		if strings.Contains(out, "Check that host b") || strings.Contains(out, "check its host") {
			t.Errorf("the cut-off host blames the other:\n%s", out)
		}
	})
	if s.bmc["b"].Fenced.Load() != 0 {
		t.Error("the healthy standby was powered off")
	}
}

// A TCP target finds packet loss, although its connections succeed.
func TestHalfDead_LossWithTCPTargets(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{fabric: lab.Switch, targets: []string{"10.77.0.13:9"}})
	s.lead("a")
	s.require(time.Minute, "a has measured its link", func() error { return s.measuresLoss("a") })
	w, began := watchAddresses(s.Rig), time.Now()
	port(lab.Link{}, lab.Link{Loss: 0.4})(s, "a")
	s.require(4*servesWithin, "b serves", func() error { return s.servedBy(w, "b") })
	took := time.Since(began)
	t.Logf("the loss began at %s, and b served after %s", began.Format(time.StampMilli), took)
	if took > servesWithin {
		tier.Latef(t, "b served after %s", took)
	}
	s.firstLine("a", fmt.Sprintf(saysNetwork, "a"))
	s.must(w.end())
}

// The least MTU of IPv4 must carry entries as well as heartbeats, or a faulty leader would continue alone.
func TestHalfDead_TinyMTU(t *testing.T) {
	t.Parallel()
	tiny := lab.Link{MTU: 576}
	fault := halfDeath{"tiny MTU", func(s *halfDeadSite, host string) func() {
		leader := s.leads()
		repair := port(tiny, tiny)(s, host)
		s.writeLarge(leader)
		return repair
	}, saysNetwork, saysNetwork}
	for _, vote := range []string{"witness", "fence"} {
		for _, sick := range []string{"leader", "standby"} {
			t.Run(vote+"/"+sick, func(t *testing.T) {
				t.Parallel()
				runHalfDead(t, fault, vote == "fence", sick == "leader", 1)
			})
		}
	}
}

// Each host in turn loses large packets while it leads, and is repaired.
func TestHalfDead_InTurn(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{fabric: lab.Switch})
	s.lead("a")
	w, small := watchAddresses(s.Rig), lab.Link{MTU: 1400}
	for _, sick := range []string{"a", "b", "a", "b"} {
		healthy, began := peer(sick), time.Now()
		repair := port(small, small)(s, sick)
		s.require(4*servesWithin, healthy+" serves", func() error { return s.servedBy(w, healthy) })
		if took := time.Since(began); took > servesWithin {
			tier.Latef(t, "%s served after %s", healthy, took)
		}
		s.firstLine(healthy, fmt.Sprintf(saysNetwork, sick))
		out, err := s.Run(healthy, "switch", "--dir", s.Path(healthy))
		if err == nil || !strings.Contains(fmt.Sprint(out, err), "fails a health check") {
			t.Fatalf("a switchover to the faulty host gave %q, %v", out, err)
		}
		repair()
		s.whole()
	}
	s.must(w.end())
}

// Faults between the managers, and of a name server, are not blamed on a host.
func TestHalfDead_BetweenTheManagers(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{fabric: lab.Switch})
	restart := func(host string) {
		s.stop(host)
		s.start(host)
		s.holds(s.leads(), s.writes(s.leads()))
	}
	s.lead("a")

	t.Log("large packets are dropped")
	small := lab.Link{MTU: 1400}
	s.must(errors.Join(s.Lab.Shape("a", "b", small), s.Lab.Shape("b", "a", small)))
	restart("b")
	s.AwaitFull(30 * time.Second)

	t.Log("even small ones are: both managers run")
	tiny := lab.Link{MTU: 400}
	s.must(errors.Join(s.Lab.Shape("a", "b", tiny), s.Lab.Shape("b", "a", tiny)))
	if out := s.firstLine("a", "manager b runs, but does not answer"); strings.Contains(out, "futago recover") {
		t.Errorf("it advises to recover:\n%s", out)
	}
	s.whole()

	t.Log("the other manager has continued alone")
	s.must(s.Lab.Cut("a", "b"))
	on, off, _ := s.oneGoesOn(30 * time.Second)
	if out := s.firstLine(off, "manager "+on+" has continued alone"); strings.Contains(out, "seize") || strings.Contains(out, "nothing can be changed") {
		t.Errorf("it advises a takeover, or says that nothing is written:\n%s", out)
	}
	s.whole()

	t.Log("a manager restarts while DNS is down")
	s.lead("a")
	s.SetDNS("a", false)
	s.SetDNS("b", false)
	restart("b")
	s.word("b", futago.RedundancySurvivesOne, "the name a.rig.test does not resolve")
	s.Await(time.Minute, "b is readmitted by way of the witness", func() error {
		st, err := s.Status("b")
		if err == nil && (!st.ThirdVote.Reachable || st.ThirdVote.Holders != "a,b") {
			err = fmt.Errorf("the third vote is %+v", st.ThirdVote)
		}
		return err
	})
}

// The only surviving host stalls, and later restarts.
func TestHalfDead_LoneSurvivor(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{})
	s.lead("a")
	s.runGroup("a", "{name: ip, address: {address: 10.77.0.120/24}}")
	s.must(s.Lab.Host("b").PowerOff())
	s.writes("a")

	signal := func(sig syscall.Signal) {
		for _, pid := range s.Lab.Host("a").Processes("futago") {
			_ = syscall.Kill(pid, sig) // it may have exited
		}
	}
	signal(syscall.SIGSTOP)
	time.Sleep(14 * time.Second)
	signal(syscall.SIGCONT)
	s.writes("a")
	s.prints("a", "g running a", "groups")
	s.neverHarmed("a")

	const outage = 3 * time.Second
	s.stop("a")
	time.Sleep(outage)
	s.must(os.WriteFile(filepath.Join(s.Path("a"), reset.File), fmt.Appendf(nil, `{"at": %q, "cause": "a test"}`, time.Now().Add(-outage).Format(time.RFC3339)), 0o600))
	s.start("a")
	s.prints("a", "manager a leads again after it had restarted", "why -n 1")
	st, err := s.Status("a")
	s.must(err)
	if nobodyLed := st.LastSwitch.Writes().D(); nobodyLed < outage || nobodyLed > time.Minute {
		t.Errorf("nobody led for %s, want a little over %s", nobodyLed, outage)
	}
	s.prints("a", "after it had restarted", "alerts -o json")
	s.prints("a", "Futago reset host a", "alerts -o json")
}
