package integration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/bmc"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
)

// fencedSite has a BMC for each host, which the real fence_ipmilan talks to.
type fencedSite struct {
	*site
	bmc map[string]*bmc.BMC
}

func newFencedSite(t *testing.T, change func(*fence.Device)) *fencedSite {
	t.Helper()
	s := newSite(t, rig.Options{Heartbeat: 500 * time.Millisecond, Floating: floating, Lab: lab.Config{Fabric: lab.Switch}})
	return &fencedSite{s, bmc.Attach(s.Rig, change)}
}

// prints waits until a command's output or error has a text.
func (s *fencedSite) prints(host, want, command string) {
	s.t.Helper()
	s.Await(time.Minute, command, func() error {
		out, err := s.Run(host, append(strings.Fields(command), "--dir", s.Path(host))...)
		out = strings.Join(strings.Fields(fmt.Sprint(out, " ", err)), " ")
		if strings.Contains(out, bmc.Password) {
			s.t.Fatalf("%s shows the password: %s", command, out)
		}
		if !strings.Contains(out, want) {
			return fmt.Errorf("no %q in %s", want, out)
		}
		return nil
	})
}

// whole ends all faults. An order that is under way can still power a host off.
func (s *fencedSite) whole() {
	s.t.Helper()
	s.must(s.Lab.HealAll())
	s.Await(2*time.Minute, "full redundancy", func() error {
		for _, b := range s.bmc {
			b.Hang(false)
			b.Power(true)
		}
		return s.Healed(2 * time.Second)
	})
}

// survives checks who continues after a fault, and how often the other host is powered off for that.
func (s *fencedSite) survives(host string, fenced int32, fault func(other string)) (value string) {
	s.t.Helper()
	b := s.bmc[peer(host)]
	before, start := b.Fenced.Load(), time.Now()
	fault(peer(host))
	value = s.writes(host)
	s.t.Logf("%s wrote after %s", host, time.Since(start).Round(time.Millisecond))
	got := b.Fenced.Load() - before
	if got != fenced {
		s.t.Fatalf("%s was fenced %d times, want %d", peer(host), got, fenced)
	}
	return value
}

func TestFence_Faults(t *testing.T) {
	t.Parallel()
	s := newFencedSite(t, func(*fence.Device) {})
	bmc.BecomeVote(s.Rig)
	w := watchAddresses(s.Rig)
	recovered := func(value string) string {
		t.Helper()
		s.whole()
		leader := s.leads()
		s.holds(leader, value)
		return leader
	}
	l := s.leads()
	s.prints(l, "fence: ready", "status")
	s.prints(l, "UNTESTED fence devices", "status")

	t.Log("a partition keeps the leader, and the restarted standby waits")
	value := s.survives(l, 1, func(string) { s.must(s.Lab.Cut("a", "b")) })
	s.prints(l, "powered host "+peer(l)+" off", "why")
	s.prints(peer(l), "has had no contact with manager "+l, "status")
	s.prints(peer(l), "recover --lost", "fence confirm --yes "+l)
	s.refuses(peer(l))
	l = recovered(value)

	t.Log("a dead process, a clean stop and a power loss need no power-off")
	l = recovered(s.survives(peer(l), 0, func(h string) { s.must(s.Kill9(h, rig.Manager)) }))
	l = recovered(s.survives(peer(l), 0, func(h string) { s.stop(h) }))
	value = s.survives(peer(l), 0, func(h string) { s.bmc[h].Power(false) })
	t.Log("the survivor restarts alone")
	s.bmc[peer(l)].Power(false)
	s.bmc[peer(l)].Power(true)
	s.holds(peer(l), value)
	l = recovered(value)

	t.Log("a host loses power with its BMC")
	s.prints(peer(l), "answers, so it is not off", "fence confirm --yes "+l)
	s.bmc[l].Hang(true)
	s.bmc[l].Power(false)
	s.prints(peer(l), "futago fence confirm "+l, "status")
	s.refuses(peer(l))
	trap := s.send(peer(l))
	s.spooled(peer(l), 1)
	s.prints(peer(l), "counts as fenced", "fence confirm --yes "+l)
	value = s.writes(peer(l))
	s.only(peer(l), trap, peer(l))
	l = recovered(value)

	s.prints(peer(l), "which is this one", "drill fence")
	s.prints(l, "PASS", "drill fence")

	t.Log("a broken device lowers the redundancy, and the cluster moves back to a witness")
	s.bmc["b"].Define(func(d *fence.Device) { d.Password = "wrong" })
	s.prints(l, "fence device bmc-b of host b is failing", "status")
	s.word(l, futago.RedundancyNoSpare)
	s.prints(l, "futago fence confirm", "what-if")
	s.start("w")
	invitation, err := s.Run("w", "witness", "invite", "--data", s.Path("w"), "--cluster", "again", "--url", "https://"+s.Lab.Host("w").AddrPort(7702).String())
	s.must(err)
	s.prints(l, "Both managers use", "witness move --to "+invitation)
	s.word(l, futago.RedundancySurvivesOne, "bmc-b")
	s.prints(l, "must show a healthy device", "witness move --to fence:")
	s.must(w.end())
}

// With a witness too, a group leaves a paused host only once that is off.
func TestFence_Group(t *testing.T) {
	t.Parallel()
	s := newFencedSite(t, func(d *fence.Device) { d.StayOff = true })
	s.StartGroups("b")
	s.lead("a")
	file := s.Scratch("group.yaml")
	s.must(os.WriteFile(file, []byte("name: g\nhosts: [b, a]\nstop_within: 2s\nresources: [{name: p, exec: {start: 'exec sleep 600', async: true}}]\n"), 0o600))
	s.prints("a", "<nil>", "group set "+file)
	runs := func(host string) bool { return len(s.Lab.Host(host).Processes("sleep")) > 0 }
	await := func(host string) {
		s.Await(time.Minute, "the group on "+host, func() error {
			if !runs(host) {
				return os.ErrNotExist
			}
			return nil
		})
	}
	await("b")
	s.StartGroups("a")
	s.bmc["b"].Hang(true)
	for _, pid := range s.Lab.Host("b").Processes(filepath.Base(rig.Binary(t))) { // also the groups' process and its guard
		_ = syscall.Kill(pid, syscall.SIGSTOP) // it may have exited
	}
	s.prints("a", "cannot be fenced", "fence")
	s.prints("a", "must be fenced first", "group show g")
	if runs("a") || !runs("b") {
		t.Fatal("the group moved before its host was off")
	}
	s.bmc["b"].Hang(false)
	await("a")
	if runs("b") {
		t.Error("the group runs on both hosts")
	}
	s.prints("a", "confirmed to be powered off", "group show g")
}

// A slow device does not interrupt the groups of the host that survives.
func TestFence_SurvivorKeepsItsGroup(t *testing.T) {
	t.Parallel()
	s := newFencedSite(t, func(d *fence.Device) { d.StayOff = true })
	bmc.BecomeVote(s.Rig)
	s.lead("a")
	s.StartGroups("a")
	file := s.Scratch("group.yaml")
	s.must(os.WriteFile(file, []byte("name: g\nresources: [{name: p, exec: {start: 'exec sleep 600', async: true}}]\n"), 0o600))
	s.prints("a", "<nil>", "group set "+file)
	var before []int
	s.Await(time.Minute, "the group", func() error {
		before = s.Lab.Host("a").Processes("sleep")
		if len(before) == 0 {
			return os.ErrNotExist
		}
		return nil
	})
	s.bmc["b"].Hang(true)
	s.bmc["b"].Power(false)
	time.Sleep(5 * time.Second) // longer than the lease with a witness
	s.bmc["b"].Hang(false)
	s.prints("a", "confirmed that host b is off", "why")
	if after := s.Lab.Host("a").Processes("sleep"); !slices.Equal(before, after) {
		t.Fatalf("the group's process was %v, and is %v", before, after)
	}
}
