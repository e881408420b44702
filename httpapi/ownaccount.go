package httpapi

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// loginPrefix marks a session that is sent as a bearer token.
const loginPrefix = "fgs_"

type passwordChange struct {
	Current  string `json:"current" maxLength:"1024" format:"password" writeOnly:"true"`
	Password string `json:"password" minLength:"12" maxLength:"1024" format:"password" writeOnly:"true"`
}

type login struct {
	Token     string    `json:"token" doc:"Send it as Authorization: Bearer."`
	ExpiresAt time.Time `json:"expires_at"`
}

// ownAccountOperations are open to every user, whatever the role.
func (a *API) ownAccountOperations(api huma.API) {
	tags := []string{"accounts"}
	change(a, api, huma.Operation{
		OperationID: "change-own-password", Method: http.MethodPut, Path: "/api/v1/password", Tags: tags, Summary: "Change the caller's password",
		Description: "Ends the user's other sessions and logins.",
	}, rest.Anyone, a.changeOwnPassword)
	register(a, api, huma.Operation{
		OperationID: "create-login", Method: http.MethodPost, Path: "/api/v1/logins", Tags: tags, Summary: "Exchange a password for a temporary token",
		Description: "Needs Basic authentication. The token acts as the user on both managers for 12 hours, or until the password changes.", DefaultStatus: http.StatusCreated,
	}, rest.Anyone, a.createLogin)
	register(a, api, huma.Operation{
		OperationID: "delete-login", Method: http.MethodDelete, Path: "/api/v1/logins", Tags: tags, Summary: "End the caller's login",
		Description: "Both managers refuse the request's temporary token from then on.",
	}, rest.Anyone, a.deleteLogin)
}

func (a *API) createLogin(ctx context.Context, _ *struct{}) (*body[login], error) {
	r, _ := humachi.Unwrap(exchangeOf(ctx))
	name, password, ok := r.BasicAuth()
	if !ok { // a session must not extend itself
		return nil, futago.Errorf(futago.CodeInvalid, "a login needs a user name and password").WithAction("use Basic authentication")
	}
	u, err := a.auth.password(r, name, password)
	if err != nil {
		return nil, err
	}
	session, end := a.auth.newSession(ctx, u)
	return &body[login]{login{loginPrefix + session, end}}, nil
}

func (a *API) deleteLogin(ctx context.Context, _ *struct{}) (*nothing, error) {
	r, _ := humachi.Unwrap(exchangeOf(ctx))
	_, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	session, isLogin := strings.CutPrefix(strings.TrimSpace(token), loginPrefix)
	if !isLogin {
		return nil, futago.Errorf(futago.CodeInvalid, "the request does not have the token of a login")
	}
	return nil, a.auth.endSession(ctx, session)
}

func (a *API) changeOwnPassword(ctx context.Context, who service.Actor, in *struct{ Body passwordChange }) (*nothing, error) {
	if u, err := a.auth.user(ctx, who.Name); err != nil {
		return nil, err
	} else if u.Name == "" {
		return nil, futago.Errorf(futago.CodeConflict, "%s has no password in Futago", who.Name).WithAction("a directory user changes it in the directory")
	}
	r, w := humachi.Unwrap(exchangeOf(ctx))
	u, err := a.auth.password(r, who.Name, in.Body.Current)
	if futago.CodeOf(err) == futago.CodeUnauthorized {
		draftOf(ctx).Outcome = access.Refused
		return nil, futago.Errorf(futago.CodeInvalid, "body.current: is not the current password")
	} else if err != nil {
		return nil, err
	}
	// The whole user is written, which must not undo an admin's concurrent change.
	who.Request = &resource.Request{Precondition: a.auth.unchanged(u)}
	if u.PasswordHash, err = hashPassword(ctx, in.Body.Password); err != nil {
		return nil, err
	}
	if err = a.o.Services.Accounts.PutUser(ctx, who, u, false); err == nil && credentialKind(r) == "session" {
		a.auth.startSession(ctx, w, u)
	}
	return nil, err
}
