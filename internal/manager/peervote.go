package manager

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

// blockedAfter is how long a connection has failed before it counts as blocked. One timeout may be load.
const blockedAfter = 3 * time.Second

// reachedThird is the key of a member's address checks that says whether the third member answers it.
const reachedThird = "member w"

// requirePeerVote discounts a third vote that only one manager reaches, because either needs it to continue alone.
func requirePeerVote(st *futago.ClusterStatus, peer answer) {
	if peer.err != nil || peer.local.State != stateRunning {
		return
	}
	blocked := func(v *futago.ThirdVoteStatus, now time.Time) bool {
		return !v.Reachable && v.Problem != "" && now.Sub(v.ReadAt) > blockedAfter
	}
	own, other := &st.ThirdVote, peer.local.ThirdVote
	reached, checked := peer.local.Reached[reachedThird]
	register, cause := other != nil && own.Kind == string(member.ThirdVoteRegister), ""
	switch {
	case own.Reachable && checked && !reached:
		own.CutOff = st.ReportedBy.Peer()
	case register && own.Reachable && blocked(other, st.Now.Add(peer.offset)):
		own.CutOff, cause = st.ReportedBy.Peer(), other.Problem
	case register && other.Reachable && blocked(own, st.Now):
		own.CutOff, own.Holders, cause = st.ReportedBy, other.Holders, own.Problem
	default:
		return
	}
	own.Reachable = false
	own.ProblemFact = clusterfact.VoteBlocked.New(own.CutOff, cmp.Or(own.Address, "w"), fact.Sentence(cause))
	own.Problem = fact.Text(own.ProblemFact)
}
