package alert

import (
	"slices"
)

// Priority is how bad a state is.
type Priority string

// The priorities.
const (
	Critical Priority = "critical"
	Warning  Priority = "warning"
	Unknown  Priority = "unknown"
	OK       Priority = "ok"
	// Removed closes an alert without a recovery: what it was about is no longer monitored.
	Removed Priority = "removed"
	// Info reports something once, through the routes that list it. It opens no alert and has no recovery.
	Info Priority = "info"
)

// Closes reports whether the priority ends an alert.
func (p Priority) Closes() bool { return p == OK || p == Removed }

// Rank orders priorities from 0 for OK to 3 for Critical. Removed and Info, like an invalid one, have -1.
func (p Priority) Rank() int { return slices.Index([]Priority{OK, Unknown, Warning, Critical}, p) }

// Source is the kind of thing that raises an alert.
type Source string

// The sources.
const (
	FromMonitor Source = "monitor"
	FromRule    Source = "rule"
	FromSystem  Source = "system"
	// FromPrometheus alerts arrive through Alertmanager's API.
	FromPrometheus Source = "prometheus"
)

// Subject is what an alert is about. A subject has at most one open alert.
type Subject struct {
	Source Source `json:"source" enum:"monitor,rule,system,prometheus"`
	// Name is that of the monitor, rule or built-in alert.
	Name string `json:"name"`
	// Node is a node's ID, the name or address of an unregistered sender, or empty.
	Node string `json:"node"`
	// Key tells apart the items of one node, such as ports or file systems.
	Key string `json:"key"`
	// Work tells apart the alerts of one job unit.
	Work string `json:"work,omitzero" doc:"The piece of work that has opened a job alert. While the alert is open, the API names the oldest that is still owed instead."`
	// Host tells apart the unregistered hosts whose syslog messages one node relays.
	Host string `json:"host,omitzero" doc:"The host name in a syslog message, if it is not one of the node's."`
	// Concern tells apart the failure of a check from its thresholds.
	Concern Concern `json:"concern,omitzero" enum:"failure,threshold" doc:"Which problem of a monitor's item it is. In a silence, the default is both."`
}

// Title names the subject for people.
func (s Subject) Title() string {
	title := s.Name
	s = s.shownWith(nil)
	if s.Key != "" {
		title += " [" + s.Key + "]"
	}
	if s.Node != "" {
		title += " on " + s.Node
	}
	return title
}

// Clipped returns the subject as it is stored: valid UTF-8 of bounded length.
func (s Subject) Clipped() Subject {
	s.Node, s.Key = clip(s.Node, maxKey), clip(s.Key, maxKey)
	s.Host = clip(s.Host, maxKey)
	return s
}
