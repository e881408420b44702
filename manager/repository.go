package manager

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/repository"
)

// repository returns the index of the nodes and scopes as of the last commit.
func (s *session) repository(context.Context) (*repository.Index, error) {
	return s.machine.Index(private.Key{}), nil
}

// origins returns what is from some nodes and scopes.
func (s *session) origins(ctx context.Context, ids []futago.FacilityID) (*futago.Origins, error) {
	x, err := s.repository(ctx)
	if err != nil {
		return nil, err
	}
	return x.Origins(ids...)
}

// locate fills in the facilities of events.
func (s *session) locate(ctx context.Context, events []futago.Event) error {
	x, err := s.repository(ctx)
	if err != nil {
		return err
	}
	for i := range events {
		events[i].Facilities = x.Trap(&events[i].Trap)
		if events[i].Trap.Raw == nil {
			events[i].Trap.Raw = []byte{} // the API documents a string, never null
		}
	}
	return nil
}

func (s service) Repository(ctx context.Context) (*repository.Index, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.repository(ctx)
}

// changePause is how long a standby may need to see what the leader refused a change for.
const changePause = 100 * time.Millisecond

// ChangeRepository lets edit make a change of what is there, and proposes it. Changes of
// this manager take turns. Where one of the other manager was quicker it begins anew, with
// what is there then.
func (s service) ChangeRepository(ctx context.Context, a httpapi.Actor, edit func(*repository.Edit) error) ([]repository.Difference, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*proposeTimeout)
	defer cancel()
	select {
	case s.m.editing <- struct{}{}:
		defer func() { <-s.m.editing }()
	case <-ctx.Done():
		return nil, futago.Errorf(futago.CodeUnavailable, "other changes to the repository are in progress").WithAction("try again in a moment")
	}
	for try := byte(0); ; try++ {
		changed := s.m.changed()
		x, err := s.Repository(ctx)
		if err != nil {
			return nil, err
		}
		e := x.Edit()
		if err := edit(e); err != nil {
			return nil, err
		}
		c, err := e.Change()
		if err != nil || c.Empty() {
			return []repository.Difference{}, err
		}
		differences := x.Differences(c)
		if err := s.sealNodes(c.Nodes); err != nil {
			return nil, err
		}
		// Each try is a proposal of its own, or it would get the answer of the first. They
		// are the same for a request that is repeated.
		next := a
		next.Proposal[len(next.Proposal)-1] += try
		err = s.propose(ctx, &command.ChangeRepository{Revision: x.Revision(private.Key{}), Change: c}, next)
		if futago.CodeOf(err) != futago.CodeConflict {
			return differences, err
		}
		select {
		case <-changed:
		case <-time.After(changePause):
		case <-ctx.Done():
			return nil, err
		}
	}
}

// sealNodes encrypts the secrets that are not.
func (s service) sealNodes(nodes []futago.Node) error {
	for i, n := range nodes {
		sealed, err := n.WithSecrets(func(_ string, v futago.Secret) (futago.Secret, error) {
			if v.Sealed() {
				return v, nil
			}
			return s.m.dir.Keys().Seal(v.Reveal())
		})
		if err != nil {
			return err
		}
		nodes[i] = sealed
	}
	return nil
}

func (s service) Registration(ctx context.Context) (futago.Registration, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Registration{}, err
	}
	return ses.store.Registration(ctx)
}

func (s service) PutRegistration(ctx context.Context, a httpapi.Actor, want futago.Registration) (futago.Registration, error) {
	x, err := s.Repository(ctx)
	if err != nil {
		return want, err
	}
	if err := x.CheckRules(want.Rules); err != nil {
		return want, err
	}
	want.Revision++
	return want, s.propose(ctx, &command.PutRegistration{Registration: want}, a)
}
