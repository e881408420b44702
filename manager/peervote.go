package manager

import (
	"cmp"
	"fmt"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/cluster"
	"github.com/futago/futago/internal/finding"
)

// blockedAfter is how long a connection has failed before it counts as blocked. One timeout may be load.
const blockedAfter = 3 * time.Second

// reachedThird is the key of a member's address checks that says whether the third member answers it.
const reachedThird = "member w"

// requirePeerVote discounts a third vote that the other manager cannot reach, because that one needs it to take over.
func requirePeerVote(st *futago.ClusterStatus, peer answer) {
	v := &st.ThirdVote
	if !v.Reachable || peer.err != nil || peer.local.State != stateRunning {
		return
	}
	reached, checked := peer.local.Reached[reachedThird]
	blocked := checked && !reached
	if seen := peer.local.ThirdVote; seen != nil && v.Kind == string(cluster.ThirdVoteRegister) {
		blocked = !seen.Reachable && seen.Problem != "" && st.Now.Add(peer.offset).Sub(seen.ReadAt) > blockedAfter
	}
	if blocked {
		v.Reachable = false
		v.Problem = fmt.Sprintf("manager %s "+finding.VoteBlocked+": check the firewalls and routes from its host to %s", st.ReportedBy.Peer(), cmp.Or(v.Address, "w"))
	}
}
