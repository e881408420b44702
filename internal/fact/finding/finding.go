// Package finding holds the phrases by which futago recover and agents recognise what a
// manager reports.
package finding

// The phrases.
const (
	NoAddress    = "its address is unknown"
	NotJoined    = "has not joined yet"
	OldCopy      = "runs on an old copy of its data directory"
	PollFirst    = "poll first"
	TwoHistories = "the leader contradicts entry"
	Unreachable  = "cannot be reached at its published address"
)

// FenceUnchecked follows the name of a fence device.
const FenceUnchecked = "has not been checked yet"

// FloatingDiffers is the advice for a floating address that only one host is configured with.
const FloatingDiffers = "set the same floating.addresses in futago.toml on both hosts, and restart the one that you change"

// VoteBlocked follows the name of a manager that cannot reach a third vote which the other one reaches.
const VoteBlocked = "so that manager could not continue alone"

// ControllerBlocked ends the finding of a controller that has no path to the other.
const ControllerBlocked = "allow the controllers' port between both hosts"
