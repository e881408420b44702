// Package limits holds the limits that several packages enforce. docs/limits.md lists all.
package limits

const (
	// OpenJobRuns limits the runs of all open job sessions, which the managers hold in
	// memory. Apply depends on it: changing it needs a new cluster version.
	OpenJobRuns = 1_000_000
	// FileBytes limits a file of definitions.
	FileBytes = 8 << 20
)
