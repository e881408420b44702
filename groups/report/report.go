// Package report is the way of a host's groups to the leader: reports there, orders back.
package report

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/cluster/link"
	"github.com/futago/futago/config"
	"github.com/futago/futago/controller/control"
)

// Path is where managers take reports on the member link.
const Path = "/peer/v1/groups"

// MaxBytes bounds a report, and an answer.
const MaxBytes = 4 << 20

// Answer is the leader's. It has either field.
type Answer struct {
	Orders *futago.GroupOrders `json:"orders,omitempty"`
	Error  *link.Error         `json:"error,omitempty"`
}

// Options of a Client.
type Options struct {
	// Dialer to the managers' ports, with the keys of this host's member.
	Dialer *link.Dialer
	// Member is this host's. Its manager is asked first.
	Member futago.MemberID
	Timers config.Timers
}

// Client finds the leader, and finds it again. It is for one goroutine.
type Client struct {
	o       Options
	clients map[futago.MemberID]*http.Client
	to      futago.MemberID // who led last, as far as is known
	led     bool            // it has answered the last report
	refused time.Time       // since when it has been there and led not, nor knew who does
}

// New returns a Client. It connects to nobody yet.
func New(o Options) *Client {
	c := &Client{o: o, clients: map[futago.MemberID]*http.Client{}, to: o.Member}
	for _, m := range []futago.MemberID{o.Member, o.Member.Peer()} {
		c.clients[m] = o.Dialer.Client(m)
	}
	return c
}

// Close lets go of the connections.
func (c *Client) Close() {
	for _, h := range c.clients {
		h.CloseIdleConnections()
	}
}

// Report tells the leader, and returns its orders with the moment from which their lease
// counts. The leader answers at once when it has other orders than r.Seen, and after a sixth of
// the lease otherwise. An error means that no manager has answered as the leader; the caller
// tries again after a short pause, for a new one may be elected.
func (c *Client) Report(ctx context.Context, r futago.GroupReport) (o futago.GroupOrders, sent control.Instant, err error) {
	// The previous answer's lease lasts at least this long if that answer was on time.
	ctx, cancel := context.WithTimeout(ctx, c.o.Timers.Groups()-c.o.Timers.GroupsHold())
	defer cancel()
	a, err := (&round{Client: c, done: make(chan *attempt)}).deliver(ctx, r)
	if err != nil {
		return o, 0, err
	}
	c.to, c.led, c.refused = a.to, true, time.Time{}
	return a.orders, a.sent, nil
}

// ask makes one try. answered tells that the manager itself has said no.
func (c *Client) ask(ctx context.Context, to futago.MemberID, body []byte) (o futago.GroupOrders, answered bool, err error) {
	// The scheme is nominal: the transport's dialler does mutual TLS.
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member"+Path, bytes.NewReader(body))
	if err != nil {
		return o, false, err
	}
	res, err := c.clients[to].Do(req)
	if err != nil {
		return o, false, futago.Errorf(futago.CodeUnavailable, "manager %s does not answer", to).Wrap(err)
	}
	defer res.Body.Close()
	// To its end, for else the next report would need another connection.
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
	return *a.Orders, true, nil
}

// turn chooses whom to ask next after a refusal, or no answer. It reports whether that is
// somebody else.
func (c *Client) turn(err error, answered bool) bool {
	before := c.to
	switch e, _ := errors.AsType[*futago.Error](err); {
	case answered && e != nil && c.clients[e.Leader] != nil:
		c.to, c.refused = e.Leader, time.Time{}
	case answered && c.refused.IsZero():
		c.refused = time.Now()
	case answered && time.Since(c.refused) < c.o.Timers.Groups()/6:
		// It will know the next leader, or be it.
	default:
		c.to, c.refused = c.to.Peer(), time.Time{}
	}
	return c.to != before
}
