package accountservice

import (
	"context"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

func (s Service) Users(ctx context.Context) ([]futago.User, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return replica.Store.Users(ctx)
}

func (s Service) User(ctx context.Context, name string) (futago.User, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.User{}, err
	}
	return replica.Store.User(ctx, name)
}

func (s Service) PutUser(ctx context.Context, a service.Actor, u futago.User, create bool) error {
	u.CreatedAt = s.Env.Now().UTC()
	return serve.SetObjects(ctx, s.Host, a, kinds.Users, func(ctx context.Context) ([]futago.User, error) {
		stored, err := s.User(ctx, u.Name)
		if err == nil && stored.Role == u.Role && stored.PasswordHash == u.PasswordHash && stored.Disabled == u.Disabled {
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

func (s Service) DeleteUser(ctx context.Context, a service.Actor, name string) error {
	return s.RemoveObject(ctx, a, kinds.Users, name)
}

func (s Service) Tokens(ctx context.Context) ([]futago.Token, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return replica.Store.Tokens(ctx)
}

// FindTokens answers from memory, so that creating a token does not read all the others.
func (s Service) FindTokens(limit int, matches func(*futago.Token) bool) ([]futago.Token, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return replica.Machine.FindTokens(limit, matches), nil
}

// Token answers from memory: most requests ask for one.
func (s Service) Token(_ context.Context, id string) (futago.Token, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.Token{}, err
	}
	t, found := replica.Machine.Token(id)
	if !found {
		return t, futago.Errorf(futago.CodeNotFound, "token %q does not exist", id)
	}
	return t, nil
}

func (s Service) PutToken(ctx context.Context, a service.Actor, t futago.Token) error {
	t.CreatedAt, t.CreatedBy = s.Env.Now().UTC(), a.Name
	if access.BuiltIn(t.Role) && !a.Request.DryRun { // it is new and refers to nothing, so it need not wait its turn
		return s.Propose(ctx, &command.PutToken{Token: t}, a)
	}
	return serve.SetObjects(ctx, s.Host, a, kinds.Tokens, serve.Given(t))
}

func (s Service) DeleteToken(ctx context.Context, a service.Actor, id string) error {
	err := s.RemoveObject(ctx, a, kinds.Tokens, id)
	if futago.CodeOf(err) == futago.CodeNotFound && !a.Request.DryRun {
		// The drill of every release counts this reply as a committed write, so it must come from the log.
		return s.Propose(ctx, &command.DeleteToken{TokenID: id}, a)
	}
	return err
}
