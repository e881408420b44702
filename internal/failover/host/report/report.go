// Package report is the way of a host's groups to the leader: reports there, orders back.
package report

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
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
	route   groupdef.Route
	to      string    // who led last, as far as is known
	led     bool      // it has answered the last report
	refused time.Time // since when it has been there and led not, nor knew who does
}

// New returns a Client. It connects to nobody yet.
func New(o Options) *Client { return Over(newMemberLink(o)) }

// Over returns a Client that reaches the managers by any route.
func Over(route groupdef.Route) *Client {
	return &Client{route: route, to: route.Managers()[0]}
}

// Close lets go of the connections.
func (c *Client) Close() { c.route.Close() }

// hold is how long a leader keeps back an answer without news; see [config.Timers.GroupsHold].
func (c *Client) hold() time.Duration { return c.route.Lease() / 6 }

// Report tells the leader, and returns its orders with the moment from which their lease
// counts. The leader answers at once when it has other orders than r.Seen, and after a sixth of
// the lease otherwise. An error means that no manager has answered as the leader; the caller
// tries again after a short pause, for a new one may be elected.
func (c *Client) Report(ctx context.Context, r futago.GroupReport) (o futago.GroupOrders, sent controllerlink.Instant, err error) {
	// The previous answer's lease lasts at least this long if that answer was on time.
	ctx, cancel := context.WithTimeout(ctx, c.route.Lease()-c.hold())
	defer cancel()
	a, err := (&round{Client: c, done: make(chan *attempt)}).deliver(ctx, r)
	if err != nil {
		return o, 0, err
	}
	c.to, c.led, c.refused = a.to, true, time.Time{}
	return a.Orders, a.sent, nil
}

// turn chooses whom to ask next after a refusal, or no answer. It reports whether that is
// somebody else.
func (c *Client) turn(r *groupdef.Reply) bool {
	before, all := c.to, c.route.Managers()
	switch {
	case r.Refused && slices.Contains(all, r.Leader):
		c.to, c.refused = r.Leader, time.Time{}
	case r.Refused && c.refused.IsZero():
		c.refused = time.Now()
	case r.Refused && time.Since(c.refused) < c.hold():
		// It will know the next leader, or be it.
	default:
		next := slices.Index(all, c.to) + 1
		c.to, c.refused = all[next%len(all)], time.Time{}
	}
	return c.to != before
}
