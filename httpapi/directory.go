package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/resource"
)

type directoryBackend interface {
	// Directory returns the directory of a name, or nil, and the user's name there.
	Directory(ctx context.Context, name string) (*access.Directory, string, error)
}

// directoryHash stands in for the password hash of a directory user. No real hash equals it.
const directoryHash = "directory"

// maxLookups bounds the concurrent requests to directories.
const maxLookups = 16

// directoryCache remembers the roles of directory users for knownFor.
type directoryCache struct {
	// throttle is separate, so that a hanging directory cannot occupy local users' slots.
	throttle *throttle
	lookups  chan struct{}
	mu       sync.Mutex
	roles    map[string]cachedRole
}

type cachedRole struct {
	role  futago.Role
	until time.Time
}

func (a *authenticator) directoryOf(ctx context.Context, name string) (*access.Directory, string, error) {
	if b, ok := a.o.Backend.(directoryBackend); ok {
		return b.Directory(ctx, name)
	}
	return nil, "", nil
}

// directoryUser looks a user up, and verifies the password unless it is nil.
func (a *authenticator) directoryUser(ctx context.Context, name string, password *string) (futago.User, error) {
	d, user, err := a.directoryOf(ctx, name)
	if err != nil {
		return futago.User{}, err
	} else if d == nil {
		return futago.User{}, access.ErrCredentials
	}
	u := futago.User{Name: user + "@" + d.Name, PasswordHash: directoryHash}
	// Approvals and the audit trail identify people by name, so a local user's is taken.
	if local, err := a.user(ctx, u.Name); err != nil {
		return futago.User{}, err
	} else if local.Name != "" {
		return futago.User{}, access.ErrCredentials
	}
	u.Role, err = a.directoryRole(ctx, d, user, password)
	return u, err
}

func (a *authenticator) directoryRole(ctx context.Context, d *access.Directory, user string, password *string) (futago.Role, error) {
	settings, _ := json.Marshal(d) // strings always encode
	c, key := &a.directories, resource.Revision(settings)+user
	c.mu.Lock()
	cached := c.roles[key]
	c.mu.Unlock()
	if password == nil && a.o.Now().Before(cached.until) {
		return cached.role, nil
	}
	unavailable := futago.Errorf(futago.CodeUnavailable, "the directory is unavailable").WithAction("try again, or sign in as a local user; the manager's log has the cause")
	select {
	case c.lookups <- struct{}{}:
		defer func() { <-c.lookups }()
	case <-time.After(hashTimeout):
		return "", unavailable
	}
	role, err := d.RoleOf(ctx, user, password)
	if futago.CodeOf(err) == futago.CodeUnauthorized {
		if role != "" {
			draftOf(ctx).Who = user + "@" + d.Name
		}
		return "", err
	} else if err != nil {
		if repeated, due := a.quiet.Due(d.Name); due {
			a.o.Logger.Warn("directory lookup failed", "directory", d.Name, "err", err, "repeated", repeated)
		}
		return "", unavailable
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.roles == nil || len(c.roles) >= knownLimit {
		c.roles = map[string]cachedRole{}
	}
	c.roles[key] = cachedRole{role, a.o.Now().Add(knownFor)}
	return role, nil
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
