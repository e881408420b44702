package fence

import (
	"context"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

// The states of a device.
const (
	Healthy   = "healthy"
	Failing   = "failing"
	Unchecked = "unchecked"
)

// DeviceHealth is the last check of a device.
type DeviceHealth struct {
	Name      string          `json:"name"`
	State     string          `json:"state" enum:"healthy,failing,unchecked"`
	Power     string          `json:"power,omitempty" enum:"on,off" doc:"Of the host, as the device reported it."`
	Problem   string          `json:"problem,omitempty"`
	CheckedAt time.Time       `json:"checked_at,omitzero"`
	DrilledAt time.Time       `json:"drilled_at,omitzero" doc:"When it last passed a drill."`
	Took      futago.Duration `json:"took,omitempty"`
}

// DrillResult is the progress of a fence drill.
type DrillResult struct {
	StartedAt time.Time `json:"started_at"`
	Done      bool      `json:"done"`
	Steps     []string  `json:"steps,omitempty"`
	Problem   string    `json:"problem,omitempty" doc:"Why the drill failed."`
}

// HostFencing is what a manager knows about fencing its peer's host.
type HostFencing struct {
	Host        futago.MemberID `json:"host" doc:"The host that the devices power off."`
	Devices     []DeviceHealth  `json:"devices,omitempty"`
	Waiting     string          `json:"waiting,omitempty" doc:"Why the host must be fenced and is not yet."`
	WaitingFact *futago.Fact    `json:"waiting_fact,omitzero"`
	Pending     bool            `json:"pending,omitempty" doc:"The other manager may fence the host, and continues once it is confirmed off."`
	Last        string          `json:"last,omitempty" doc:"The last confirmed fencing since the other manager started."`
	LastAt      time.Time       `json:"last_at,omitzero"`
	LastBy      futago.Fenced   `json:"last_by,omitzero" enum:"found-off,powered-off,operator" doc:"What proved the host off then."`
	LastDrill   bool            `json:"last_drill,omitzero" doc:"That fencing was a drill."`
	Drill       *DrillResult    `json:"drill,omitempty"`
	Problem     string          `json:"problem,omitempty" doc:"Why the other manager, which checks these devices, did not report."`
}

// Assess reports whether a device works, and what is wrong with the others.
func (h *HostFencing) Assess() (works bool, problems []*futago.Fact) {
	for _, d := range h.Devices {
		switch d.State {
		case Healthy:
			works = true
		case Unchecked:
			problems = append(problems, clusterfact.FenceUnchecked.New(d.Name, h.Host))
		default:
			problems = append(problems, clusterfact.FenceFailing.New(d.Name, h.Host, fact.Sentence(d.Problem)))
		}
	}
	return works, problems
}

// Service is what a manager offers its API.
type Service interface {
	Status(ctx context.Context) []HostFencing
	Confirm(ctx context.Context, by string, host futago.MemberID) error
	Drill(ctx context.Context, by, device string, force bool) (DrillResult, error)
}
