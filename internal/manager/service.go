package manager

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
	"github.com/futago/futago/store/text"
)

// service is the manager as the API sees it: it validates, stamps and proposes
// changes, and reads from this manager's own database. A standby takes no
// changes: it names the leader, so that clients learn where to go.
type backend struct{ m *Manager }

func (s backend) Member() futago.MemberID { return s.m.node.Member }

func (s backend) Leader() (futago.MemberID, string) {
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

func (s backend) Ready(context.Context) error {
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

func (s backend) VerifyRead(ctx context.Context) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	return ses.raft.VerifyRead(ctx)
}

func (s backend) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.EventPage{}, err
	}
	page, err := ses.search.Events(ctx, q)
	if err != nil {
		return page, err
	}
	page.Reading = text.Parse(q.Text).Reading()
	return page, ses.locate(ctx, page.Events)
}

func (s backend) Event(ctx context.Context, id uint64) (futago.Event, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Event{}, err
	}
	e, err := ses.store.Event(ctx, id)
	if err != nil {
		return e, err
	}
	located := []futago.Event{e}
	return located[0], ses.locate(ctx, located)
}

func (s backend) Subscribe(ctx context.Context) <-chan struct{} {
	out := make(chan struct{}, 1)
	// Taken before the receiver looks, here and below: a commit after that is told of.
	changed := s.m.changed()
	s.m.tasks.Go(func() {
		defer close(out)
		for {
			select {
			case <-changed:
				changed = s.m.changed()
			case <-ctx.Done():
				return
			case <-s.m.closing:
				return
			}
			select {
			case out <- struct{}{}:
			default: // a value waits already: the receiver will look
			}
		}
	})
	return out
}

func (s backend) RunChanges() uint64 {
	ses, err := s.m.session()
	if err != nil {
		return 0
	}
	return ses.store.RunChanges()
}

// propose sends a change through the log. A standby refuses and names the leader.
func (s backend) propose(ctx context.Context, p command.Proposal, a service.Actor) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	if halted := ses.halted.Load(); halted != nil {
		return haltedError(halted)
	}
	if err := s.standby(ses); err != nil && !a.Local {
		return err
	}
	h := p.Header()
	h.ID, h.At, h.By = a.Proposal, s.m.now().UTC(), a.Name
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	res, err := ses.raft.Propose(ctx, p)
	ses.await(ctx, res.Index)
	return err
}

const (
	// proposeTimeout bounds a change asked for by a client: longer than a failover.
	proposeTimeout = 10 * time.Second
	// awaitPatience bounds how long whoever made a change by way of a standby waits to see
	// it there.
	awaitPatience = 2 * time.Second
)

// await returns when this manager has applied an entry of the log, or after a while. A
// leader has applied it before it answers.
func (s *session) await(ctx context.Context, index uint64) {
	ctx, cancel := context.WithTimeout(ctx, awaitPatience)
	defer cancel()
	task.AwaitApplied(ctx, s.machine, index)
}

// standby names the leader if it is the other manager.
func (s backend) standby(ses *session) error {
	leader, ok := ses.raft.Leader()
	if !ok || leader == s.m.node.Member {
		return nil
	}
	e := futago.Errorf(futago.CodeNotLeader, "manager %s is the standby", s.m.node.Member).
		WithAction("send changes to manager %s at %s", leader, s.m.dir.Node().Members[leader].API)
	e.Leader = leader
	return e
}

func (s backend) IntakeSettings(ctx context.Context) (futago.IntakeSettings, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.IntakeSettings{}, err
	}
	set, err := ses.store.Settings(ctx)
	if err != nil {
		return futago.IntakeSettings{}, err
	}
	// Every rule is shown, so that what is shown can be changed and sent back.
	rules := map[futago.Kind]futago.DedupRule{}
	for k := futago.KindSyslog; k <= futago.KindCustomTrap; k++ {
		rules[k] = futago.DefaultDedupRule()
	}
	maps.Copy(rules, set.Dedup)
	set.Dedup = rules
	return set, nil
}

func (s backend) PutIntakeSettings(ctx context.Context, a service.Actor, want futago.IntakeSettings) (futago.IntakeSettings, error) {
	if err := want.Validate(); err != nil {
		return futago.IntakeSettings{}, err
	}
	err := serve.SetObjects(ctx, s.m.services.Host, a, kinds.IntakeSettings, func(ctx context.Context) ([]futago.IntakeSettings, error) {
		present, err := s.IntakeSettings(ctx)
		if err == nil {
			err = s.seal(&want, present)
		}
		return []futago.IntakeSettings{want}, err
	})
	if err != nil {
		return futago.IntakeSettings{}, err
	}
	want.Revision++
	return want, nil
}

// seal encrypts new secrets and keeps those that come back masked.
func (s backend) seal(want *futago.IntakeSettings, present futago.IntakeSettings) error {
	old := map[string]futago.SNMPUser{}
	for _, u := range present.SNMPUsers {
		old[u.Name] = u
	}
	one := func(v *futago.Secret, kept futago.Secret) (err error) {
		switch {
		case v.Reveal() == futago.Masked && kept == "":
			return futago.Errorf(futago.CodeInvalid, "a passphrase is masked, but has no stored value").
				WithAction("send the passphrase itself; it does not move with a new user name")
		case v.Reveal() == futago.Masked:
			*v = kept
		case *v != "" && !v.Sealed():
			*v, err = s.m.dir.Keys().Seal(v.Reveal())
		}
		return err
	}
	users := make([]futago.SNMPUser, len(want.SNMPUsers))
	copy(users, want.SNMPUsers)
	for i := range users {
		u := &users[i]
		if err := one(&u.AuthPass, old[u.Name].AuthPass); err != nil {
			return err
		}
		if err := one(&u.PrivPass, old[u.Name].PrivPass); err != nil {
			return err
		}
	}
	want.SNMPUsers = users
	return nil
}

func (s backend) Users(ctx context.Context) ([]futago.User, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.Users(ctx)
}

func (s backend) User(ctx context.Context, name string) (futago.User, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.User{}, err
	}
	return ses.store.User(ctx, name)
}

func (s backend) PutUser(ctx context.Context, a service.Actor, u futago.User, create bool) error {
	u.CreatedAt = s.m.now().UTC()
	return serve.SetObjects(ctx, s.m.services.Host, a, kinds.Users, func(ctx context.Context) ([]futago.User, error) {
		stored, err := s.User(ctx, u.Name)
		if err == nil && stored.Role == u.Role && stored.PasswordHash == u.PasswordHash {
			u = stored
		}
		if create && err == nil {
			err = futago.Errorf(futago.CodeConflict, "user %q exists already", u.Name)
		} else if create && futago.CodeOf(err) == futago.CodeNotFound {
			err = nil
		}
		return []futago.User{u}, err
	})
}

func (s backend) DeleteUser(ctx context.Context, a service.Actor, name string) error {
	return s.m.services.RemoveObject(ctx, a, kinds.Users, name)
}

func (s backend) Tokens(ctx context.Context) ([]futago.Token, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.Tokens(ctx)
}

// FindTokens answers from memory, so that creating a token does not read all the others.
func (s backend) FindTokens(limit int, matches func(*futago.Token) bool) ([]futago.Token, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.machine.FindTokens(limit, matches), nil
}

// Token answers from memory: most requests ask for one.
func (s backend) Token(_ context.Context, id string) (futago.Token, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Token{}, err
	}
	t, found := ses.machine.Token(id)
	if !found {
		return t, futago.Errorf(futago.CodeNotFound, "token %q does not exist", id)
	}
	return t, nil
}

func (s backend) PutToken(ctx context.Context, a service.Actor, t futago.Token) error {
	t.CreatedAt, t.CreatedBy = s.m.now().UTC(), a.Name
	if access.BuiltIn(t.Role) && !resource.RequestOf(ctx).DryRun { // it is new and refers to nothing, so it need not wait its turn
		return s.propose(ctx, &command.PutToken{Token: t}, a)
	}
	return serve.SetObjects(ctx, s.m.services.Host, a, kinds.Tokens, serve.Given(t))
}

func (s backend) DeleteToken(ctx context.Context, a service.Actor, id string) error {
	err := s.m.services.RemoveObject(ctx, a, kinds.Tokens, id)
	if futago.CodeOf(err) == futago.CodeNotFound && !resource.RequestOf(ctx).DryRun {
		// The drill of every release counts this reply as a committed write, so it must come from the log.
		return s.propose(ctx, &command.DeleteToken{TokenID: id}, a)
	}
	return err
}

func (s backend) IssueJoinToken(ctx context.Context, id futago.MemberID, ttl time.Duration) (string, error) {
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

func (s backend) SwitchLeader(ctx context.Context, a service.Actor) error {
	if work, planned := s.m.inMaintenance(ctx, s.m.node.Member.Peer()); planned && s.m.acting() {
		return futago.Errorf(futago.CodeConflict, "%s", work).
			WithAction("end that first: futago maintenance off --member %s", work.Member)
	}
	if err := s.m.refuseUnhealthyStandby(ctx); err != nil {
		return err
	}
	err := s.m.handOver(ctx, futago.CausePlanned, "asked by "+a.Name)
	if e, ok := errors.AsType[*futago.Error](err); ok && e.Code == futago.CodeNotLeader && e.Action == "" {
		id, api := s.Leader()
		if id == "" {
			return e.WithAction("see futago status")
		}
		return e.WithAction("ask the leader: futago switch on the host of manager %s, or with --api %s", id, api)
	}
	return err
}

// moveTimeout bounds a move of the register: less than a client waits.
const moveTimeout = 12 * time.Second

// MoveRegister works on either manager, and so also where the local operator is
// at the standby.
func (s backend) MoveRegister(ctx context.Context, a service.Actor, register, password string) error {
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

func (s backend) Status(ctx context.Context) (futago.ClusterStatus, error) {
	return s.m.status(ctx), nil
}
