// Package peer is how the controllers of the two managers' hosts talk to each
// other: over the link that only members may use, on every path that there is. A
// message is sent on all paths at once, and the first answer counts.
//
// Connections are mutually authenticated and encrypted (TLS 1.3), so a message can be
// neither forged nor repeated by a third party. What an old or a wrong one can do is
// bounded by its receiver: see [Handler].
package peer

import (
	"time"

	"github.com/futago/futago/internal/controller/tickle"
	"github.com/futago/futago/internal/futago"
)

// State is what a controller says about its host.
type State struct {
	Member futago.MemberID `json:"member"`
	// Term, Leader, Acting and Fit are as its manager said last, see
	// [controllerlink.Pulse]; zero without a manager.
	Term   uint64          `json:"term"`
	Leader futago.MemberID `json:"leader,omitempty"`
	Acting bool            `json:"acting"`
	Fit    bool            `json:"fit"`
	// Runs: its manager takes part in Raft, and does not hang.
	Runs bool `json:"runs,omitempty"`
	// Ill names the health checks that fail there, or are about to, and lead to a switch.
	Ill []string `json:"ill,omitempty"`
	// Unchecked names the health checks that have no result there yet.
	Unchecked []string `json:"unchecked,omitempty"`
	// Unanswered names the health checks that no longer count there, because their target has been
	// silent since that controller started.
	Unanswered []string `json:"unanswered,omitempty"`
}

// Obituary says that a manager process is certainly dead: no code of it runs any more.
type Obituary struct {
	Member futago.MemberID `json:"member"`
	// Term in which it led, or followed.
	Term   uint64       `json:"term"`
	Led    bool         `json:"led"`
	Cause  futago.Cause `json:"cause"`
	Detail string       `json:"detail,omitempty"`
	// Drill says that a drill ended the process.
	Drill bool `json:"drill,omitzero"`
	// Ago is how long before the sending the fault was.
	Ago time.Duration `json:"ago"`
	// Instance is that of its last pulse. With the third vote "fence" it replaces fencing.
	Instance uint64 `json:"instance,omitempty"`
}

// Claim says that the sender's manager was elected in Term, and asks the other host
// to give way with the floating addresses.
type Claim struct {
	Term uint64 `json:"term"`
}

// Way is the answer to a claim.
type Way struct {
	// Given: the other host does not answer for the addresses any more, and will
	// not for Term or an earlier one.
	Given bool   `json:"given"`
	Term  uint64 `json:"term"`
}

// Handler answers the other controller. Its methods are called concurrently.
type Handler interface {
	State() State
	// Died takes an obituary. It is a hint: the manager may stand for election at
	// once, and Raft and the third vote decide as always. One that is old or wrong
	// costs an election at the most.
	Died(o Obituary)
	// GiveWay returns when the kernel does not answer for the addresses any more.
	GiveWay(c Claim) Way
	// Clients says who is connected to the floating addresses on this host, and is not
	// known yet.
	Clients(known tickle.Mark) tickle.Answer
}
