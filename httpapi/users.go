package httpapi

import (
	"cmp"
	"context"
	"time"

	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

const usersPath = "/api/v1/users"

// UserView is a user without the hash of the password.
type UserView struct {
	Name      string      `json:"name"`
	Role      futago.Role `json:"role"`
	Disabled  bool        `json:"disabled,omitzero" doc:"The user cannot sign in."`
	CreatedAt time.Time   `json:"created_at,omitzero" doc:"When it was created or last changed."`
}

// NewUser is the body that makes a user.
type NewUser struct {
	Name     string      `json:"name" minLength:"1" maxLength:"64" pattern:"^[A-Za-z0-9][A-Za-z0-9._@-]*$" patternDescription:"letters, digits and . _ @ -, a letter or digit first"`
	Role     futago.Role `json:"role"`
	Password string      `json:"password" minLength:"12" maxLength:"1024" format:"password" writeOnly:"true"`
}

// UserChange is the body that changes a user; what is left out stays.
type UserChange struct {
	Role      futago.Role `json:"role,omitempty"`
	Password  string      `json:"password,omitempty" minLength:"12" maxLength:"1024" format:"password" writeOnly:"true" doc:"The new password."`
	Disabled  *bool       `json:"disabled,omitempty" doc:"Whether the user is kept from signing in."`
	Name      string      `json:"name,omitempty" doc:"The name in the path."`
	CreatedAt time.Time   `json:"created_at,omitzero" readOnly:"true" doc:"Ignored, so that a user can be sent back as it was read."`
}

func createUser(ctx context.Context, w write, n NewUser) (name string, _ UserView, _ error) {
	err := w.checkRoleExists(ctx, n.Role)
	if err != nil {
		return "", UserView{}, err
	}
	hash, err := hashPassword(ctx, n.Password)
	if err != nil {
		return "", UserView{}, err
	}
	u := futago.User{Name: n.Name, Role: n.Role, PasswordHash: hash}
	return u.Name, viewOf(u), w.to.Accounts.PutUser(ctx, w.who, u, true)
}

func listUsers(ctx context.Context, b service.Services, _ record.Range) ([]UserView, error) {
	users, err := b.Accounts.Users(ctx)
	list := make([]UserView, len(users))
	for i, u := range users {
		list[i] = viewOf(u)
	}
	return list, err
}

func changeUser(ctx context.Context, w write, c UserChange) (UserView, error) {
	u, err := w.to.Accounts.User(ctx, w.name)
	if err != nil {
		return UserView{}, err
	}
	if c.Role == "" && c.Password == "" && c.Disabled == nil {
		return UserView{}, futago.Errorf(futago.CodeInvalid, "body: neither role nor password is given").WithAction("send the fields to change")
	}
	if c.Role != "" {
		if err := w.checkRoleExists(ctx, c.Role); err != nil {
			return UserView{}, err
		}
	}
	var hash string // of the password that was sent; computing it must not hold up other changes
	if c.Password != "" && hasPassword(ctx, u, c.Password) {
		hash = u.PasswordHash
	} else if c.Password != "" {
		hash, err = hashPassword(ctx, c.Password)
		if err != nil {
			return UserView{}, err
		}
	}
	var own issued
	current := func(ctx context.Context) (resource.Object, error) { return userSnapshot(ctx, w.o.Services, w.name) }
	err = w.amend(ctx, current, func(ctx context.Context) (err error) {
		u, err = w.to.Accounts.User(ctx, w.name)
		if err != nil {
			return err
		}
		old := u
		u.Role = cmp.Or(c.Role, u.Role)
		if c.Disabled != nil {
			u.Disabled = *c.Disabled
		}
		if u.Disabled && !old.Disabled {
			u.Disablings++
		}
		if losesAccess(&old, &u) {
			own, err = w.ownTokens(ctx)
			if err = cmp.Or(err, w.settleTokens(ctx, own)); err != nil {
				return err
			}
		}
		u.PasswordHash = cmp.Or(hash, u.PasswordHash)
		return w.to.Accounts.PutUser(ctx, w.who, u, false)
	})
	if err == nil {
		err = w.revokeEnrolment(ctx, own)
	}
	return viewOf(u), err
}

// losesAccess reports whether a change disables a user, or demotes an admin. Only admins create tokens.
func losesAccess(old, next *futago.User) bool {
	return next.Disabled && !old.Disabled || old.Role == futago.RoleAdmin && next.Role != futago.RoleAdmin
}

func userSnapshot(ctx context.Context, b service.Services, name string) (resource.Object, error) {
	u, err := b.Accounts.User(ctx, name)
	return maskedSnapshot(viewOf(u), u, err)
}

// hasPassword keeps a repeated change from ending the user's sessions.
func hasPassword(ctx context.Context, u futago.User, plain string) bool {
	ctx, cancel := context.WithTimeout(ctx, hashTimeout)
	defer cancel()
	return password.CheckPassword(ctx, u.PasswordHash, plain) == nil
}

func viewOf(u futago.User) UserView {
	return UserView{Name: u.Name, Role: u.Role, Disabled: u.Disabled, CreatedAt: u.CreatedAt}
}

// hashPassword waits for its turn no longer than a client would.
func hashPassword(ctx context.Context, plain string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, hashTimeout)
	defer cancel()
	h, err := password.HashPassword(ctx, plain)
	if futago.CodeOf(err) == futago.CodeInvalid {
		err = invalid("body.password", err)
	}
	return h, err
}
