// Package alertservice answers the requests about alerts, channels, event rules and the notes on events.
package alertservice

import (
	"github.com/futago/futago/internal/alert/server/rules"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/task"
)

// Service implements [service.Alerts].
type Service struct {
	*serve.Host
	mibs *task.View[*mib.Table]
}

// New returns the service of a manager.
func New(h *serve.Host) Service { return Service{Host: h, mibs: rules.WatchNames()} }

// Queries returns the handlers that answer the standby, by path.
func (s Service) Queries() serve.Handlers {
	return serve.Handlers{
		evidenceQuery.Path: evidenceQuery.Handler(s.Host, s.answerEvidence),
	}
}
