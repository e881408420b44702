package groupservice

import (
	"context"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/failover/server/guests"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

func (s Service) coordinator() (*coordinator.Coordinator, *task.Replica, error) {
	l := s.Term()
	if l == nil || l.Groups == nil {
		return nil, nil, s.NotLeading()
	}
	replica, err := s.Env.Replica()
	return l.Groups, replica, err
}

func (s Service) NodeReport(ctx context.Context, a futago.Agent, r groupdef.NodeReport) (futago.GroupOrders, error) {
	c, replica, err := s.coordinator()
	if err != nil {
		return futago.GroupOrders{}, err
	}
	return c.ReportNode(ctx, replica, a, r)
}

func (s Service) NodeEvent(ctx context.Context, a futago.Agent, e groupdef.NodeEvent) error {
	c, replica, err := s.coordinator()
	if err != nil {
		return err
	}
	return c.RecordEvent(ctx, replica, a, e)
}

func (s Service) NodeGuests(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error) {
	c, _, err := s.coordinator()
	if err != nil {
		return guest.Reply{}, err
	}
	node, err := c.NodeOf(a)
	if err != nil {
		return guest.Reply{}, err
	}
	return s.ReportHostGuests(ctx, guests.OfPair(a, node), r)
}
