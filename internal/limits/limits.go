// Package limits holds the limits that several packages enforce. docs/reference/limits.md lists all.
package limits

// StreamsQueue is the name of the live streams among the queues of a manager's status.
const StreamsQueue = "live streams"

const (
	// OpenJobRuns limits the runs of all open job sessions, which the managers hold in
	// memory. Apply depends on it: changing it needs a new cluster version.
	OpenJobRuns = 1_000_000
	// Nodes limits the repository, and ChangedFacilities one atomic change of it.
	Nodes             = 250_000
	ChangedFacilities = 110_000
	// CommandNodes limits one command outside a job session, which is a single log entry.
	CommandNodes = 20_000
	// Triggers and Groups limit what apply reads to check a reference.
	Triggers = 5000
	Groups   = 500
	// Pairs limits the pairs of nodes that run failover groups.
	Pairs = 200
	// FileBytes limits a file of definitions.
	FileBytes = 8 << 20
)

// CommandInput is how many bytes of standard input a command can get. Encoded, they fit in a script.
const CommandInput = 128 << 10
