package monitorservice

import (
	"context"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/server/calls"
)

// IssueCallURL creates or replaces the URL of a call monitor.
func (s Service) IssueCallURL(ctx context.Context, monitor string, req monitoring.CallURLRequest) (string, error) {
	term := s.Term()
	if term == nil {
		return "", s.NotLeading()
	}
	return term.Calls.Issue(ctx, monitor, req)
}

// TakeCall commits a call. A standby refuses a bad one as the leader would.
func (s Service) TakeCall(ctx context.Context, call monitoring.CallRequest) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	if _, err := calls.Admit(ctx, replica, call, s.Env.Now()); err != nil {
		return err
	}
	term := s.Term()
	if term == nil {
		return s.NotLeading()
	}
	return term.Calls.Take(ctx, call)
}
