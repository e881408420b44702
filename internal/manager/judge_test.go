package manager

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/forecast"
)

// healthy is a cluster with nothing to wish for, as manager a sees it.
func healthy() *futago.ClusterStatus {
	running := futago.LocalStatus{State: stateRunning}
	return &futago.ClusterStatus{
		ReportedBy: futago.MemberA, Leader: futago.MemberA,
		Members: []futago.MemberStatus{
			{Member: futago.MemberA, Address: "a:7700", Reachable: true, Local: running},
			{Member: futago.MemberB, Address: "b:7700", Reachable: true, Local: running},
		},
		ThirdVote: futago.ThirdVoteStatus{Kind: string(member.ThirdVoteRegister), Reachable: true, Holders: "a,b", Address: "https://w:7702"},
		Equality:  futago.Equality{State: equalityEqual},
	}
}

// third makes the third vote of st a manager.
func third(st *futago.ClusterStatus) *futago.MemberStatus {
	st.ThirdVote = futago.ThirdVoteStatus{Kind: string(member.ThirdVoteManager), Reachable: true}
	st.Members = append(st.Members, futago.MemberStatus{
		Member: futago.MemberW, Address: "w:7701", Reachable: true, Local: futago.LocalStatus{State: stateRunning},
	})
	return &st.Members[2]
}

func TestJudge(t *testing.T) {
	work := []futago.Maintenance{{Member: futago.MemberB, Until: time.Date(2026, 11, 22, 5, 0, 0, 0, time.UTC), By: "mai", Reason: "a new disk"}}
	for _, test := range []struct {
		name   string
		change func(*futago.ClusterStatus)
		want   futago.Redundancy
		find   []string // in this order, one finding each
	}{
		{"all well", func(*futago.ClusterStatus) {}, futago.RedundancyFull, nil},
		{"the address is not routed yet", func(st *futago.ClusterStatus) {
			st.Members[0].Local.Host.Addresses = []futago.AddressStatus{{Problem: "take has not finished"}}
		}, futago.RedundancySurvivesOne, []string{"take has not finished"}},
		{"isolation, all well", func(st *futago.ClusterStatus) {
			st.ThirdVote.Kind, st.ThirdVote.Address = futago.ThirdVoteIsolation, ""
		}, futago.RedundancyFull, []string{"if only the network between the managers fails, both continue"}},
		{"isolation, only this one has booted", func(st *futago.ClusterStatus) {
			st.Leader, st.Members[1].Reachable = "", false
			st.ThirdVote = futago.ThirdVoteStatus{Kind: futago.ThirdVoteIsolation, Problem: "only the other manager knows"}
		}, futago.RedundancyStoppedSafe, []string{"knows no leader", "manager b does not answer", "does not count: only the other manager knows", "isolation"}},
		{"third manager, all well", func(st *futago.ClusterStatus) { third(st) }, futago.RedundancyFull, nil},
		{"standby dead", func(st *futago.ClusterStatus) {
			st.Members[1] = futago.MemberStatus{Member: futago.MemberB, Address: "b:7700", Problem: "refused"}
			st.ThirdVote.Holders = "a"
		}, futago.RedundancyNoSpare, []string{"manager b does not answer"}},
		{"standby never joined", func(st *futago.ClusterStatus) {
			st.Members[1] = futago.MemberStatus{Member: futago.MemberB, Problem: "unknown"}
			st.ThirdVote.Holders = "a"
		}, futago.RedundancyNoSpare, []string{"futago token join --member b"}},
		{"standby's disk full", func(st *futago.ClusterStatus) {
			st.Members[1].Local = futago.LocalStatus{State: "storage-full", Detail: "no room; free some"}
			st.ThirdVote.Holders = "a"
		}, futago.RedundancyNoSpare, []string{"manager b does not take part: no room; free some"}},
		{"standby starting", func(st *futago.ClusterStatus) {
			st.Members[1].Local = futago.LocalStatus{State: stateStarting}
		}, futago.RedundancyNoSpare, []string{"it is starting"}},
		{"standby taken back", func(st *futago.ClusterStatus) { st.ThirdVote.Holders = "a" }, futago.RedundancySurvivesOne, []string{"only manager a has the latest data"}},
		{"standby behind", func(st *futago.ClusterStatus) { st.Members[1].Lag = caughtUp + 1 }, futago.RedundancySurvivesOne, []string{"4097 entries behind"}},
		{"standby nearly in step", func(st *futago.ClusterStatus) { st.Members[1].Lag = caughtUp }, futago.RedundancyFull, nil},
		{"witness not checked", func(st *futago.ClusterStatus) {
			st.ThirdVote.Reachable, st.ThirdVote.ProblemFact = false, clusterfact.VoteUnchecked.New()
		}, futago.RedundancyNoSpare, []string{"the third vote was not checked"}},
		{"witness dead", func(st *futago.ClusterStatus) {
			st.ThirdVote.Reachable, st.ThirdVote.Problem = false, "time-out"
		}, futago.RedundancyNoSpare, []string{"witness at https://w:7702 (time-out)"}},
		{"witness and standby dead", func(st *futago.ClusterStatus) {
			st.Leader, st.ThirdVote.Reachable, st.Members[1].Reachable = "", false, false
		}, futago.RedundancyStoppedSafe, []string{"knows no leader", "manager b does not answer", "the third vote does not answer"}},
		{"this host is cut off", func(st *futago.ClusterStatus) {
			st.Leader, st.ThirdVote.Reachable, st.Members[1].Reachable = "", false, false
			st.Members[0].Local.Host.Checks = []futago.CheckStatus{{Name: "outside", State: futago.CheckFailing, Switch: true}}
		}, futago.RedundancyStoppedSafe, []string{"knows no leader", "the network of host a is faulty", "repair the network of this host first", "check outside fails"}},
		{"the other host's disk is slow", func(st *futago.ClusterStatus) {
			st.Members[1].Local.Host.Checks = []futago.CheckStatus{{Name: "disk", State: futago.CheckFailing, Switch: true}}
		}, futago.RedundancySurvivesOne, []string{"the disk of host b is faulty or slow", "check disk fails"}},
		{"only the controllers reach each other", func(st *futago.ClusterStatus) {
			st.Members[0].Local.Host.PeerRuns, st.Members[1].Reachable = true, false
		}, futago.RedundancyNoSpare, []string{"manager b runs, but does not answer: check the firewalls and the MTU"}},
		{"the other manager has continued alone", func(st *futago.ClusterStatus) {
			st.Leader, st.ThirdVote.Holders, st.Members[1].Reachable = "", "b", false
		}, futago.RedundancyStoppedSafe, []string{"knows no leader", "manager b does not answer", "manager b has continued alone"}},
		{"third member dead", func(st *futago.ClusterStatus) {
			third(st).Reachable, st.ThirdVote.Reachable = false, false
		}, futago.RedundancyNoSpare, []string{"the third member w does not take part"}},
		{"third member behind", func(st *futago.ClusterStatus) { third(st).Lag = caughtUp + 1 }, futago.RedundancySurvivesOne, []string{"the third member w is 4097"}},
		{"this manager does not take part, the other leads", func(st *futago.ClusterStatus) {
			st.Leader, st.Members[0].Local = futago.MemberB, futago.LocalStatus{State: "corrupt", Detail: "raft.db is damaged"}
		}, futago.RedundancyNoSpare, []string{"manager a does not take part: raft.db is damaged"}},
		{"standby away in maintenance", func(st *futago.ClusterStatus) {
			st.Members[1] = futago.MemberStatus{Member: futago.MemberB, Address: "b:7700", Problem: "refused"}
			st.ThirdVote.Holders, st.Maintenance = "a", work
		}, futago.RedundancyNoSpare, []string{"manager b is in maintenance by mai until 2026-11-22 05:00 UTC: a new disk"}},
		{"standby starting in maintenance", func(st *futago.ClusterStatus) {
			st.Members[1].Local, st.Maintenance = futago.LocalStatus{State: stateStarting}, work
		}, futago.RedundancyNoSpare, []string{"manager b is in maintenance"}},
		{"standby damaged in maintenance", func(st *futago.ClusterStatus) {
			st.Members[1].Local, st.Maintenance = futago.LocalStatus{State: "corrupt", Detail: "raft.db is damaged"}, work
		}, futago.RedundancyNoSpare, []string{"manager b does not take part: raft.db is damaged", "manager b is in maintenance"}},
		{"standby there in maintenance", func(st *futago.ClusterStatus) { st.Maintenance = work }, futago.RedundancyFull, []string{"manager b is in maintenance"}},
		{"the other one away in maintenance", func(st *futago.ClusterStatus) {
			st.Members[0] = futago.MemberStatus{Member: futago.MemberA, Address: "a:7700", Problem: "refused"}
			st.Leader, st.ReportedBy, st.Maintenance = futago.MemberB, futago.MemberB, work
		}, futago.RedundancyNoSpare, []string{"manager a does not answer", "manager b is in maintenance"}},
		{"databases differ", func(st *futago.ClusterStatus) {
			st.Equality = futago.Equality{State: equalityDifferent, Index: 7}
		}, futago.RedundancyNoSpare, []string{"differ at entry 7"}},
		{"traps lost and clock off", func(st *futago.ClusterStatus) {
			st.Members[0].Local.Spool.Overflowed = 9
			st.Members[1].ClockOffset = futago.Duration(-time.Hour)
		}, futago.RedundancyFull, []string{"manager a lost 9 traps", "clock of manager b is -1h0m0s off"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			st := healthy()
			test.change(st)
			judge(st)
			if st.Redundancy != test.want {
				t.Errorf("%s, want %s", st.Redundancy, test.want)
			}
			if len(st.Findings) != len(test.find) {
				t.Fatalf("findings %q, want %q", st.Findings, test.find)
			}
			for i, f := range test.find {
				if !strings.Contains(st.Findings[i], f) {
					t.Errorf("finding %d is %q, want %q in it", i, st.Findings[i], f)
				}
			}
		})
	}
}

// TestJudge_AgreesWithForecast strikes a healthy cluster and looks at it as the
// one that goes on does: the word is the one that was forecast.
func TestJudge_AgreesWithForecast(t *testing.T) {
	for _, kind := range []string{"register", "manager"} {
		now := func() *futago.ClusterStatus {
			st := healthy()
			if kind == "manager" {
				third(st)
			}
			return st
		}
		for _, o := range forecast.Of(now(), forecast.Options{}).Outcomes {
			st := now()
			st.Leader = o.Leader
			switch o.Fault.Part {
			case futago.PartThirdVote:
				st.ThirdVote.Reachable = false
				if kind == "manager" {
					st.Members[2].Reachable = false
				}
			case futago.PartLink:
				st.Leader, st.Members[1].Reachable = futago.MemberA, false
			default:
				slot, _ := o.Fault.Member.Slot()
				st.Members[slot].Reachable = false
			}
			judge(st)
			if st.Redundancy != o.Redundancy || o.Service != futago.ServiceGoesOn {
				t.Errorf("%s, %s: %s, the forecast says %s", kind, o.Fault, st.Redundancy, o.Redundancy)
			}
		}
	}
}
