package manager

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/forecast"
)

// caughtUp is how many entries a member may be behind and still count as in step.
const caughtUp = forecast.InStep

// clockTolerance is how far the managers' clocks may be apart unremarked. The
// same-trap judgement compares times of arrival on both.
const clockTolerance = 2 * time.Second

// judge finds the redundancy word and the findings, most urgent first. The
// words are defined in docs/guide/third-vote.md.
func judge(st *futago.ClusterStatus) {
	j := &judgement{st: st}
	differ := st.Equality.State == equalityDifferent
	if differ {
		j.find(clusterfact.DatabasesDiffer.New(st.Equality.Index))
	}
	if st.Leader == "" {
		j.find(clusterfact.NoLeader.New(st.ReportedBy, st.ReportedBy.Peer()))
	}
	sick := j.sick()
	managers, behind := j.members()
	vote := j.vote()
	short := j.holders(managers)
	floating, apart := j.floating(), managers == 2 && j.controllersApart()
	shared := j.sharedFaults()
	j.hosts()
	j.groups()
	j.versions()
	j.small()
	switch {
	case st.Leader == "":
		st.Redundancy = futago.RedundancyStoppedSafe
	case managers < 2 || !vote || differ:
		st.Redundancy = futago.RedundancyNoSpare
	case behind || short || floating || apart || sick || shared:
		st.Redundancy = futago.RedundancySurvivesOne
	default:
		st.Redundancy = futago.RedundancyFull
	}
}

// judgement is a status being judged.
type judgement struct {
	st *futago.ClusterStatus
	// cutOff: the reporting host's own network is faulty, so it blames no one who is silent.
	cutOff bool
}

func (j *judgement) find(f *futago.Fact) {
	clusterfact.Add(j.st, f)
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
				j.find(clusterfact.Behind.New(ms.Member, ms.Lag))
			}
		case third:
			// Reported as the third vote.
		case j.expected(ms):
			work, _ := j.st.InMaintenance(ms.Member)
			j.find(clusterfact.Maintenance(work))
		case ms.Reachable:
			j.find(clusterfact.NotTakingPart.New(ms.Member, detail(ms.Local)))
		case j.st.ThirdVote.Address == single.Address:
			j.find(clusterfact.SingleHost.New())
		case ms.Address == "":
			j.find(clusterfact.NotJoined.New(ms.Member))
		case j.cutOff:
			j.find(clusterfact.OutOfReach.New(ms.Member))
		case j.own().PeerRuns:
			j.find(clusterfact.ManagersApart.New(ms.Member, fact.Sentence(ms.Problem)))
		case j.hostAnswers(ms.Member):
			j.find(clusterfact.ProcessSilent.New(ms.Member, fact.Sentence(ms.Problem)))
		default:
			j.find(clusterfact.ManagerSilent.New(ms.Member, fact.Sentence(ms.Problem)))
		}
	}
	return managers, behind
}

// expected reports whether a member is away because somebody works on it.
func (j *judgement) expected(ms futago.MemberStatus) bool {
	_, planned := j.st.InMaintenance(ms.Member)
	return planned && (!ms.Reachable || ms.Local.State == stateStarting)
}

func detail(l futago.LocalStatus) *futago.Fact {
	if l.Detail == "" {
		return clusterfact.InState.New(l.State)
	}
	return clusterfact.Beside(l.Detail, l.DetailFact)
}

// vote reports whether the third vote can be had.
func (j *judgement) vote() bool {
	v := j.st.ThirdVote
	switch {
	case v.Reachable:
	case v.Kind == rule.Kind, v.CutOff != "", fact.Is(v.ProblemFact, clusterfact.VoteUnchecked):
		j.find(cmp.Or(clusterfact.Beside(v.Problem, v.ProblemFact), fact.Sentence("no running manager has checked")))
	case v.Kind == futago.ThirdVoteIsolation:
		j.find(clusterfact.OwnVoteInvalid.New(fact.Sentence(v.Problem)))
	case j.cutOff:
	case v.Kind == string(member.ThirdVoteRegister):
		j.find(clusterfact.WitnessSilent.New(v.Address, fact.Sentence(v.Problem)))
	default:
		j.find(clusterfact.ThirdMemberAbsent.New(fact.Sentence(v.Problem)))
	}
	return v.Reachable
}

// holders reports whether one of the two managers alone is recorded as holding everything.
func (j *judgement) holders(managers int) bool {
	v, peer := j.st.ThirdVote, j.st.ReportedBy.Peer()
	short := v.Kind != string(member.ThirdVoteManager) && v.Reachable && v.Holders != "a,b"
	switch {
	case !short:
	case j.st.Leader == "" && v.Holders == string(peer) && !j.member(peer).Reachable:
		j.find(clusterfact.ContinuedAlone.New(peer))
	case j.st.Leader == "" && v.Holders != string(j.st.ReportedBy):
		j.find(clusterfact.HolderMissing.New(v.Holders, j.st.ReportedBy))
	case managers == 2:
		j.find(clusterfact.Rejoining.New(v.Holders))
	}
	return short
}

// groups finds those that a person must do something about.
func (j *judgement) groups() {
	for _, g := range j.st.Groups {
		if g.Needs != "" {
			j.find(clusterfact.Beside(g.Needs, g.NeedsFact))
		}
	}
	for _, h := range j.st.BarredHosts {
		j.find(clusterfact.HostBarred.New(h.Host, clusterfact.Beside(h.Why, h.WhyFact)))
	}
}

// small finds what does not change the redundancy.
func (j *judgement) small() {
	for _, ms := range j.st.Members {
		if work, planned := j.st.InMaintenance(ms.Member); planned && !j.expected(ms) {
			j.find(clusterfact.Maintenance(work))
		}
		if n := ms.Local.Spool.Overflowed; n > 0 {
			j.find(clusterfact.TrapsLost.New(ms.Member, n))
		}
		if off := ms.ClockOffset.D(); off.Abs() > clockTolerance {
			j.find(clusterfact.ClockOff.New(ms.Member, off.Round(100*time.Millisecond), j.st.ReportedBy))
		}
	}
	if j.st.ThirdVote.Kind == futago.ThirdVoteIsolation {
		j.find(clusterfact.Isolation.New())
	}
}
