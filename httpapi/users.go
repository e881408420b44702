package httpapi

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/account"
)

const usersPath = "/api/v1/users"

// UserView is a user without the hash of the password.
type UserView struct {
	Name      string      `json:"name"`
	Role      futago.Role `json:"role"`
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
	Role     futago.Role `json:"role,omitempty"`
	Password string      `json:"password,omitempty" minLength:"12" maxLength:"1024" format:"password" writeOnly:"true"`
}

func (a *API) userOperations(api huma.API) {
	tags := []string{"accounts"}
	type created struct {
		Location string `header:"Location"`
		Body     UserView
	}
	change(a, api, huma.Operation{
		OperationID: "create-user", Method: http.MethodPost, Path: usersPath, Tags: tags, Summary: "Create a user", DefaultStatus: http.StatusCreated,
		Description: "The name must be new.",
	}, futago.RoleAdmin, func(ctx context.Context, who Actor, in *struct{ Body NewUser }) (*created, error) {
		if err := a.checkRoleExists(ctx, in.Body.Role); err != nil {
			return nil, err
		}
		hash, err := hashPassword(ctx, in.Body.Password)
		if err != nil {
			return nil, err
		}
		u := futago.User{Name: in.Body.Name, Role: in.Body.Role, PasswordHash: hash}
		if err := a.o.Backend.PutUser(ctx, who, u, true); err != nil {
			return nil, err
		}
		return &created{Location: usersPath + "/" + url.PathEscape(u.Name), Body: viewOf(u)}, nil
	})
	remove := huma.Operation{
		OperationID: "delete-user", Method: http.MethodDelete, Path: usersPath + "/{name}", Tags: tags, Summary: "Remove a user",
		Description: "The last admin cannot be removed. A warning names each API token that the user created.",
	}
	addPreconditions(&remove)
	change(a, api, remove, futago.RoleAdmin, func(ctx context.Context, who Actor, in *struct {
		Name   string `path:"name" maxLength:"64"`
		Revoke bool   `query:"revoke_tokens" doc:"Also remove the API tokens that the user created."`
	},
	) (*nothing, error) {
		return nil, a.removeUser(ctx, who, in.Name, in.Revoke)
	})
}

func listUsers(ctx context.Context, b Backend) ([]UserView, error) {
	users, err := b.Users(ctx)
	list := make([]UserView, len(users))
	for i, u := range users {
		list[i] = viewOf(u)
	}
	return list, err
}

func changeUser(ctx context.Context, w write, c UserChange) (UserView, error) {
	u, err := w.to.User(ctx, w.name)
	if err != nil {
		return UserView{}, err
	}
	if c == (UserChange{}) {
		return UserView{}, futago.Errorf(futago.CodeInvalid, "body: neither role nor password is given").WithAction("send the fields to change")
	}
	if c.Role != "" {
		if err := w.checkRoleExists(ctx, c.Role); err != nil {
			return UserView{}, err
		}
		u.Role = c.Role
	}
	if c.Password != "" && !hasPassword(ctx, u, c.Password) {
		u.PasswordHash, err = hashPassword(ctx, c.Password)
		if err != nil {
			return UserView{}, err
		}
	}
	return viewOf(u), w.to.PutUser(ctx, w.who, u, false)
}

// hasPassword keeps a repeated change from ending the user's sessions.
func hasPassword(ctx context.Context, u futago.User, password string) bool {
	ctx, cancel := context.WithTimeout(ctx, hashTimeout)
	defer cancel()
	return account.CheckPassword(ctx, u.PasswordHash, password) == nil
}

func viewOf(u futago.User) UserView {
	return UserView{Name: u.Name, Role: u.Role, CreatedAt: u.CreatedAt}
}

// hashPassword waits for its turn no longer than a client would.
func hashPassword(ctx context.Context, password string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, hashTimeout)
	defer cancel()
	h, err := account.HashPassword(ctx, password)
	if futago.CodeOf(err) == futago.CodeInvalid {
		err = invalid("body.password", err)
	}
	return h, err
}
