package manager

import (
	"context"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

func (s accountService) Users(ctx context.Context) ([]futago.User, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.Users(ctx)
}

func (s accountService) User(ctx context.Context, name string) (futago.User, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.User{}, err
	}
	return ses.store.User(ctx, name)
}

func (s accountService) PutUser(ctx context.Context, a service.Actor, u futago.User, create bool) error {
	u.CreatedAt = s.m.now().UTC()
	return serve.SetObjects(ctx, s.m.services.Host, a, kinds.Users, func(ctx context.Context) ([]futago.User, error) {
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

func (s accountService) DeleteUser(ctx context.Context, a service.Actor, name string) error {
	return s.m.services.RemoveObject(ctx, a, kinds.Users, name)
}

func (s accountService) Tokens(ctx context.Context) ([]futago.Token, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.Tokens(ctx)
}

// FindTokens answers from memory, so that creating a token does not read all the others.
func (s accountService) FindTokens(limit int, matches func(*futago.Token) bool) ([]futago.Token, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.machine.FindTokens(limit, matches), nil
}

// Token answers from memory: most requests ask for one.
func (s accountService) Token(_ context.Context, id string) (futago.Token, error) {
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

func (s accountService) PutToken(ctx context.Context, a service.Actor, t futago.Token) error {
	t.CreatedAt, t.CreatedBy = s.m.now().UTC(), a.Name
	if access.BuiltIn(t.Role) && !a.Request.DryRun { // it is new and refers to nothing, so it need not wait its turn
		return s.m.propose(ctx, &command.PutToken{Token: t}, a)
	}
	return serve.SetObjects(ctx, s.m.services.Host, a, kinds.Tokens, serve.Given(t))
}

func (s accountService) DeleteToken(ctx context.Context, a service.Actor, id string) error {
	err := s.m.services.RemoveObject(ctx, a, kinds.Tokens, id)
	if futago.CodeOf(err) == futago.CodeNotFound && !a.Request.DryRun {
		// The drill of every release counts this reply as a committed write, so it must come from the log.
		return s.m.propose(ctx, &command.DeleteToken{TokenID: id}, a)
	}
	return err
}
