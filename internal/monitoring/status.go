package monitoring

import (
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// REST paths.
const (
	StatusPath = "/api/v1/monitor-status"
	TestPath   = "/api/v1/monitor-tests"
)

// Status is the latest result of one monitor on one node.
type Status struct {
	Monitor string            `json:"monitor"`
	Node    futago.FacilityID `json:"node"`
	Via     futago.FacilityID `json:"via,omitempty" doc:"The relay that runs the check."`
	At      time.Time         `json:"at,omitzero" doc:"When the check was due. Absent until this leader has a result."`
	Items   []Verdict         `json:"items"`
	Up      *bool             `json:"up,omitzero" doc:"False after a confirmed failure of the check, whatever its thresholds say. Absent without a current result."`
	Host    *HostFacts        `json:"host,omitzero" doc:"What a system check has found out about the host."`
	// Device is the same in all statuses of a node's network checks.
	Device *futago.Inventory `json:"device,omitzero" doc:"The device at the node's address, if it is another one or cannot be identified. Storing it as the node's inventory accepts it."`
}

// Worst returns the highest priority of the items. Without any, the state is unknown.
// It is not monitored if none of them is.
func (s *Status) Worst() alert.Priority {
	if len(s.Items) == 0 {
		return alert.Unknown
	}
	worst := alert.NotMonitored
	for _, v := range s.Items {
		if v.Priority.Rank() > worst.Rank() {
			worst = v.Priority
		}
	}
	return worst
}

// Query selects statuses.
type Query struct {
	Monitor string `query:"monitor" maxLength:"64"`
	On      string `query:"on" maxLength:"64" doc:"A node or scope."`
	After   string `query:"after" maxLength:"130" doc:"The previous page's next."`
	Limit   int    `query:"limit" minimum:"1" maximum:"1000" default:"200"`
	// Summary asks for only [Page.Summary], without pages. It is for the console.
	Summary bool
}

// Page lists statuses by monitor and node.
type Page struct {
	Statuses []Status `json:"statuses"`
	Next     string   `json:"next,omitempty"`
	Summary  Summary  `json:"-"`
}
