package report

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// memberLink is the route of a manager's host.
type memberLink struct {
	own     futago.MemberID
	lease   time.Duration
	clients map[futago.MemberID]*http.Client
}

func newMemberLink(o Options) memberLink {
	l := memberLink{own: o.Member, lease: o.Timers.Groups(), clients: map[futago.MemberID]*http.Client{}}
	for _, m := range []futago.MemberID{o.Member, o.Member.Peer()} {
		l.clients[m] = o.Dialer.Client(m)
	}
	return l
}

func (l memberLink) Managers() []string { return []string{string(l.own), string(l.own.Peer())} }

func (l memberLink) Lease() time.Duration { return l.lease }

func (l memberLink) Close() {
	for _, c := range l.clients {
		c.CloseIdleConnections()
	}
}

func (l memberLink) Ask(ctx context.Context, manager string, r *futago.GroupReport) (reply groupdef.Reply) {
	body, err := json.Marshal(r)
	if err != nil {
		return groupdef.Reply{Err: err}
	}
	reply.Orders, reply.Refused, reply.Err = l.ask(ctx, futago.MemberID(manager), body)
	refusal, coded := errors.AsType[*futago.Error](reply.Err)
	if coded {
		reply.Leader = string(refusal.Leader)
	}
	return reply
}

// ask makes one try. refused means that the manager itself has said no.
func (l memberLink) ask(ctx context.Context, to futago.MemberID, body []byte) (o futago.GroupOrders, refused bool, err error) {
	// The scheme is nominal: the transport's dialler does mutual TLS.
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member"+Path, bytes.NewReader(body))
	if err != nil {
		return o, false, err
	}
	res, err := l.clients[to].Do(req)
	if err != nil {
		return o, false, futago.Errorf(futago.CodeUnavailable, "manager %s does not answer", to).Wrap(err)
	}
	defer res.Body.Close()
	// Read to the end, or the next report would need another connection.
	b, err := io.ReadAll(io.LimitReader(res.Body, MaxBytes))
	var a Answer
	if err == nil {
		err = json.Unmarshal(b, &a)
	}
	if err != nil {
		return o, false, futago.Errorf(futago.CodeUnavailable, "manager %s answered %s", to, res.Status).Wrap(err)
	}
	switch {
	case a.Error != nil:
		return o, true, a.Error.Err()
	case a.Orders == nil:
		return o, false, futago.Errorf(futago.CodeUnavailable, "manager %s sent an empty response", to)
	}
	return *a.Orders, false, nil
}
