// Package accessapi applies the limits of custom roles to accounts.
package accessapi

import (
	"context"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Accounts // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Accounts, limits rest.Limits) service.Accounts {
	return limited{limits, next}
}

// These are closed to custom roles.

func (v limited) Users(context.Context) ([]futago.User, error) {
	return nil, v.Closed("Users")
}

func (v limited) User(context.Context, string) (futago.User, error) {
	return futago.User{}, v.Closed("User")
}

func (v limited) PutUser(context.Context, service.Actor, futago.User, bool) error {
	return v.Closed("PutUser")
}

func (v limited) DeleteUser(context.Context, service.Actor, string) error {
	return v.Closed("DeleteUser")
}

func (v limited) Tokens(context.Context) ([]futago.Token, error) {
	return nil, v.Closed("Tokens")
}

func (v limited) FindTokens(int, func(*futago.Token) bool) ([]futago.Token, error) {
	return nil, v.Closed("FindTokens")
}

func (v limited) Token(context.Context, string) (futago.Token, error) {
	return futago.Token{}, v.Closed("Token")
}

func (v limited) PutToken(context.Context, service.Actor, futago.Token) error {
	return v.Closed("PutToken")
}

func (v limited) DeleteToken(context.Context, service.Actor, string) error {
	return v.Closed("DeleteToken")
}

func (limited) Audit(access.Entry) {}

func (v limited) AuditTrail(context.Context, access.Query) (access.Page, error) {
	return access.Page{}, v.Closed("AuditTrail")
}

func (v limited) Directory(context.Context, string) (*access.Directory, string, error) {
	return nil, "", v.Closed("Directory")
}

func (limited) NoteMember(context.Context, *access.Directory, access.Member) {}

func (v limited) LastRole(context.Context, *access.Directory, string) (futago.Role, error) {
	return "", v.Closed("LastRole")
}

func (limited) NoteToken(context.Context, futago.Token) {}

func (v limited) SingleSignOn() (sso.Service, error) {
	return sso.Service{}, v.Closed("SingleSignOn")
}

func (v limited) SignOut(context.Context, access.SignOut) error { return v.Closed("SignOut") }

func (v limited) IsSignedOut(context.Context, string) (bool, error) {
	return false, v.Closed("IsSignedOut")
}
