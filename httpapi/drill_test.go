package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestDrill(t *testing.T) {
	s := newServer(t)
	order := func(role futago.Role, body string) answer {
		return s.do(t, request{method: http.MethodPost, path: "/api/v1/drill", body: body, token: s.tokens[role]})
	}
	wantStatus(t, order(futago.RoleOperator, `{"kind":"process"}`), http.StatusForbidden)
	wantStatus(t, order(futago.RoleAdmin, `{"kind":"flood"}`), http.StatusUnprocessableEntity)
	s.fake.status.Redundancy = futago.RedundancyNoSpare
	wantProblem(t, order(futago.RoleAdmin, `{"kind":"process"}`), http.StatusConflict, futago.CodeConflict)
	if s.fake.leader != "a" {
		t.Fatal("the leader was struck")
	}
	a := order(futago.RoleAdmin, `{"kind":"process","force":true}`)
	wantStatus(t, a, http.StatusOK)
	if d := decode[futago.Drill](t, a); d.Kind != futago.DrillProcess || d.Leader != "a" || d.Promise == 0 {
		t.Errorf("%+v", d)
	}
	// The standby sends the order to the leader.
	wantStatus(t, order(futago.RoleAdmin, `{"kind":"process","force":true}`), http.StatusMisdirectedRequest)
}
