package manager

import (
	"fmt"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/cluster"
	"github.com/futago/futago/internal/fact/finding"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/manager/forecast"
)

// caughtUp is how many entries a member may be behind and still count as in step.
const caughtUp = forecast.InStep

// clockTolerance is how far the managers' clocks may be apart unremarked. The
// same-trap judgement compares times of arrival on both.
const clockTolerance = 2 * time.Second

// judge finds the redundancy word and the findings, most urgent first. The
// words are defined in docs/third-vote.md.
func judge(st *futago.ClusterStatus) {
	j := &judgement{st: st}
	differ := st.Equality.State == equalityDifferent
	if differ {
		j.find("the two databases differ at entry %d, which must not happen: take a copy of both data directories, then run futago recover on the standby", st.Equality.Index)
	}
	if st.Leader == "" {
		j.find("manager %s knows no leader: nothing is written, unless manager %s leads (check there); traps are kept in the spools meanwhile", st.ReportedBy, st.ReportedBy.Peer())
	}
	managers, behind := j.members()
	vote := j.vote()
	short := j.holders(managers)
	floating, apart := j.floating(), managers == 2 && j.controllersApart()
	j.hosts()
	j.groups()
	j.versions()
	j.small()
	switch {
	case st.Leader == "":
		st.Redundancy = futago.RedundancyStoppedSafe
	case managers < 2 || !vote || differ:
		st.Redundancy = futago.RedundancyNoSpare
	case behind || short || floating || apart:
		st.Redundancy = futago.RedundancySurvivesOne
	default:
		st.Redundancy = futago.RedundancyFull
	}
}

// judgement is a status being judged.
type judgement struct{ st *futago.ClusterStatus }

func (j *judgement) find(format string, args ...any) {
	j.st.Findings = append(j.st.Findings, fmt.Sprintf(format, args...))
}

// members counts the managers that take part, and tells whether a member is behind.
func (j *judgement) members() (managers int, behind bool) {
	for _, ms := range j.st.Members {
		third := ms.Member == futago.MemberW
		switch {
		case ms.Reachable && ms.Local.State == stateRunning:
			if !third {
				managers++
			}
			if ms.Lag > caughtUp {
				behind = true
				j.find("%s is %d entries behind and catching up", name(ms.Member), ms.Lag)
			}
		case third:
			// Reported as the third vote.
		case j.expected(ms):
			work, _ := j.st.InMaintenance(ms.Member)
			j.find("%s", work)
		case ms.Reachable:
			j.find("%s does not take part: %s", name(ms.Member), detail(ms.Local))
		case ms.Address == "":
			j.find("manager %s "+finding.NotJoined+": issue a token (futago token join --member %[1]s) and run futago join on its host", ms.Member)
		case j.hostAnswers(ms.Member):
			j.find("manager %s does not answer, but its host does: its controller restarts it, or reports there why it cannot (futago status) (%s)", ms.Member, ms.Problem)
		default:
			j.find("manager %s does not answer: check its host and the network between (%s)", ms.Member, ms.Problem)
		}
	}
	return managers, behind
}

// expected reports whether a member is away because somebody works on it.
func (j *judgement) expected(ms futago.MemberStatus) bool {
	_, planned := j.st.InMaintenance(ms.Member)
	return planned && (!ms.Reachable || ms.Local.State == stateStarting)
}

func name(m futago.MemberID) string {
	if m == futago.MemberW {
		return "the third member w"
	}
	return "manager " + string(m)
}

func detail(l futago.LocalStatus) string {
	if l.Detail == "" {
		return "it is " + l.State
	}
	return l.Detail
}

// vote reports whether the third vote can be had.
func (j *judgement) vote() bool {
	v := j.st.ThirdVote
	switch {
	case v.Reachable:
	case v.Kind == rule.Kind, v.CutOff != "":
		j.find("%s", v.Problem)
	case v.Kind == futago.ThirdVoteIsolation:
		j.find("the managers' own record of the third vote does not count: %s", v.Problem)
	case v.Kind == string(cluster.ThirdVoteRegister):
		j.find("the third vote does not answer: check the witness at %s (%s)", v.Address, v.Problem)
	default:
		j.find("the third member w does not take part: check its host, or join it (futago token join --member w) (%s)", v.Problem)
	}
	return v.Reachable
}

// holders reports whether one of the two managers alone is recorded as holding everything.
func (j *judgement) holders(managers int) bool {
	v := j.st.ThirdVote
	short := v.Kind != string(cluster.ThirdVoteManager) && v.Reachable && v.Holders != "a,b"
	switch {
	case !short:
	case j.st.Leader == "" && v.Holders != string(j.st.ReportedBy):
		j.find("only manager %s has the latest data, so manager %s may not continue without it: start manager %[1]s; "+
			"if its disk is permanently lost, see docs/third-vote.md (futago seize)", v.Holders, j.st.ReportedBy)
	case managers == 2:
		j.find("only manager %s has the latest data until the other one has rejoined", v.Holders)
	}
	return short
}

// groups finds those that a person must do something about.
func (j *judgement) groups() {
	for _, g := range j.st.Groups {
		if g.Needs != "" {
			j.find("%s", g.Needs)
		}
	}
	for _, h := range j.st.BarredHosts {
		j.find("host %s is barred from running groups: %s; to undo, run futago groups allow %[1]s", h.Host, h.Why)
	}
}

// small finds what does not change the redundancy.
func (j *judgement) small() {
	for _, ms := range j.st.Members {
		if work, planned := j.st.InMaintenance(ms.Member); planned && !j.expected(ms) {
			j.find("%s", work)
		}
		if n := ms.Local.Spool.Overflowed; n > 0 {
			j.find("manager %s lost %d traps since its start because its spool or its disk was full", ms.Member, n)
		}
		if off := ms.ClockOffset.D(); off.Abs() > clockTolerance {
			j.find("the clock of %s is %s off from manager %s: synchronise both with NTP, because copies are matched by arrival time",
				name(ms.Member), off.Round(100*time.Millisecond), j.st.ReportedBy)
		}
	}
	if j.st.ThirdVote.Kind == futago.ThirdVoteIsolation {
		j.find("this cluster has no third vote in a third location (isolation): if only the network between the managers fails, both continue, " +
			"and one of two histories is abandoned; futago witness move changes that")
	}
}
