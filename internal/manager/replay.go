package manager

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

func (s clusterService) Milestone(ctx context.Context, entry uint64) (futago.Milestone, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Milestone{}, err
	}
	return ses.store.Milestone(ctx, entry)
}

func (s clusterService) Replays(ctx context.Context) ([]futago.Replay, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.Replays(ctx)
}

// Replay lets no trap into the history that this version cannot read back.
func (s clusterService) Replay(ctx context.Context, a service.Actor, b futago.ReplayBatch) error {
	for i := range b.Events {
		if e := &b.Events[i]; e.Into == 0 {
			t, err := command.DecodeTrap(e.Trap)
			if err != nil {
				return err
			}
			if t.Kind != e.Kind {
				return futago.Errorf(futago.CodeInvalid, "body.events[%d]: a trap of kind %s is called %s", i, t.Kind, e.Kind)
			}
		}
	}
	return s.m.propose(ctx, &command.Replay{Batch: b}, a)
}
