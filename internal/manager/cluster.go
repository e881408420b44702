package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

func (s clusterService) Member() futago.MemberID { return s.m.node.Member }

func (s clusterService) Members(ctx context.Context) futago.ClusterStatus { return s.m.members(ctx) }

func (s clusterService) Leader() (futago.MemberID, string) {
	ses, err := s.m.session()
	if err != nil {
		return "", ""
	}
	id, ok := ses.raft.Leader()
	if !ok {
		return "", ""
	}
	return id, s.m.dir.Node().Members[id].API
}

func (s clusterService) Ready(context.Context) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	leader, ok := ses.raft.Leader()
	switch {
	case !ok:
		return futago.Errorf(futago.CodeUnavailable, "there is no leader").WithAction("see futago status for what is missing")
	case leader == s.m.node.Member && !ses.raft.Acting():
		return futago.Errorf(futago.CodeUnavailable, "elected, but the barrier entry is not committed yet")
	}
	return nil
}

func (s clusterService) VerifyRead(ctx context.Context) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	return ses.raft.VerifyRead(ctx)
}

func (s clusterService) IssueJoinToken(ctx context.Context, id futago.MemberID, ttl time.Duration) (string, error) {
	if s.m.cfg.APIListen == "" {
		return "", futago.Errorf(futago.CodeInvalid, "this manager does not listen for joins").WithAction("set api_listen in its configuration")
	}
	if id.Valid() && id != s.m.node.Member {
		// Two directories of one member would vote twice.
		ctx, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		ses, _ := s.m.session() // none: the link asks
		if a := s.m.ask(ctx, ses, id); a.err == nil {
			return "", futago.Errorf(futago.CodeConflict, "member %s runs at %s", id, s.m.dir.Node().Members[id].Cluster).
				WithAction("a token replaces a member whose directory is lost: stop that one first, permanently")
		}
		if err := s.m.dispossesses(ses, id); err != nil {
			return "", err
		}
	}
	return s.m.admission.Issue(id, ttl)
}

// dispossesses refuses to give the place of a member away whose directory alone holds
// everything that was acknowledged. ses may be nil.
func (m *Manager) dispossesses(ses *session, id futago.MemberID) error {
	if ses == nil {
		return nil // what the record says is not known, and the host that joins waits for it
	}
	if v := m.registerStatus(ses); v == nil || v.Holders != string(id) {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "only manager %s has all acknowledged data, and replacing it with an empty directory would lose that data", id).
		WithAction("bring its host back with its disk; if that is permanently lost, run futago recover --lost on the host of manager %s first", m.node.Member)
}

// moveTimeout bounds a move of the register: less than a client waits.
const moveTimeout = 12 * time.Second

// MoveRegister works on either manager, and so also where the local operator is
// at the standby.
func (s clusterService) MoveRegister(ctx context.Context, a service.Actor, register, password string) error {
	choice, err := registers.Parse(register)
	if register == "" {
		choice, err = s.m.presentRegister()
		password = choice.Password()
	}
	if err != nil {
		return err
	}
	if choice.NeedsPassword() && password == "" {
		return futago.Errorf(futago.CodeInvalid, "body.password: is required for the share's user")
	}
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	if alone, err := moveAlone(ctx, s.m, ses, choice.WithPassword(password)); err != nil || alone {
		return err
	}
	if choice.Kind() == rule.Kind && register != "" {
		if err := s.m.fence.mayBecomeVote(ctx); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	s.m.log.Info("moving the third vote", "by", a.Name, "to", choice.Address())
	return ses.raft.MoveRegister(ctx, choice.WithPassword(password).Encode())
}

func (s clusterService) Status(ctx context.Context) (futago.ClusterStatus, error) {
	return s.m.status(ctx), nil
}
