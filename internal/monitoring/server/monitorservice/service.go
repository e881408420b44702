// Package monitorservice answers the requests about monitors, their templates and metrics, and discovery.
package monitorservice

import (
	"github.com/futago/futago/internal/manager/serve"
)

// Service implements [service.Monitors].
type Service struct{ *serve.Host }

// New returns the service of a manager.
func New(h *serve.Host) Service { return Service{Host: h} }

// Queries returns the handlers that answer the standby, by path.
func (s Service) Queries() serve.Handlers {
	return serve.Handlers{
		foundQuery.Path:       foundQuery.Handler(s.Host, s.answerFound),
		heldSamplesQuery.Path: heldSamplesQuery.Handler(s.Host, s.answerHeldSamples),
		monitorsQuery.Path:    monitorsQuery.Handler(s.Host, s.answerMonitors),
		summaryQuery.Path:     summaryQuery.Handler(s.Host, s.answerSummary),
	}
}
