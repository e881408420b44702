package placement

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// Tenure is a host's right to run groups. The leader verifies that it leads after each report
// has come in, and only then answers. So the right counts from when the report was sent, by
// the host's own clock, and ends before another host can be given one: a later leader waits
// for as long from its election, and then for as long as the host may take to stop. The zero
// Tenure is no right. It is not safe for concurrent use.
type Tenure struct {
	sent   controllerlink.Instant
	until  controllerlink.Instant
	orders futago.GroupOrders
}

// Answered takes in the leader's answer to the report that the host began to send at sent. It
// reports whether the answer counts: one that comes after the answer to a later report has
// orders of the past.
func (t *Tenure) Answered(sent controllerlink.Instant, o futago.GroupOrders) bool {
	if sent < t.sent {
		return false
	}
	t.sent, t.until, t.orders = sent, max(t.until, sent.After(o.Lease.D())), o
	return true
}

// Until is the moment from which on the host has to stop all groups.
func (t *Tenure) Until() controllerlink.Instant { return t.until }

// Orders are those of the last answer. They are in force until the tenure ends.
func (t *Tenure) Orders() futago.GroupOrders { return t.orders }
