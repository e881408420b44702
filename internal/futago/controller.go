package futago

import (
	"net/netip"
	"time"
)

// HostStatus is what a controller knows of its host and of its manager.
type HostStatus struct {
	StartedAt time.Time `json:"started_at,omitzero"`
	// Process is the manager process.
	Process ProcessStatus `json:"process"`
	// Checks are the health checks of this host.
	Checks []CheckStatus `json:"checks,omitempty"`
	// Addresses are the floating ones, whether this host has them or not.
	Addresses []AddressStatus `json:"addresses,omitempty"`
	// Paths are the ways to the other manager's controller.
	Paths []PathStatus `json:"paths,omitempty"`
	// PeerRuns: the other controller says that its manager runs and takes part.
	PeerRuns bool `json:"peer_runs,omitzero"`
	// PeerFailing are the health checks that the other controller reports as failing.
	PeerFailing []string `json:"peer_failing,omitempty"`
	// LastReset is the last time that Futago reset this host.
	LastReset HostReset `json:"last_reset,omitzero"`
}

// HostReset is a reset of a host that could not stop a failover group.
type HostReset struct {
	At    time.Time `json:"at"`
	Cause string    `json:"cause"`
	// BackAt is when the host's controller started again.
	BackAt time.Time `json:"back_at,omitzero"`
}

// ProcessState tells how a supervised process is.
type ProcessState string

// The states.
const (
	ProcessRunning ProcessState = "running"
	ProcessWaiting ProcessState = "waiting"  // it ended and starts again soon
	ProcessGivenUp ProcessState = "given-up" // it ended too often: a person must look
	ProcessResting ProcessState = "resting"  // a person works on its data
)

// ProcessStatus describes a supervised process.
type ProcessStatus struct {
	State     ProcessState `json:"state,omitempty"`
	PID       int          `json:"pid,omitempty"`
	StartedAt time.Time    `json:"started_at,omitzero"`
	// Restarts counts since the controller's start; LastExit says how the
	// process ended last ("killed by signal 9", "hung for 500ms").
	Restarts uint64 `json:"restarts"`
	LastExit string `json:"last_exit,omitempty"`
	// LastCause is [CauseHung] when it was killed for that, else [CauseDied].
	LastCause Cause `json:"last_cause,omitempty"`
	// LastDrill says that a drill ended it.
	LastDrill bool `json:"last_drill,omitzero"`
	// LastLedAt is the last heartbeat that an earlier process sent as leader.
	LastLedAt time.Time `json:"last_led_at,omitzero"`
}

// CheckState is the result of a health check, after as many equal looks in a row
// as its threshold asks for.
type CheckState string

// The states.
const (
	CheckUnknown CheckState = "unknown" // not looked at long enough
	CheckOK      CheckState = "ok"
	CheckFailing CheckState = "failing"
)

// CheckStatus is one health check.
type CheckStatus struct {
	Name  string     `json:"name"` // "disk", "outside", …
	State CheckState `json:"state"`
	Since time.Time  `json:"since,omitzero"` // of the state
	At    time.Time  `json:"at,omitzero"`    // of the last look
	// Detail of the last look that failed, with what to do.
	Detail string `json:"detail,omitempty"`
	// Switch is whether a failure on the leader leads to a switch.
	Switch bool `json:"switch"`
}

// AddressStatus is one floating address as its host sees it.
type AddressStatus struct {
	Address   netip.Prefix `json:"address"`
	Interface string       `json:"interface,omitempty"`
	// Held is whether this host answers for it, since Since.
	Held  bool      `json:"held"`
	Since time.Time `json:"since,omitzero"`
	// Problem says why it could not be taken, for one: another host has it, and then
	// Contested is set.
	Problem   string `json:"problem,omitempty"`
	Contested bool   `json:"contested,omitempty"`
}

// PathStatus is one way to the other manager's controller.
type PathStatus struct {
	Address string    `json:"address"`
	Up      bool      `json:"up"`
	Since   time.Time `json:"since,omitzero"` // of Up
	// RoundTrip of the last exchange.
	RoundTrip Duration `json:"round_trip"`
	Problem   string   `json:"problem,omitempty"`
}
