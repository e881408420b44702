package sso

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// Sequence orders all writes of sessions.
const Sequence = "sso sessions"

// Limits of sessions. A new session displaces the oldest.
const (
	sessionLife = 12 * time.Hour
	// uncheckedLife applies without a refresh token, because the user's removal would go unnoticed.
	uncheckedLife   = time.Hour
	maxSessions     = 2000
	maxUserSessions = 20
	maxTokenBytes   = 8 << 10
)

// session is a stored sign-in. Its ID is a keyed hash of the secret that the user holds.
type session struct {
	ID string `json:"id"`
	// Provider is the fingerprint of the settings under which it began.
	Provider string    `json:"provider"`
	Subject  string    `json:"subject"`
	User     string    `json:"user"`
	Groups   []string  `json:"groups"`
	Started  time.Time `json:"started"`
	Expires  time.Time `json:"expires"`
	// GroupsInToken says that the latest ID token had the groups, so a token without them is an answer.
	GroupsInToken bool `json:"groups_in_token,omitzero"`
	// RefreshToken is sealed.
	RefreshToken resource.Secret `json:"refresh_token,omitempty"`
}

const sessions record.Class[session] = "sso session"

// User is who a session belongs to.
type User struct {
	Name    string
	Role    futago.Role
	Expires time.Time
}

// Service is single sign-on on one replica.
type Service struct {
	Records record.Reader
	// Write commits the batch of [Sequence] that fill fills, and calls it again if another came first.
	Write func(ctx context.Context, fill func(*record.Batch) error) error
	Keys  resource.Keys
	Now   func() time.Time
	// Warn records why a sign-in failed.
	Warn func(cause string)
}

// Write is [Service.Write] for a log.
func Write(ctx context.Context, log record.Log, fill func(*record.Batch) error) error {
	for {
		b, err := record.Begin(ctx, log, Sequence)
		if err != nil {
			return err
		}
		if err := fill(&b); err != nil {
			return err
		}
		err = log.Write(ctx, b)
		if futago.CodeOf(err) != futago.CodeConflict || ctx.Err() != nil {
			return err
		}
	}
}

// Provider returns the configured provider with its secret sealed, or nil.
func (s Service) Provider(ctx context.Context) (*Provider, error) {
	all, err := Providers.All(ctx, s.Records)
	if len(all) == 0 {
		return nil, err
	}
	return &all[0], err
}

// OpenProvider is [Service.Provider] with the secret in plain text.
func (s Service) OpenProvider(ctx context.Context) (*Provider, error) {
	p, err := s.Provider(ctx)
	if p == nil || err != nil {
		return nil, err
	}
	return p, resource.Open(p, s.Keys)
}

// User returns the user of a session, with the role that the provider's settings now give.
func (s Service) User(ctx context.Context, id string) (User, error) {
	stored, _, err := sessions.Get(ctx, s.Records, id)
	if err != nil {
		return User{}, err
	}
	p, err := s.Provider(ctx)
	if err != nil {
		return User{}, err
	}
	if stored.ended(p, s.Now()) {
		return User{}, access.ErrSessionEnded
	}
	return s.userOf(ctx, p, stored)
}

func (s *session) ended(p *Provider, now time.Time) bool {
	return p == nil || s.Provider != p.fingerprint() || !now.Before(s.Expires) || p.roleOf(s.Groups) == ""
}

func (s Service) userOf(ctx context.Context, p *Provider, stored session) (User, error) {
	// Approvals and the audit trail identify people by name, so a local user's is taken.
	local, err := s.Records.Get(ctx, access.ClassUser, stored.User)
	if err != nil {
		return User{}, err
	}
	if local != nil {
		return User{Name: stored.User}, futago.Errorf(futago.CodeUnauthorized, "a local user has the name %s", stored.User).WithAction("ask an admin to remove that user")
	}
	return User{stored.User, p.roleOf(stored.Groups), stored.Expires}, nil
}

// begin stores a new session. The user's name accompanies a refusal.
func (s Service) begin(ctx context.Context, id string, p *Provider, who identity, refreshToken string) (User, error) {
	now := s.Now().UTC().Truncate(time.Second)
	next := session{
		ID: id, Provider: p.fingerprint(), Subject: who.subject, User: who.user + "@" + p.Name,
		Started: now, Expires: now.Add(uncheckedLife),
	}
	s.setGroups(&next, who)
	if len(who.groups) == 0 {
		s.Warn(who.arrived)
		return User{Name: next.User}, futago.Errorf(futago.CodeForbidden, "%s is in none of the groups that have a role", next.User).WithAction("ask an admin")
	}
	if usable(refreshToken) {
		next.Expires = now.Add(sessionLife)
		if err := s.seal(&next, refreshToken); err != nil {
			return User{}, err
		}
	}
	u, err := s.userOf(ctx, p, next)
	if err != nil {
		return u, err
	}
	return u, s.Write(ctx, func(b *record.Batch) error {
		all, err := sessions.Scan(ctx, s.Records, record.Range{})
		if err != nil {
			return err
		}
		own := slices.DeleteFunc(slices.Clone(all), func(other session) bool { return other.User != next.User })
		switch {
		case len(own) >= maxUserSessions:
			sessions.Delete(b, oldest(own))
		case len(all) >= maxSessions:
			sessions.Delete(b, oldest(all))
		}
		return sessions.Put(b, id, next)
	})
}

func (s Service) setGroups(into *session, who identity) {
	into.Groups = who.groups
	into.GroupsInToken = who.groupsInToken
}

func usable(refreshToken string) bool {
	return refreshToken != "" && len(refreshToken) <= maxTokenBytes
}

func oldest(list []session) string {
	return slices.MinFunc(list, func(x, y session) int { return x.Started.Compare(y.Started) }).ID
}

func (s Service) seal(into *session, refreshToken string) error {
	sealed, err := s.Keys.Seal(refreshToken)
	into.RefreshToken = resource.Secret(sealed.Reveal())
	return err
}

// End deletes a session.
func (s Service) End(ctx context.Context, id string) error {
	_, found, err := sessions.Get(ctx, s.Records, id)
	if !found || err != nil {
		return err
	}
	return s.Write(ctx, func(b *record.Batch) error {
		sessions.Delete(b, id)
		return nil
	})
}

// SessionsPath is the REST path of the sessions.
const SessionsPath = "/api/v1/oidc-sessions"

// Listed is a session as an admin sees it.
type Listed struct {
	ID      string      `json:"id"`
	User    string      `json:"user"`
	Role    futago.Role `json:"role"`
	Started time.Time   `json:"started"`
	Expires time.Time   `json:"expires"`
}

// listedID is the length of the IDs in a list.
const listedID = 16

// List returns the sessions that have not ended, oldest first.
func (s Service) List(ctx context.Context) ([]Listed, error) {
	p, err := s.Provider(ctx)
	if err != nil {
		return nil, err
	}
	all, err := sessions.Scan(ctx, s.Records, record.Range{})
	list := []Listed{}
	for _, v := range all {
		if !v.ended(p, s.Now()) {
			list = append(list, Listed{v.shortID(), v.User, p.roleOf(v.Groups), v.Started, v.Expires})
		}
	}
	slices.SortStableFunc(list, func(a, b Listed) int { return a.Started.Compare(b.Started) })
	return list, err
}

func (s *session) shortID() string { return s.ID[:min(len(s.ID), listedID)] }

// EndListed ends the session with a listed ID, or all sessions of a user.
func (s Service) EndListed(ctx context.Context, which string) error {
	return s.Write(ctx, func(b *record.Batch) error {
		all, err := sessions.Scan(ctx, s.Records, record.Range{})
		for _, v := range all {
			if v.shortID() == which || v.User == which {
				sessions.Delete(b, v.ID)
			}
		}
		if err == nil && len(b.Writes) == 0 {
			return alertfact.NoSuchSignIn.Error(futago.CodeNotFound, which)
		}
		return err
	})
}
