package integration_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

const (
	saysGateway = "check outside fails on both hosts: the gateway"
	// sharedSettles is long enough for a check to fail on both hosts.
	sharedSettles = 8 * time.Second
)

// sharedFault is a fault outside the pair that both hosts see.
type sharedFault struct {
	name string
	// pings is the gateway's nftables rule for echo requests.
	pings string
	noDNS bool
	// says is in the only finding. A fault that fails no check has none.
	says string
	// rate is the most pings that a host may send each second, or 0 if the fault calls for bursts.
	rate float64
}

var sharedFaults = []sharedFault{
	{name: "dropped", pings: "drop", says: saysGateway, rate: 1.5},
	{name: "limit10", pings: "limit rate over 10/second drop", rate: 1.5},
	{name: "limit20", pings: "limit rate over 20/second drop", rate: 1.5},
	{name: "large", pings: "ip length > 1000 drop", says: saysGateway, rate: 2.5},
	{name: "lossy", pings: "numgen random mod 2 == 0 drop", says: saysGateway},
	{name: "noDNS", pings: "accept", noDNS: true, says: "check names fails on both hosts", rate: 1.5},
}

func (s *halfDeadSite) gatewayNft(command string) string {
	s.t.Helper()
	out, err := s.Lab.Host("d1").Run(s.t.Context(), lab.Proc{Path: "nft", Args: []string{command}})
	s.must(err)
	return out
}

// filterPings has the gateway count echo requests and apply a rule to them, once it has answered all kinds.
func (s *halfDeadSite) filterPings(rule string) (repair func()) {
	for _, host := range []string{"a", "b"} {
		s.require(time.Minute, host+" has measured its link", func() error { return s.measuresLoss(host) })
	}
	s.gatewayNft("table ip pings { chain in { type filter hook input priority 0; icmp type echo-request counter " + rule + "; }; }")
	return func() { s.gatewayNft("delete table ip pings") }
}

// pingRate returns the pings that a host sends each second. It takes the quietest of three periods,
// because a busy machine gives cause for a burst now and then.
func (s *halfDeadSite) pingRate() float64 {
	packets := regexp.MustCompile(`packets (\d+)`)
	count := func() float64 {
		n, err := strconv.ParseFloat(packets.FindStringSubmatch(s.gatewayNft("list table ip pings"))[1], 64)
		s.must(err)
		return n
	}
	period := func() float64 {
		began := time.Now()
		before := count()
		time.Sleep(3 * time.Second)
		return (count() - before) / 2 / time.Since(began).Seconds()
	}
	return min(period(), period(), period())
}

// findsOnly returns nil if a host has exactly one finding about the self-checks, or none for "".
func (s *halfDeadSite) findsOnly(host, want string) error {
	st, err := s.Status(host)
	if err != nil {
		return err
	}
	var found []string
	for _, f := range clusterfact.Of(&st) {
		checkFails := fact.Is(f, clusterfact.CheckFails) && fact.Arg(f, "check") != "clock"
		if checkFails || fact.Is(f, clusterfact.SharedFault, clusterfact.NetworkFaulty, clusterfact.NamesFaulty) {
			found = append(found, fact.Text(f))
		}
	}
	none := want == "" && len(found) == 0 && st.Redundancy == futago.RedundancyFull
	one := want != "" && len(found) == 1 && strings.Contains(found[0], want) && st.Redundancy == futago.RedundancySurvivesOne
	if !none && !one {
		return fmt.Errorf("%s with %q, want only %q", st.Redundancy, st.Findings, want)
	}
	return nil
}

// A fault that both hosts see is blamed on neither, and neither it nor its end moves the leadership.
func TestHalfDead_SharedFinding(t *testing.T) {
	t.Parallel()
	for _, fault := range sharedFaults {
		t.Run(fault.name, func(t *testing.T) {
			t.Parallel()
			s := newHalfDeadSite(t, halfDeadOptions{})
			s.lead("a")
			term, stalls := s.term("a"), tier.WatchStalls(t)
			repair := s.share(fault)
			rate := s.pingRate()
			t.Logf("each host sends %.1f pings a second", rate)
			if fault.rate > 0 && rate > fault.rate {
				t.Errorf("want at most %.1f pings a second", fault.rate)
			}
			for _, host := range []string{"a", "b"} {
				s.require(servesWithin, "the findings of "+host, func() error { return s.findsOnly(host, fault.says) })
				s.firstLine(host, fault.says)
			}
			if fault.says != "" {
				s.prints("a", "fails on both hosts", "recover --dry-run")
			}
			// One host may meet random loss several checks before the other.
			if fault.rate == 0 {
				term = s.term("a")
			}
			repair()
			s.whole()
			s.wantNoElection(term, stalls)
		})
	}
}

// standardHeartbeat is that of the standard profile.
const standardHeartbeat = 500 * time.Millisecond

// wantNoElection fails if the term has advanced, unless a stall of the machine has caused that.
func (s *halfDeadSite) wantNoElection(term uint64, stalls *tier.Stalls) {
	s.t.Helper()
	if s.term("a") == term {
		return
	}
	out, err := s.Run("a", "why", "-n", "100", "-o", "json", "--dir", s.Path("a"))
	s.must(err)
	var changes []futago.Switch
	s.must(json.Unmarshal([]byte(out), &changes))
	for _, change := range slices.Backward(changes) { // the oldest first
		timedOut := change.Cause == futago.CauseSilent || change.Cause == futago.CauseStepped || change.Cause == futago.CauseHung
		if change.Term > term && timedOut {
			stalls.BlameElection(s.t, change, standardHeartbeat)
		}
	}
	s.t.Errorf("the term is %d, want still %d; the changes of leader are %v", s.term("a"), term, changes)
}

func (s *halfDeadSite) share(fault sharedFault) (repair func()) {
	unfilter := s.filterPings(fault.pings)
	s.SetDNS("a", !fault.noDNS)
	s.SetDNS("b", !fault.noDNS)
	return func() {
		unfilter()
		s.SetDNS("a", true)
		s.SetDNS("b", true)
	}
}

// takesOver cuts the power of a host's peer, and checks how soon that host accepts a write.
func (s *halfDeadSite) takesOver(host string, within time.Duration) {
	s.t.Helper()
	began := time.Now()
	s.must(s.Lab.Host(peer(host)).PowerOff())
	s.require(90*time.Second, host+" accepts a write", func() error {
		_, err := s.write(host)
		return err
	})
	took := time.Since(began).Round(100 * time.Millisecond)
	s.t.Logf("%s wrote after %s", host, took)
	if took > within {
		tier.Latef(s.t, "want a write within %s", within)
	}
}

// A fault that both hosts see delays no failover, and the survivor's group keeps running.
func TestHalfDead_SharedFailover(t *testing.T) {
	t.Parallel()
	run := func(name string, fault sharedFault, heartbeat time.Duration) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newHalfDeadSite(t, halfDeadOptions{heartbeat: heartbeat})
			s.lead("a")
			starts := s.Scratch("starts")
			s.runGroup("b", "{name: p, exec: {start: 'echo >> "+starts+"; exec sleep 600', async: true}}")
			s.share(fault)
			time.Sleep(sharedSettles)
			s.takesOver("b", 16*heartbeat) // a host that blames itself waits for 20
			s.prints("b", "g running b", "groups")
			lines, err := os.ReadFile(starts)
			s.must(err)
			if len(lines) != 1 {
				t.Errorf("the group started %d times, want once", len(lines))
			}
		})
	}
	for _, fault := range sharedFaults {
		run(fault.name, fault, 500*time.Millisecond)
	}
	run("vm", sharedFaults[0], 1500*time.Millisecond)
}

// A standby that restarts no longer counts the silent gateway, which must not put the blame on the leader.
func TestHalfDead_SharedAcrossRestart(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{})
	s.lead("a")
	s.filterPings("drop")
	time.Sleep(sharedSettles)
	s.stop("b")
	s.start("b")
	time.Sleep(2 * sharedSettles)
	s.require(servesWithin, "the findings", func() error { return s.findsOnly("a", saysGateway) })
	s.takesOver("a", 8*time.Second)
}

// With fencing, too, a leader that has a further fault of its own yields.
func TestHalfDead_SharedAndOwn(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{fenced: true})
	s.lead("a")
	w := watchAddresses(s.Rig)
	s.filterPings("drop")
	time.Sleep(sharedSettles)
	s.noDNS("a")
	s.require(2*servesWithin, "b serves", func() error { return s.servedBy(w, "b") })
	s.firstLine("b", fmt.Sprintf(saysNames, "a"))
	if s.bmc["b"].Fenced.Load() != 0 {
		t.Error("the healthy host was powered off")
	}
	s.must(w.end())
}
