package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestCommandChannelNeedsAdmin(t *testing.T) {
	s := newServer(t)
	const command = `{"name":"x","command":{"run":"id"}}`
	for _, r := range []request{
		{method: http.MethodPut, path: "/api/v1/channels/x", body: command},
		{method: http.MethodPost, path: "/api/v1/channels", body: `[{"name":"y"},` + command + `]`},
	} {
		r.token = s.tokens[futago.RoleOperator]
		wantProblem(t, s.do(t, r), http.StatusForbidden, futago.CodeForbidden)
	}
}
