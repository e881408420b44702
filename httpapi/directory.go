package httpapi

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

// directoryHash stands in for the password hash of a directory user. No real hash equals it.
const directoryHash = "directory"

// maxLookups bounds the concurrent requests to directories.
const maxLookups = 16

// directoryCache remembers directory users for knownFor.
type directoryCache struct {
	// throttle is separate, so that a hanging directory cannot occupy local users' slots.
	throttle *throttle
	lookups  chan struct{}
	mu       sync.Mutex
	members  map[memberKey]cachedMember
}

type memberKey struct {
	settings string
	login    access.Login
}

type cachedMember struct {
	access.Member
	until time.Time
}

func (a *authenticator) directoryOf(ctx context.Context, name string) (*access.Directory, access.Login, error) {
	b := a.o.Services.Accounts
	d, user, err := b.Directory(ctx, name)
	return d, access.Login{User: user, Address: access.AddressOf(name)}, err
}

// directoryUser looks a user up, and verifies the password unless it is nil.
func (a *authenticator) directoryUser(ctx context.Context, name string, password *string) (futago.User, error) {
	d, login, err := a.directoryOf(ctx, name)
	if err != nil {
		return futago.User{}, err
	} else if d == nil {
		return futago.User{}, access.ErrCredentials
	}
	m, err := a.directoryMember(ctx, d, name, login, password)
	if err != nil {
		return futago.User{}, err
	}
	// Approvals and the audit trail identify people by name, so a local user's is taken.
	local, err := a.user(ctx, m.Name)
	if err != nil {
		return futago.User{}, err
	}
	if local.Name != "" {
		return futago.User{}, access.ErrCredentials
	}
	return futago.User{Name: m.Name, Role: m.Role, PasswordHash: directoryHash}, nil
}

func (a *authenticator) directoryMember(ctx context.Context, d *access.Directory, name string, login access.Login, password *string) (access.Member, error) {
	c, key := &a.directories, memberKey{d.Revision(), login}
	c.mu.Lock()
	cached := c.members[key]
	c.mu.Unlock()
	if password == nil && a.o.Now().Before(cached.until) {
		return cached.Member, nil
	}
	m, err := a.askDirectory(ctx, d, login, password)
	accounts := a.o.Services.Accounts
	switch {
	case err == nil:
		accounts.NoteMember(ctx, d, m)
	case password != nil:
		return access.Member{}, err
	case futago.CodeOf(err) == futago.CodeUnauthorized:
		accounts.NoteMember(ctx, d, access.Member{Name: name})
		return access.Member{}, err
	default: // the directory is down, so what was known of the session stays
		role, unread := accounts.LastRole(ctx, d, name)
		if role == "" || unread != nil {
			return access.Member{}, err
		}
		m = access.Member{Name: name, Role: role}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.members == nil || len(c.members) >= knownLimit {
		c.members = map[memberKey]cachedMember{}
	}
	c.members[key] = cachedMember{m, a.o.Now().Add(knownFor)}
	_, own := access.FindDirectory([]access.Directory{*d}, m.Name) // as the user's session will ask
	c.members[memberKey{key.settings, own}] = c.members[key]
	return m, nil
}

// directoryPassword is [authenticator.password] for a directory user.
func (a *authenticator) directoryPassword(r *http.Request, name, password string, sum [32]byte) (futago.User, error) {
	if a.recall(sum) {
		return a.directoryUser(r.Context(), name, nil)
	}
	end, err := a.directories.throttle.begin(r.RemoteAddr)
	if err != nil {
		return futago.User{}, err
	}
	u, err := a.directoryUser(r.Context(), name, &password)
	end(futago.CodeOf(err) == futago.CodeUnauthorized)
	if err != nil {
		return futago.User{}, err
	}
	a.remember(sum)
	draftOf(r.Context()).Outcome = access.SignedIn
	return u, nil
}

func (a *authenticator) askDirectory(ctx context.Context, d *access.Directory, login access.Login, password *string) (access.Member, error) {
	c := &a.directories
	unavailable := futago.Errorf(futago.CodeUnavailable, "the directory is unavailable").WithAction("try again, or sign in as a local user; the manager's log has the cause")
	select {
	case c.lookups <- struct{}{}:
		defer func() { <-c.lookups }()
	case <-time.After(hashTimeout):
		return access.Member{}, unavailable
	}
	m, err := d.Lookup(ctx, login, password)
	if futago.CodeOf(err) == futago.CodeUnauthorized {
		draftOf(ctx).Who = m.Name
		return access.Member{}, err
	} else if err != nil {
		if repeated, due := a.quiet.Due(d.Name); due {
			a.o.Logger.Warn("directory lookup failed", "directory", d.Name, "err", err, "repeated", repeated)
		}
		return access.Member{}, unavailable
	}
	return m, nil
}
