package httpapi_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestViewersSeeNoCommunity(t *testing.T) {
	s := newServer(t)
	s.fake.settings.Communities = []string{"hunter2"}
	stream := s.follow(t, "", nil)
	e := trap(futago.KindSNMPTrap, "cold start")
	e.Trap.SNMP = &futago.SNMPFields{Version: "2c", Community: "hunter2"}
	e.Trap.Raw, e.Trap.Problem = []byte("hunter2"), `community "hunter2" is not accepted`
	s.fake.add(e)
	shown := []string{stream.block(t), s.page(t, "/events/1"), s.page(t, "/events")}
	for _, path := range []string{"/api/v1/events", "/api/v1/events/1", "/api/v1/settings/intake"} {
		shown = append(shown, string(s.get(t, path).body))
		wantContains(t, string(s.do(t, request{path: path, token: s.tokens[futago.RoleOperator]}).body), "hunter2")
	}
	for _, text := range shown {
		const inBase64 = "aHVudGVy"
		if strings.Contains(text, "hunter2") || strings.Contains(text, inBase64) || !strings.Contains(text, futago.Masked) {
			t.Errorf("a viewer gets %s", text)
		}
	}
}
