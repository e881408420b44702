package futago

import (
	"slices"
	"time"
)

// ClusterStatus is what one manager knows of the whole cluster now.
type ClusterStatus struct {
	ClusterName string     `json:"cluster_name"`
	ClusterID   string     `json:"cluster_id"`
	Redundancy  Redundancy `json:"redundancy"`
	// Findings say in sentences what is missing and what to do, most urgent
	// first. When Redundancy is FULL there is nothing to do about them now.
	Findings []string `json:"findings,omitempty"`
	// FindingFacts has the fact of each finding, in the same order.
	FindingFacts []*Fact `json:"finding_facts,omitzero"`
	// Advice is about disk space, retention, backups and references that lead nowhere. It does not affect Redundancy.
	Advice []string `json:"advice,omitempty"`
	// AdviceFacts has the fact of each piece of advice, in the same order.
	AdviceFacts []*Fact `json:"advice_facts,omitzero"`
	// UnreadableSecrets names the objects, such as channels/ops, with a secret that the cluster's
	// key does not open. They have a finding, and need action even when Redundancy is FULL.
	UnreadableSecrets []string `json:"unreadable_secrets,omitempty"`
	// UntestedFenceDevices names the healthy fence devices that have not passed a drill. They have
	// a finding, and Redundancy assumes that they work.
	UntestedFenceDevices []string `json:"untested_fence_devices,omitempty"`
	// Suspended names the objects and tasks that safe mode leaves out. Each has a finding.
	Suspended []string `json:"suspended,omitempty"`
	// Backups says for each backup schedule where its latest file is.
	Backups []string `json:"backups,omitempty"`
	// Leader acts now; "" when nobody does.
	Leader      MemberID        `json:"leader,omitempty"`
	LeaderSince time.Time       `json:"leader_since,omitzero"`
	Term        uint64          `json:"term"`
	Members     []MemberStatus  `json:"members"`
	ThirdVote   ThirdVoteStatus `json:"third_vote"`
	Equality    Equality        `json:"equality"`
	// ClusterVersion selects the log entries and apply rules in force; 0 when unknown.
	ClusterVersion uint32 `json:"cluster_version,omitempty"`
	// LastSwitch is how the newest leader came to lead; nil when none is recorded.
	LastSwitch *Switch `json:"last_switch,omitempty"`
	// Promise is what the timing profile promises; nil for timers set by hand.
	Promise *Promise `json:"promise,omitempty"`
	// Maintenance is what has not ended yet; one at the most.
	Maintenance []Maintenance `json:"maintenance,omitempty"`
	// Groups are the failover groups but the managers' own, of which Leader and Members tell, and
	// BarredHosts those hosts that are to run none.
	Groups      []GroupPlace     `json:"groups,omitempty"`
	BarredHosts []GroupHostState `json:"barred_hosts,omitempty"`
	// GroupsUnknown says why Groups and BarredHosts may be incomplete.
	GroupsUnknown string `json:"groups_unknown,omitempty"`
	// Budget is what the configuration uses and may use; nil while it is not known.
	Budget *Budget `json:"budget,omitempty"`
	// ReportedBy is the member that answered, at its time Now.
	ReportedBy MemberID  `json:"reported_by"`
	Now        time.Time `json:"now"`
}

// InMaintenance returns the maintenance of a member and whether there is one now.
func (s *ClusterStatus) InMaintenance(m MemberID) (Maintenance, bool) {
	i := slices.IndexFunc(s.Maintenance, func(w Maintenance) bool { return w.Member == m })
	if i < 0 {
		return Maintenance{}, false
	}
	return s.Maintenance[i], true
}

// Promise is the longest time without service that a site may expect: for a planned
// switch, the death of the leading manager process, and that of its host.
type Promise struct {
	Planned Duration `json:"planned"`
	Process Duration `json:"process"`
	Host    Duration `json:"host"`
}

// MemberStatus is one member as the reporting one sees it.
type MemberStatus struct {
	Member  MemberID `json:"member"`
	Address string   `json:"address,omitempty"` // of its API
	// Reachable is whether it answered the reporting member; Problem says why not.
	Reachable bool   `json:"reachable"`
	Problem   string `json:"problem,omitempty"`
	Role      string `json:"role,omitempty"`
	Term      uint64 `json:"term,omitempty"`
	// LastLog, Commit and Applied are log indexes; Lag is how many entries
	// Applied is behind that of the member which has applied most.
	LastLog uint64 `json:"last_log"`
	Commit  uint64 `json:"commit"`
	Applied uint64 `json:"applied"`
	Lag     uint64 `json:"lag"`
	// Hash is the running hash of everything applied up to Applied.
	Hash string `json:"hash,omitempty"`
	// ClockOffset is its clock minus the reporting member's, to within half the
	// round trip; positive is ahead.
	ClockOffset Duration    `json:"clock_offset"`
	LogBytes    int64       `json:"log_bytes"`
	Local       LocalStatus `json:"local"`
}

// LocalStatus is what a member tells about itself beside its Raft state.
type LocalStatus struct {
	Version   string    `json:"version"`
	StartedAt time.Time `json:"started_at,omitzero"`
	// Supports is the highest cluster version that its build can apply.
	Supports uint32 `json:"supports,omitempty"`
	// State is "running", or why this member takes part no more for now
	// ("storage-full", …); Detail is the sentence to it.
	State         string `json:"state"`
	Detail        string `json:"detail,omitempty"`
	DetailFact    *Fact  `json:"detail_fact,omitzero"`
	DatabaseBytes int64  `json:"database_bytes"`
	// MemoryBytes is the memory that its manager may use.
	MemoryBytes int64 `json:"memory_bytes,omitempty"`
	// LowSpace says that the data disk has reached its reserve. IntakePaused says that this
	// holds for every running manager, so traps wait in the spools.
	LowSpace     bool `json:"low_space,omitempty"`
	IntakePaused bool `json:"intake_paused,omitempty"`
	// RecentLowSpace says that LowSpace held within the last minute.
	RecentLowSpace bool `json:"recent_low_space,omitempty"`
	// DaysUntilFull is when LowSpace is reached at the recent rate; 0 if it is not forecast.
	DaysUntilFull int `json:"days_until_full,omitempty"`
	// FreeBytes is the room on the file system of the data directory.
	FreeBytes uint64           `json:"free_bytes"`
	Spool     SpoolStatus      `json:"spool"`
	Receivers []ReceiverStatus `json:"receivers,omitempty"`
	Queues    []QueueStatus    `json:"queues,omitempty"`
	Transfers TransferStatus   `json:"transfers"`
	// Host is what the controller of its host knows.
	Host HostStatus `json:"host"`
}

// SpoolStatus tells what waits on a manager for the log.
type SpoolStatus struct {
	// Depth is the number of traps received and not yet committed.
	Depth      uint64 `json:"depth"`
	Bytes      int64  `json:"bytes"`
	LimitBytes int64  `json:"limit_bytes"`
	// OldestAt is the arrival of the oldest one that waits, zero for none.
	OldestAt time.Time `json:"oldest_at,omitzero"`
	// Appended counts since the start of the process; Overflowed counts traps
	// refused because the spool or the file system was full.
	Appended   uint64 `json:"appended"`
	Overflowed uint64 `json:"overflowed"`
	LastError  string `json:"last_error,omitempty"`
	// Largest is the address that had the most in the spool when it last refused a trap.
	Largest string `json:"largest,omitempty"`
}

// ReceiverStatus counts what one receiver saw since the start of the process.
type ReceiverStatus struct {
	Name     string `json:"name"` // "syslog/udp", …
	Address  string `json:"address"`
	Received uint64 `json:"received"`
	Bytes    uint64 `json:"bytes"`
	// Dropped counts datagrams that the kernel dropped for want of buffer, and
	// messages refused because the spool was full.
	Dropped   uint64 `json:"dropped"`
	Truncated uint64 `json:"truncated"`
	// Refused counts connections and requests turned away.
	Refused  uint64 `json:"refused"`
	Unparsed uint64 `json:"unparsed"`
	Open     int    `json:"open"` // connections now
}

// QueueStatus is the depth and the drops of an internal queue.
type QueueStatus struct {
	Name    string `json:"name"`
	Depth   uint64 `json:"depth"`
	Limit   uint64 `json:"limit"`
	Dropped uint64 `json:"dropped"`
	// Largest is who had the most of a shared queue at its last refusal, for a minute after it.
	Largest string `json:"largest,omitempty"`
}

// TransferStatus is how much a manager keeps of the files that jobs bring from node to node.
type TransferStatus struct {
	Bytes      int64 `json:"bytes"`
	LimitBytes int64 `json:"limit_bytes"`
	// Refused counts what there was no room for since the start of the process.
	Refused uint64 `json:"refused"`
}

// ThirdVoteIsolation is the kind of third vote that the managers keep themselves. It is
// a register in all but one thing: a cut between the managers makes two histories.
const ThirdVoteIsolation = "isolation"

// ThirdVoteStatus describes the third vote as the reporting member sees it.
type ThirdVoteStatus struct {
	Kind string `json:"kind"` // "register", "manager" or ThirdVoteIsolation
	// Reachable is whether the last read (or question) was answered, at ReadAt.
	Reachable bool      `json:"reachable"`
	Problem   string    `json:"problem,omitempty"`
	ReadAt    time.Time `json:"read_at,omitzero"`
	// ProblemFact is set if fencing is not ready, or CutOff is set.
	ProblemFact *Fact `json:"problem_fact,omitzero"`
	// The rest describes the register's record and is empty for a manager.
	Address  string   `json:"address,omitempty"`
	Version  uint64   `json:"version,omitempty"`
	Term     uint64   `json:"term,omitempty"`
	VotedFor MemberID `json:"voted_for,omitempty"`
	Holders  string   `json:"holders,omitempty"` // "a,b", "a" or "b"
	// Solo is whether this leader acknowledges writes alone.
	Solo bool `json:"solo"`
	// CutOff is the manager that cannot reach the third vote, if the other one can. Reachable is false then.
	CutOff MemberID `json:"cut_off,omitempty"`
	// OnlyFencer is the manager that can still fence its peer, if just one can.
	OnlyFencer MemberID `json:"only_fencer,omitempty"`
	// Fencing is whether this manager continues as soon as its peer is confirmed off.
	Fencing bool `json:"fencing,omitempty"`
}

// Equality compares the two databases.
type Equality struct {
	// State is "equal", "different", or "unknown" when the other manager does
	// not answer or no index is known to both.
	State string `json:"state"`
	// Index is the entry up to which both were compared.
	Index uint64 `json:"index,omitempty"`
}

// Budget is what all configuration together may take from a leader, and what it takes.
type Budget struct {
	// Memory is an estimate in bytes. Its limit follows the smaller manager's memory.
	Memory Allowance `json:"memory"`
	// MemoryByKind splits its use by collection, such as "monitors".
	MemoryByKind map[string]int64 `json:"memory_by_kind,omitempty"`
	// Pairs counts the pairs of enabled monitor and node.
	Pairs Allowance `json:"pairs"`
	// EventSteps is the work of rules and triggers for each character of every event.
	EventSteps Allowance `json:"event_steps"`
	// AlertSteps is the comparisons of routes, silences and dependencies for each alert.
	AlertSteps Allowance `json:"alert_steps"`
}

// Allowance is a limit and its use.
type Allowance struct {
	Used  int64 `json:"used"`
	Limit int64 `json:"limit"`
}
