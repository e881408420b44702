package groupdef

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
)

// The routes of the agents' API that futago-groups uses on a node.
const (
	ReportPath = "/agent/v1/groups/report"
	EventPath  = "/agent/v1/groups/event"
	GuestsPath = "/agent/v1/groups/guests"
)

// The limits of their requests.
const (
	MaxReportBytes = 4 << 20
	MaxEventBytes  = 32 << 10
)

// Unpaired is the revision of the orders for a node that is in no pair. The leader keeps none of its reports.
const Unpaired = "unpaired"

// NodeReport is the report of a pair's node. The answer is [futago.GroupOrders].
type NodeReport struct {
	Host futago.MemberID `json:"host"`
	// Machine identifies the hardware or the VM, and is empty if the host cannot tell.
	Machine string `json:"machine,omitempty"`
	// Digest identifies the content of Report. That may be omitted if the leader has answered
	// the same one last. A leader that lacks it replies with CodeNotFound.
	Digest string              `json:"digest"`
	Report *futago.GroupReport `json:"report,omitempty"`
}

// NodeEvent is something that a node has done by itself.
type NodeEvent struct {
	// Group is empty for an event about the host.
	Group string       `json:"group,omitempty"`
	What  *futago.Fact `json:"what"`
	// Message takes the place of both. A leader before 0.8.0 refuses it.
	Message *MonitorMessage `json:"message,omitempty"`
}

// MonitorTopic is that of the events of sambamon and nfsmon.
const MonitorTopic = "file-server"

// MaxMessageBytes is where the text of a [MonitorMessage] is cut.
const MaxMessageBytes = 2048

// MonitorMessage is a numbered message of sambamon or nfsmon.
type MonitorMessage struct {
	Severity futago.Severity `json:"severity"`
	Text     string          `json:"text"`
	// At is by the node's clock.
	At time.Time `json:"at"`
}

// Route is how a host reaches the managers. Its methods are safe for concurrent use.
type Route interface {
	// Managers names them in the order of trying. There is at least one.
	Managers() []string
	// Ask sends a report to one of them.
	Ask(ctx context.Context, manager string, r *futago.GroupReport) Reply
	// Lease is the expected length of a lease, from which the timeouts follow.
	Lease() time.Duration
	Close()
}

// Reply is the result of one request.
type Reply struct {
	Orders futago.GroupOrders
	Err    error
	// Refused means that Err is the manager's own answer. Leader is the one that it has named, if any.
	Refused bool
	Leader  string
}
