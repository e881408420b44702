package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

// healthy are the facts of manager b in a cluster that a leads, with nothing to wish for.
func healthy() Facts {
	m := func(id futago.MemberID) futago.MemberStatus {
		return futago.MemberStatus{Member: id, Address: string(id) + ":7700", Reachable: true, Applied: 9000, Local: futago.LocalStatus{State: running}}
	}
	return Facts{
		Member: futago.MemberB, Cluster: "plant1", Dir: "/data", Directory: DirectoryMember, Room: 1 << 30,
		Start: "futago controller --config x", Controller: true, Process: futago.ProcessStatus{State: futago.ProcessRunning}, State: running,
		Status: &futago.ClusterStatus{
			Redundancy: futago.RedundancyFull, ReportedBy: futago.MemberB, Leader: futago.MemberA, Members: []futago.MemberStatus{m("a"), m("b")},
			ThirdVote: futago.ThirdVoteStatus{Kind: "register", Reachable: true, Holders: "a,b"}, Equality: futago.Equality{State: "equal"},
		},
		Other:  Other{Member: futago.MemberA, Answers: true, Leads: true, Applied: 9000, Bytes: 1 << 20},
		Vote:   Vote{Register: true, Address: "https://w:7702", State: VoteFine, Holders: "a,b"},
		Steady: true,
	}
}

// otherGone makes the other manager one that does not answer.
func otherGone(f *Facts) {
	f.Other = Other{Member: futago.MemberA, Problem: "refused"}
	f.Status.Members[0] = futago.MemberStatus{Member: "a", Address: "a:7700", Problem: "refused"}
	f.Status.Redundancy = futago.RedundancyNoSpare
	f.Status.Leader = futago.MemberB
}

// stopped leaves this manager without a leader.
func stopped(f *Facts) {
	otherGone(f)
	f.Status.Leader, f.Status.Redundancy = "", futago.RedundancyStoppedSafe
	f.Status.Findings = []string{"manager b knows no leader", "manager a does not answer"}
	f.Newest = time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC)
}

// voteless makes the third vote one that neither manager has.
func voteless(f *Facts, s VoteState) {
	f.Status.ThirdVote.Reachable, f.Status.ThirdVote.Problem = false, "no record"
	f.Status.Redundancy = futago.RedundancyNoSpare
	f.Vote.State, f.Vote.Holders = s, ""
}

// noData is a host with a new disk.
func noData(f *Facts) {
	f.Directory, f.Member, f.Controller, f.State, f.Status, f.Vote = DirectoryEmpty, "", false, "", nil, Vote{}
	f.Other = Other{Member: futago.MemberB}
}

func corrupt(f *Facts) {
	f.State, f.Detail, f.Status, f.Spooled = string(futago.CodeCorrupt), "the leader contradicts entry 7", nil, 12
}

func TestDiagnose(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(*Facts)
		want   Pattern
		steps  []Action // none: a person, or time, has to do it
		words  string   // in what a person reads
	}{
		{"nothing", func(*Facts) {}, Healthy, nil, "FULL"},
		{"the third member", func(f *Facts) { f.Member, f.Status = "w", nil }, Healthy, nil, ""},

		{"rejoined, before the fence devices arrive", func(f *Facts) {
			f.Status.Redundancy = futago.RedundancyNoSpare
			f.Status.ThirdVote = futago.ThirdVoteStatus{Kind: "fence", Solo: true, Problem: "host a has no fence device"}
		}, Behind, nil, "readmitted"},
		{"a group is on the lost host", func(f *Facts) {
			otherGone(f)
			f.Status.Groups = []futago.GroupPlace{{Group: "files", Host: "a"}}
		}, Elsewhere, nil, "futago fence confirm a"},

		{"no controller", func(f *Facts) { f.Controller = false }, NotRunning, nil, "futago controller --config x"},
		{"no controller, with systemd", func(f *Facts) { f.Controller, f.Service = false, true }, NotRunning, []Action{Start}, ""},
		{"given up", func(f *Facts) { f.Process.State, f.Process.LastExit = futago.ProcessGivenUp, "exit status 2" }, GivenUp, []Action{Resume}, "exit status 2"},
		{"a recovery that broke off", func(f *Facts) { f.Process.State = futago.ProcessResting }, Resting, []Action{Resume}, ""},
		{"it starts", func(f *Facts) { f.State, f.Status = "", nil }, Starting, nil, ""},
		{"it opens", func(f *Facts) { f.State = starting }, Starting, nil, ""},
		{"it ends", func(f *Facts) {
			f.State, f.Status, f.Process = "", nil, futago.ProcessStatus{State: futago.ProcessWaiting, LastExit: "no port"}
		}, Ending, nil, "no port"},
		{"no space", func(f *Facts) { f.State, f.Detail = string(futago.CodeStorageFull), "no space" }, Full, nil, "Free space"},
		{"it tries again", func(f *Facts) { f.State, f.Detail = string(futago.CodeUnavailable), "no register" }, Troubled, nil, "No register."},

		{"new disk", noData, Empty, nil, "futago token join --member a|b|w"},
		{"new disk, both are lost", noData, Empty, nil, "futago restore"},
		{"new disk, token", func(f *Facts) { noData(f); f.Token = true }, Empty, []Action{Join}, "with the token"},
		{"new disk, set aside before", func(f *Facts) {
			o := f.Other
			noData(f)
			f.Other, f.Controller = o, true
		}, Empty, []Action{Rest, Join, Resume}, "through manager a"},
		{"identity lost", func(f *Facts) { f.Directory, f.Damage, f.Controller = DirectoryDamaged, "node.json is damaged", false }, Damaged, []Action{SetAside, Join}, "Node.json is damaged."},
		{"identity lost, no certificate", func(f *Facts) {
			f.Directory, f.Damage, f.Other = DirectoryDamaged, "pki is damaged", Other{Member: "a"}
		}, Damaged, nil, "futago token join --member b"},
		{"damaged", corrupt, Damaged, []Action{Rest, SetAside, Join, Resume}, "manager a leads, and has all 9000 entries"},
		{"damaged, with traps", corrupt, Damaged, []Action{Rest, SetAside, Join, Resume}, "the traps that wait on this host (12)"},
		{"damaged, the other does not lead", func(f *Facts) { corrupt(f); f.Other.Leads = false }, Damaged, nil, "may exist only here"},
		{"damaged, the other is away", func(f *Facts) { corrupt(f); f.Other = Other{Member: "a", Problem: "refused"} }, Damaged, nil, "may exist only here"},
		{"damaged, no space for another", func(f *Facts) { corrupt(f); f.Room = 100 }, Damaged, nil, "has 0 MiB free"},

		{"newer layout", func(f *Facts) { f.Directory = DirectoryNewer }, Newer, nil, "newer"},
		{"newer entry", func(f *Facts) { f.State = string(futago.CodeIncompatible) }, Newer, nil, "version"},
		{"a history that was given up", func(f *Facts) { corrupt(f); f.State = string(futago.CodeConflict) }, Damaged, []Action{Rest, SetAside, Join, Resume}, "futago replay imports it"},
		{"given up for another host", func(f *Facts) { f.Other.Refuses = true }, Replaced, nil, "Stop this host"},
		{"given up, and wanted again", func(f *Facts) { f.Other.Refuses, f.Token = true, true }, Replaced, []Action{Rest, SetAside, Join, Resume}, ""},

		{"long absence", func(f *Facts) {
			f.Status.Redundancy, f.Status.Members[1].Applied, f.Status.Members[1].Lag = futago.RedundancySurvivesOne, 1000, 8000
		}, Behind, nil, "1000 of 9000 entries"},
		{"being taken back", func(f *Facts) { f.Status.Redundancy = futago.RedundancySurvivesOne }, Behind, nil, "Manager b was offline, and is being readmitted"},
		{"taking the other one back", func(f *Facts) {
			f.Status.Redundancy, f.Status.Leader = futago.RedundancySurvivesOne, futago.MemberB
		}, Behind, nil, "Manager a was offline"},
		{"databases differ", func(f *Facts) {
			f.Status.Redundancy, f.Status.Equality.State, f.Status.Findings = futago.RedundancyNoSpare, "different", []string{"the two databases differ"}
		}, Different, []Action{Rest, SetAside, Join, Resume}, "databases differ"},
		{"databases differ, only for a moment so far", func(f *Facts) {
			f.Status.Redundancy, f.Status.Equality.State, f.Steady = futago.RedundancyNoSpare, "different", false
		}, Different, nil, "databases differ"},
		{"databases differ, on the leader", func(f *Facts) {
			f.Status.Redundancy, f.Status.Equality.State, f.Status.Leader = futago.RedundancyNoSpare, "different", futago.MemberB
		}, Different, nil, "on the host of manager a"},
		{"databases differ, without the third vote", func(f *Facts) {
			voteless(f, VoteSilent)
			f.Status.Equality.State = "different"
		}, Different, nil, "needs a leader and the third vote"},
		{"the other host", func(f *Facts) { otherGone(f); f.Vote.Holders = "a,b" }, Elsewhere, nil, "on the host of manager a"},
		{"the only holder", func(f *Facts) { otherGone(f); f.Vote.Holders = "b" }, Alone, nil, "only on its disk"},
		{"announced", func(f *Facts) { otherGone(f); f.Status.Maintenance = []futago.Maintenance{{Member: "a", By: "mai"}} }, Announced, nil, "by mai"},

		{"both were down", func(f *Facts) { stopped(f); f.Vote.Holders = "a,b" }, NoLeader, nil, "are electing a leader"},
		{"the other was restored", func(f *Facts) { stopped(f); f.Vote.Holders, f.Other.OtherCluster = "a", true }, Replaced, nil, "futago token join --member b"},
		{"the other was restored, with a token", func(f *Facts) { stopped(f); f.Token, f.Other.OtherCluster = true, true }, Replaced, []Action{Rest, SetAside, Join, Resume}, "another cluster"},
		{"no holder", func(f *Facts) { stopped(f); f.Vote.Holders = "a" }, NotAHolder, nil, "Bring the host of manager a back"},
		{"no holder, the other is lost", func(f *Facts) { stopped(f); f.Vote.Holders, f.Lost = "a", true }, NotAHolder, []Action{Rest, Seize, Resume}, "after entry 9000; the newest event here is from 2026-11-22T03:00:00Z"},
		{"two are missing", func(f *Facts) { stopped(f); voteless(f, VoteSilent) }, NoLeader, nil, "one of the two is enough"},
		{"two are lost", func(f *Facts) { stopped(f); voteless(f, VoteSilent); f.Lost = true }, NoLeader, nil, "--lost --witness"},
		{"two are lost, new register", func(f *Facts) { stopped(f); voteless(f, VoteSilent); f.Lost, f.Register = true, true }, NoLeader, []Action{Rest, Seize, Resume}, ""},
		{"two of three members", func(f *Facts) { stopped(f); f.Vote, f.Lost = Vote{}, true }, NoLeader, nil, "any one of the two"},

		{"record gone", func(f *Facts) { voteless(f, VoteLost) }, VoteGone, []Action{RenewVote}, ""},
		{"record damaged", func(f *Facts) { voteless(f, VoteDamaged) }, VoteUnheard, nil, "remove the file"},
		{"register silent", func(f *Facts) { voteless(f, VoteSilent) }, VoteUnheard, nil, "futago recover --witness"},
		{"register silent since the manager's last check", func(f *Facts) {
			f.Vote.State, f.Vote.Problem = VoteSilent, "refused"
		}, VoteUnheard, nil, "does not answer (refused)"},
		{"register lost, new one", func(f *Facts) { voteless(f, VoteSilent); f.Register = true }, VoteUnheard, []Action{MoveVote}, ""},
		{"record gone, working alone", func(f *Facts) { voteless(f, VoteLost); otherGone(f); f.Lost = true }, Elsewhere, []Action{Rest, Seize, Resume}, "nothing: this manager leads"},
		{"isolation", func(f *Facts) { voteless(f, VoteSilent); f.Vote.Isolation = true }, VoteUnheard, nil, "own record"},
		{"isolation, cut off", func(f *Facts) { stopped(f); voteless(f, VoteSilent); f.Vote.Isolation = true }, NoLeader, nil, "health.targets"},
		{"isolation, the other is lost", func(f *Facts) {
			stopped(f)
			voteless(f, VoteSilent)
			f.Vote.Isolation, f.Lost = true, true
		}, NoLeader, []Action{Rest, Seize, Resume}, "after entry 9000"},
		{"third member", func(f *Facts) { voteless(f, VoteLost); f.Vote = Vote{} }, ThirdGone, nil, "--member w"},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := healthy()
			test.change(&f)
			p := Diagnose(f)
			var steps []Action
			for _, s := range p.Steps {
				steps = append(steps, s.Do)
			}
			if d := cmp.Diff(test.steps, steps); d != "" || p.Pattern != test.want {
				t.Errorf("%s: %s", p.Pattern, d)
			}
			text := strings.Join([]string{p.Found, p.Loss, p.Person}, " ")
			for _, s := range p.Steps {
				text += " " + s.Text
			}
			if !strings.Contains(text, test.words) {
				t.Errorf("no %q in: %s", test.words, text)
			}
			if !p.Over() && p.Steps == nil && p.Person == "" && !p.Passes {
				t.Errorf("nobody knows what to do: %s", text)
			}
			if (p.Steps != nil) != (p.Loss != "") || p.Steps != nil && (p.Person != "" || p.Passes) {
				t.Errorf("steps and what they cost go together: %+v", p)
			}
			if lost := strings.HasPrefix(p.Loss, "all"); lost && !p.Vouch {
				t.Errorf("lost without the operator's word: %s", p.Loss)
			}
		})
	}
}

// What others say may change within seconds, and what is on this host does not.
func TestDiagnose_Unsteady(t *testing.T) {
	for name, change := range map[string]func(*Facts){"other": otherGone, "vote": func(f *Facts) { voteless(f, VoteSilent) }, "leader": stopped} {
		f := healthy()
		change(&f)
		if f.Steady = false; !Diagnose(f).Passes {
			t.Errorf("%s: told at once", name)
		}
	}
	f := healthy()
	noData(&f)
	if f.Steady = false; Diagnose(f).Passes {
		t.Error("a disk does not come back by itself")
	}
}
