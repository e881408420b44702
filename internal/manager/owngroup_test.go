package manager

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/server/groupservice"
	"github.com/futago/futago/internal/futago"
)

func TestManagersGroup(t *testing.T) {
	since := time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC)
	on := func(st *futago.ClusterStatus, i int, held bool, problem string) {
		for _, p := range []string{"192.0.2.10/24", "2001:db8::10/64"} {
			a := futago.AddressStatus{Address: netip.MustParsePrefix(p), Held: held, Problem: problem}
			st.Members[i].Local.Host.Addresses = append(st.Members[i].Local.Host.Addresses, a)
		}
	}
	for _, test := range []struct {
		name   string
		change func(*futago.ClusterStatus)
		whole  futago.GroupPhase
		host   futago.MemberID
		// problem is a part of what is said to be wrong, "" for nothing at all; hosts are the
		// phases of a and b with those of their addresses.
		problem, hosts string
	}{
		{"without addresses", func(*futago.ClusterStatus) {}, futago.GroupRunning, "a", "", "a running, b stopped"},
		{"at the leader", func(st *futago.ClusterStatus) {
			on(st, 0, true, "")
			on(st, 1, false, "")
		}, futago.GroupRunning, "a", "", "a running running running, b stopped stopped stopped"},
		{"another host has them", func(st *futago.ClusterStatus) {
			on(st, 0, false, "2:4 has it")
			on(st, 1, false, "")
		}, futago.GroupWaiting, "", "no host has 192.0.2.10: 2:4 has it; no host has 2001:db8::10: 2:4 has it", "a stopped broken broken, b stopped stopped stopped"},
		{
			"held, and the link is down", func(st *futago.ClusterStatus) { on(st, 0, true, "eth0 is down") },
			futago.GroupRunning, "a", "192.0.2.10: eth0 is down", "a running running running, b stopped",
		},
		{"the new leader does not have them yet", func(st *futago.ClusterStatus) {
			on(st, 0, false, "")
			on(st, 1, true, "")
		}, futago.GroupMoving, "b", "", "a stopped stopped stopped, b running running running"},
		{"both say that they have them", func(st *futago.ClusterStatus) {
			on(st, 0, true, "")
			on(st, 1, true, "")
		}, futago.GroupRunning, "a", "both hosts report that they have 192.0.2.10", "a running running running, b running running running"},
		{"the last leader has them still", func(st *futago.ClusterStatus) {
			on(st, 0, true, "")
			st.Leader = ""
		}, futago.GroupMoving, "a", "no manager leads", "a running running running, b stopped"},
		{"nobody leads", func(st *futago.ClusterStatus) { st.Leader = "" }, futago.GroupWaiting, "", "no manager leads", "a stopped, b stopped"},
		{"who has them does not answer", func(st *futago.ClusterStatus) {
			on(st, 0, false, "")
			on(st, 1, true, "")
			st.Members[1].Reachable = false
		}, futago.GroupWaiting, "", "no host has 192.0.2.10", "a stopped stopped stopped"},
	} {
		t.Run(test.name, func(t *testing.T) {
			st := healthy()
			st.Term, st.LeaderSince, st.Now = 7, since, since.Add(time.Hour)
			st.LastSwitch = &futago.Switch{Term: 7, From: "b", To: "a", Cause: futago.CausePlanned, Detail: "asked by mai"}
			test.change(st)
			g := groupservice.ManagersGroup(st)
			if g.Name != futago.ManagersGroup || !g.BuiltIn || g.Whole() != test.whole || g.State.Host != test.host {
				t.Errorf("%s is %s on %q", g.Name, g.Whole(), g.State.Host)
			}
			if want := "manager a took over from b as planned (asked by mai)"; g.State.Why != want || !g.State.Since.Equal(since) {
				t.Errorf("since %s: %s", g.State.Since, g.State.Why)
			}
			if !strings.Contains(g.Problem, test.problem) || test.problem == "" && g.Problem != "" {
				t.Errorf("problem: %q", g.Problem)
			}
			var hosts []string
			for _, on := range g.On {
				words := []string{string(on.Host), string(on.Phase)}
				for i, r := range on.Resources {
					words = append(words, string(r.Phase))
					if r.Name != g.Resources[i].Name {
						t.Errorf("%s is not among the group's resources", r.Name)
					}
				}
				hosts = append(hosts, strings.Join(words, " "))
			}
			if got := strings.Join(hosts, ", "); got != test.hosts {
				t.Errorf("on the hosts: %s", got)
			}
		})
	}
	st := healthy()
	st.Term, st.LastSwitch = 8, &futago.Switch{Term: 7, To: "b"}
	if g := groupservice.ManagersGroup(st); g.State.Why != "" {
		t.Errorf("an earlier switch explains the present leader: %s", g.State.Why)
	}
	third(st)
	if g := groupservice.ManagersGroup(st); len(g.On) != 2 {
		t.Errorf("the third member runs groups: %+v", g.On)
	}
}
