package groupservice

import (
	"context"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

func errNoGroupHost(id futago.MemberID) error {
	return futago.Errorf(futago.CodeInvalid, "host %q runs no groups", id).WithAction("name a, b or a node of a pair")
}

// MaintainNode begins, changes or, with nil, ends the maintenance of a pair's node.
func (s Service) MaintainNode(ctx context.Context, a service.Actor, id futago.MemberID, work *futago.Maintenance) error {
	active := func(h futago.GroupHostState) bool { return h.Maintenance != nil && h.Maintenance.Active(s.Env.Now()) }
	return s.stepOn(ctx, &a, func(ctx context.Context, replica *task.Replica) (command.Proposal, error) {
		site, err := replica.Store.GroupSite(ctx)
		if err != nil {
			return nil, err
		}
		h := site.Host(id)
		peer := site.Host(site.Pair(h.Pair).Other(id))
		news := groupfact.NodeMaintenanceEnded.New(a.Name)
		switch {
		case h.Pair == "":
			return nil, errNoGroupHost(id)
		case work == nil && !active(h):
			return nil, futago.Errorf(futago.CodeNotFound, "node %s is not in maintenance", id)
		case work != nil && active(peer):
			return nil, futago.Errorf(futago.CodeConflict, "node %s is in maintenance", peer.Host).WithAction("end that first (futago maintenance off --node %s)", peer.Host)
		case work != nil:
			news = NodeMaintained(work)
		}
		h.Step++
		h.Maintenance = work
		return &command.StepGroupHost{State: h, Reports: []string{fact.Text(news)}, Facts: []*futago.Fact{groupfact.HostReport.New(id, news)}}, nil
	})
}

// NodeMaintained says who has put a node into maintenance.
func NodeMaintained(work *futago.Maintenance) *futago.Fact {
	return groupfact.NodeMaintained.New(work.By, work.Until.UTC().Format("2006-01-02 15:04"), work.Reason)
}
