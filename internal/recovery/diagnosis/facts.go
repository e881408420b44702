// Package diagnosis finds out which failure a host has, and what mends it. It is pure:
// facts go in, a plan comes out. Package internal/manager/repair gathers the facts and carries
// the plan out.
package diagnosis

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/lost"
)

// Facts are what could be found out on one host.
type Facts struct {
	// Member is whose host this is, as far as anything here tells; Cluster is the name.
	Member  futago.MemberID
	Cluster string

	// Dir is the data directory, and Directory what it holds. Damage says why that is
	// no whole member.
	Dir        string
	Directory  Directory
	Damage     string
	DamageFact *futago.Fact
	// Room is what is free on its file system above min_free, in bytes.
	Room uint64

	// Start is the command that starts this host's controller. Service: it is one of
	// systemd's, and need not be typed.
	Start   string
	Service bool
	// Controller is whether it answers, Process what it says of its manager, and
	// Spooled how many traps wait on this host.
	Controller bool
	Process    futago.ProcessStatus
	Spooled    uint64

	// State and Detail are what the manager says about itself; "" when it does not answer.
	State, Detail string
	DetailFact    *futago.Fact
	// Status is the cluster as this manager sees it; nil for the third member.
	Status *futago.ClusterStatus
	// Newest is when the newest event that this manager knows was recorded.
	Newest time.Time
	// Site is what a takeover would leave to an operator; nil if that is not known.
	Site *lost.Inventory
	// Abandoned is the period that only this manager's history has, unless the leader has recorded its loss.
	Abandoned *futago.Period

	Other Other
	Vote  Vote

	// Token is whether there is a join token, from the operator or from a join that broke off.
	Token bool
	// Register is whether the operator has named another register for the third vote.
	Register bool
	// Lost is the operator's word that what does not answer is lost for good.
	Lost bool
	// ConfirmedOff means that the operator has confirmed that the other host is powered off.
	ConfirmedOff bool
	// Steady is whether all this has been so for some seconds.
	Steady bool
}

// Directory is what a data directory holds.
type Directory string

// The kinds of content.
const (
	DirectoryMember  Directory = "member"  // a member whose identity can be read
	DirectoryEmpty   Directory = "empty"   // no member
	DirectoryDamaged Directory = "damaged" // a member that cannot say who it is
	DirectoryNewer   Directory = "newer"   // one of a later version
)

// Other is a manager on another host that can take this one back: the other manager,
// or for the third member the one that leads.
type Other struct {
	Member futago.MemberID
	// Answers it does to this member's own certificate. Refuses: it knows a later
	// directory of this member. Problem is why it does not answer.
	Answers bool
	Refuses bool
	Problem string
	// OtherCluster means that a member of another cluster answers at its address, as after a restore.
	OtherCluster bool
	// NoAddress says that this host does not know where to ask it.
	NoAddress bool
	// Leads: it acts as leader, and so has everything that was ever acknowledged:
	// Applied entries, in Bytes.
	Leads   bool
	Applied uint64
	Bytes   int64
}

// Vote is the third vote as this host sees it.
type Vote struct {
	// Register is whether it is one, and Address where.
	Register bool
	Address  string
	// Isolation: the managers keep the record themselves.
	Isolation bool
	State     VoteState
	Problem   string
	// Holders are the managers that it names: "a,b", "a" or "b".
	Holders string
}

// VoteState is how a register is.
type VoteState string

// The states.
const (
	VoteFine    VoteState = "fine"
	VoteSilent  VoteState = "silent"  // it does not answer
	VoteDamaged VoteState = "damaged" // it answers, and cannot read its record
	VoteLost    VoteState = "lost"    // its record is gone, or an older one
)
