package manager

import (
	"context"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/manager/internal/task"
)

// SingleSignOn returns that service for the current replica. A standby proposes its writes to the leader.
func (s service) SingleSignOn() (sso.Service, error) {
	ses, err := s.m.session()
	if err != nil {
		return sso.Service{}, err
	}
	return sso.Service{
		Records: ses.replica.Records(), Keys: s.m.dir.Keys(), Now: s.m.now,
		Write: func(ctx context.Context, fill func(*record.Batch) error) error {
			return s.writeRecords(ctx, httpapi.Actor{Name: string(s.m.node.Member), Proposal: task.NewID(), Local: true}, sso.Sequence, fill)
		},
	}, nil
}
