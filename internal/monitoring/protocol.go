package monitoring

import (
	"encoding/json"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Paths of the agents' API.
const (
	PlanPath   = "/agent/v1/monitors/plan"
	ReportPath = "/agent/v1/monitors/report"
)

// Limits of a report.
const (
	MaxReportBytes   = 1 << 20
	MaxReportEntries = 400
	MaxLineBytes     = 16 << 10
)

// LogHeartbeat is how often a log monitor repeats an unchanged result.
const LogHeartbeat = 30 * time.Second

// Plan is everything that an agent checks. The agent fetches it when its poll is answered
// with a new revision.
type Plan struct {
	Revision    string              `json:"revision"`
	Nodes       []futago.FacilityID `json:"nodes,omitempty"`
	Assignments []Assignment        `json:"assignments,omitempty"`
	Calendars   []futago.Calendar   `json:"calendars,omitempty"`
	// PauseLogs leaves log records in their files, because the managers' disks are full.
	PauseLogs bool `json:"pause_logs,omitempty"`
	// Relayed are the checks of other nodes. They are apart, so that a downgraded agent ignores its stored ones.
	Relayed []Assignment `json:"relayed,omitempty"`
	// Profiles is a device.Portable, if a relayed check needs it.
	Profiles json.RawMessage `json:"profiles,omitempty"`
	// Bookmarks has the committed position in each relayed event log, by monitor/node.
	Bookmarks map[string]json.RawMessage `json:"bookmarks,omitempty"`
}

// PlanTopic announces a revision in the answer to a poll.
func PlanTopic(revision string) futago.Topic {
	return futago.Topic{Number: "monitors " + revision, Monitors: true}
}

// Assignment is a check for one node, with its variables filled in.
type Assignment struct {
	Monitor  string            `json:"monitor"`
	Node     futago.FacilityID `json:"node"`
	Every    futago.Duration   `json:"every"`
	Timeout  futago.Duration   `json:"timeout"`
	Calendar string            `json:"calendar,omitempty"`
	Check    Check             `json:"check"`
	// Selection and Charset, which is the node's, are hints that an older agent ignores.
	Selection Selection `json:"selection,omitzero"`
	Charset   string    `json:"charset,omitempty"`
	// Limits are the thresholds from which a check of CPUs or memory names the busiest programs. An older agent ignores them.
	Limits Thresholds `json:"limits,omitempty"`
	// Revision identifies the check, so that results of a replaced one are not evaluated.
	Revision string `json:"revision,omitempty"`
	// Request is the ID of a test or job that wants one result now.
	Request string `json:"request,omitempty"`
	// Target is set if the agent checks as a relay.
	Target *Target `json:"target,omitempty"`
	// Walk is a device.WalkRequest, which the relay serves instead of the check.
	Walk json.RawMessage `json:"walk,omitempty"`
	// Sweep is a sweep.Request, likewise.
	Sweep json.RawMessage `json:"sweep,omitempty"`
	// Survey asks for the host's [Found] instead of a check.
	Survey bool `json:"survey,omitempty"`
	// Unit is [Monitor.Unit].
	Unit string `json:"unit,omitempty"`
	// Retry says that an operator's test signs in although a rejected password rests.
	Retry bool `json:"retry,omitempty"`
}

// Report carries the oldest entries of an agent's outbox, or the reply to a request.
type Report struct {
	Entries []Entry `json:"entries"`
}

// Position identifies an entry. Each start of an agent begins a new stream, so a restored
// data directory reuses no position. The entries of one report are of one stream.
type Position struct {
	Stream string `json:"stream"`
	Number uint64 `json:"number"`
}

// Entry is a result, or a record of a log file.
type Entry struct {
	Position
	Monitor  string            `json:"monitor"`
	Node     futago.FacilityID `json:"node"`
	Revision string            `json:"revision,omitempty"`
	Request  string            `json:"request,omitempty"`
	At       time.Time         `json:"at"`
	Result   Result            `json:"result,omitempty"`
	Line     *Line             `json:"line,omitempty"`
	// Incidents accompany the result of a system check.
	Incidents []Incident `json:"incidents,omitempty"`
	// Page is the device.WalkPage, sweep.Reply or [Found] that an assignment asked for.
	Page json.RawMessage `json:"page,omitempty"`
	// Bookmark is the position in a relayed event log after the preceding lines.
	Bookmark json.RawMessage `json:"bookmark,omitempty"`
	// Reader is set on the lines, parts and gaps of a claimed log.
	Reader LogReader `json:"reader,omitzero"`
	Part   *LogPart  `json:"part,omitempty"`
	Gap    *LogGap   `json:"gap,omitempty"`
	// Joined says that the entry must be in the same report as the previous one.
	Joined bool `json:"joined,omitempty"`
}

// Line is a record of a log file.
type Line struct {
	File      string `json:"file"`
	Text      string `json:"text"`
	Truncated bool   `json:"truncated,omitempty"`
	// Level is that of a Windows event.
	Level int `json:"level,omitempty"`
	// Severity and At are those of a journal's record, whose File is its unit. At becomes the time of the entry.
	Severity string    `json:"severity,omitempty"`
	At       time.Time `json:"-"`
}

// Presence is what the leader knows about a node's agent.
type Presence struct {
	Connected bool
	// Doubt says why an agent that still counts as connected may be gone.
	Doubt string
	// Capable says that the agent can run monitors.
	Capable bool
	// Relays says that it is connected, and can run the checks of other nodes.
	Relays bool
	// ChecksFiles says that it is connected, and can check a file for a run on another node.
	ChecksFiles bool
	// WatchesHost says that it is connected, and knows the checks of [Check.WatchesHost].
	WatchesHost bool
	// Surveys says that it is connected, lists its host's services, and reads the journal and containers.
	Surveys bool
	// Expected says that the leader is too new to miss an agent.
	Expected bool
	// Without an agent, Mismatch says why a connected one that resembles the node does not serve it,
	// and Unmatched names the connected agents that serve no node.
	Mismatch, Unmatched string
	// Since is when the agent connected, and Polled when its latest poll arrived.
	Since, Polled time.Time
	// Without an agent, Departure says how the last one went, and Heard when. For [Unseen], it is when this manager became leader.
	Departure Departure
	Heard     time.Time
	// Shutdown is what the host was doing when its last agent announced its stop, at ShutdownAt. It is empty once another has connected.
	Shutdown   Shutdown
	ShutdownAt time.Time
}

// Shutdown is how a host goes down in order.
type Shutdown string

// The shutdowns.
const (
	PowerOff Shutdown = "poweroff"
	Reboot   Shutdown = "reboot"
)

// Departure is how an agent has gone.
type Departure uint8

// The departures.
const (
	Unseen  Departure = iota // none has connected to this leader
	Stopped                  // it announced its stop
	Closed                   // its connection was closed without that
	Silent                   // its host stopped answering
)

// Agents is the leader's list of agents.
type Agents interface {
	Presence(node futago.FacilityID) Presence
	// Served returns the nodes that an agent serves, and those that it served before.
	Served(a futago.Agent) (current, former []futago.FacilityID, err error)
	// News has the agents of the nodes check their plans' revisions.
	News(nodes ...futago.FacilityID)
	// Prod answers their long polls, so that an agent that does not poll again is missed.
	Prod(nodes ...futago.FacilityID)
}
