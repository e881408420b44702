package placement

import (
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

const (
	seeds = 1500
	ticks = 800
)

// run returns what went wrong, and when; and for how many ticks a group ran.
func run(seed uint64, without string) (m *sim, wrong string, at, ran int) {
	m = newSim(seed, without)
	for i := range ticks {
		m.step()
		if wrong = m.wrong(); wrong != "" {
			return m, wrong, i, ran
		}
		if u := m.hosts[0].groups["files"]; u != nil && u.phase == futago.GroupRunning {
			ran++
		}
	}
	return m, "", 0, ran
}

func TestPlan_NeverTwoHosts(t *testing.T) {
	tier.Long(t)
	ran, grants := 0, 0
	for seed := range uint64(seeds) {
		m, wrong, at, n := run(seed, "")
		if wrong != "" {
			t.Fatalf("seed %d, tick %d: %s", seed, at, wrong)
		}
		ran, grants = ran+n, grants+m.grants
	}
	t.Logf("the group ran for %d ticks on host a, and was started %d times", ran, grants)
	if ran < seeds*ticks/10 || grants < 2*seeds {
		t.Error("this proves little")
	}
}

// Each rule is needed: without it the same simulation finds a group on two hosts.
func TestPlan_EachRuleIsNeeded(t *testing.T) {
	tier.Long(t)
	for _, rule := range []string{
		"lease from sending", "verify after receipt", "wait after election", "within", "term of the step", "step order",
		"seen orders", "no run while leaving", "newest answer", "fence",
	} {
		t.Run(rule, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(4 * seeds) {
				if _, wrong, at, _ := run(seed, rule); wrong == "a group runs on two hosts" {
					t.Logf("seed %d, tick %d: %s", seed, at, wrong)
					return
				}
			}
			t.Error("nobody notices that it is missing")
		})
	}
}

// After the last fault, and with nothing left that a person has to allow, all groups run.
func TestPlan_RunsAgain(t *testing.T) {
	tier.Long(t)
	for seed := range uint64(seeds / 3) {
		m, _, _, _ := run(seed, "")
		m.quiet = true
		for range 150 { // what is under way arrives, and hosts come back
			m.step()
		}
		m.allow()
		for range 2 { // what is broken may not have been dealt with the first time
			for _, g := range m.log.Groups {
				if s, err := Operate(g, *m.log.state(g.Name), futago.GroupWord{Verb: futago.GroupVerbStart}, "eve", at(m.now)); err == nil {
					m.take(Step{Group: &s}, 0)
				}
			}
			for range 300 {
				m.step()
			}
		}
		for _, g := range m.log.Groups {
			s := m.log.state(g.Name)
			h := m.hosts[0]
			if s.Host == "b" {
				h = m.hosts[1]
			}
			if u := h.groups[g.Name]; s.Host == "" || u == nil || u.phase != futago.GroupRunning {
				t.Fatalf("seed %d: group %s does not run: %+v %q", seed, g.Name, s, fact.Text(ProblemFacts(m.managers[m.leader].world, at(m.now))[g.Name]))
			}
		}
	}
}
