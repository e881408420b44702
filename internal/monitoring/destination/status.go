package destination

import (
	"time"
)

// StatusPath lists the [Status] of each destination.
const StatusPath = "/api/v1/destination-status"

// The states of a destination.
const (
	StateOK      = "ok"
	StateBehind  = "behind"
	StateLosing  = "losing"
	StateFailing = "failing"
)

// Status says how far a destination's receiver is behind.
type Status struct {
	Name    string    `json:"name"`
	State   string    `json:"state" enum:"ok,behind,losing,failing" doc:"behind: its oldest item has waited for 15 seconds. losing and failing: it has the alert destination-gap or destination-failed."`
	Backlog uint64    `json:"backlog" doc:"How many items wait."`
	Unit    string    `json:"unit" enum:"events,batches" doc:"What an item is. A batch has the samples of up to five seconds."`
	Oldest  time.Time `json:"oldest,omitzero" doc:"The time of the oldest item that waits."`
	Problem string    `json:"problem,omitempty" doc:"The message of its alert, or why it is behind."`
}
