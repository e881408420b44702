package manager

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm"
)

// peerJoinToken is where a host that has lost its member's data gets a join token.
const peerJoinToken = "/peer/v1/join-token"

// tokenLife is how long such a token is good for: a join takes seconds.
const tokenLife = 10 * time.Minute

// Reply is what a member says about itself.
type Reply struct {
	raftfsm.Hello
	// Local is its state, as in the status.
	Local futago.LocalStatus
	// Members are where it knows the others.
	Members map[futago.MemberID]member.Addresses
	// ThirdVote is its view of a register; nil without one, or while it takes no part.
	ThirdVote *futago.ThirdVoteStatus
	// OtherCluster is set beside an error if a member of another cluster has answered.
	OtherCluster bool
}

// Ask asks a member as one that takes no part itself: for whoever mends a host. Errors
// are CodeUnauthorized when it refuses the certificate, and CodeUnavailable.
func Ask(ctx context.Context, d *link.Dialer, id futago.MemberID) (r Reply, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	if r.Hello, err = raftfsm.Ask(ctx, d, id); err != nil {
		r.OtherCluster = member.IsOtherCluster(err)
		code := futago.CodeUnavailable
		if refusedBy(err) {
			code = futago.CodeUnauthorized
		}
		return r, futago.Errorf(code, "%s", problem(err))
	}
	var l local
	err = json.Unmarshal(r.Hello.Local, &l)
	r.Local, r.Members, r.ThirdVote = l.LocalStatus, l.Members, l.ThirdVote
	return r, err
}

// tokenAnswer is the answer to a request for a join token.
type tokenAnswer struct {
	Token string      `json:"token,omitempty"`
	Error *link.Error `json:"error,omitempty"`
}

// AskJoinToken asks a manager for the token with which the member that d speaks for can
// join anew. Its keys are all that is needed: who has them could speak for that member
// in any case, and the token admits nobody else.
func AskJoinToken(ctx context.Context, d *link.Dialer, from futago.MemberID) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	a, err := link.Post[tokenAnswer](ctx, d, from, peerJoinToken, nil)
	if err != nil {
		return "", err
	}
	return a.Token, a.Error.Err()
}

// answerJoinToken gives a member that asks with its certificate a token for itself.
func (m *Manager) answerJoinToken(w http.ResponseWriter, r *http.Request) {
	var a tokenAnswer
	id, err := m.dir.Keys().VerifyMember(m.node.ClusterID, r.TLS.PeerCertificates)
	if err == nil {
		a.Token, err = m.clusterService().IssueJoinToken(r.Context(), id, tokenLife)
	}
	a.Error = link.ErrorOf(err)
	m.log.Info("a host requested a join token for its own member", "asks", string(id), "err", err)
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(a) // the asker sees a broken answer
}
