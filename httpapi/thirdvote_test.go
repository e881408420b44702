package httpapi_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

func TestMoveRegister(t *testing.T) {
	s := newServer(t)
	put := func(role futago.Role, body string) answer {
		return s.do(t, request{method: http.MethodPut, path: "/api/v1/third-vote", body: body, token: s.tokens[role]})
	}
	const body = `{"register":"smb://futago@nas/witness/plant1","password":"a secret"}`
	wantStatus(t, put(futago.RoleOperator, body), http.StatusForbidden)
	if s.fake.register != "" {
		t.Error("moved by an operator")
	}
	wantStatus(t, put(futago.RoleAdmin, body), http.StatusNoContent)
	if s.fake.register != "smb://futago@nas/witness/plant1" {
		t.Errorf("moved to %q", s.fake.register)
	}
	wantStatus(t, put(futago.RoleAdmin, `{"password":"a secret"}`), http.StatusUnprocessableEntity)
}

func (f *fake) MoveRegister(ctx context.Context, a service.Actor, register, _ string) error {
	return f.propose(ctx, a, func() error {
		if register == "" {
			return futago.Errorf(futago.CodeInvalid, "no register")
		}
		f.register = register
		return nil
	})
}
