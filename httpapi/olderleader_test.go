package httpapi_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// refusingLeader is a standby whose leader refuses every forwarded change with one problem.
type refusingLeader struct {
	*fake
	problem string
}

func (l refusingLeader) ForwardChange(_ context.Context, w http.ResponseWriter, _ *http.Request, _ bool) error {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(http.StatusUnprocessableEntity)
	_, err := io.WriteString(w, l.problem)
	return err
}

func TestStandbyNamesAnOlderLeader(t *testing.T) {
	const (
		unknown = `{"status":422,"code":"invalid","detail":"query.with_calendar: unknown query parameter","fact":{"code":"wrong-fields","parts":{"fields":[
			{"code":"in-field","args":{"field":"query.with_calendar"},"cause":{"code":"output","args":{"text":"unknown query parameter"}}}]}}}`
		other = `{"status":422,"code":"invalid","detail":"until: must be later than from"}`
		named = "manager b leads, and its release 0.8.0 does not accept this request (query.with_calendar: unknown query parameter)"
	)
	current := clusterversion.Supported
	for _, c := range []struct {
		supports      uint32
		problem, want string
	}{{current - 1, unknown, named}, {current - 1, other, other}, {current, unknown, unknown}} {
		f := newFake()
		f.leader = "b"
		leader := futago.MemberStatus{Member: "b", Reachable: true, Local: futago.LocalStatus{Version: "0.8.0", Supports: c.supports}}
		f.status = futago.ClusterStatus{Leader: "b", Members: []futago.MemberStatus{leader}}
		s := serveAs(t, f, refusingLeader{f, c.problem})
		a := s.do(t, request{
			method: http.MethodDelete, path: "/api/v1/silences/night?with_calendar=true",
			token: s.tokens[futago.RoleAdmin], header: http.Header{"Futago-Forward": {"true"}},
		})
		if a.status != http.StatusUnprocessableEntity || !strings.Contains(string(a.body), c.want) {
			t.Errorf("from a leader of version %d: got %d %s, want %s", c.supports, a.status, a.body, c.want)
		}
	}
}
