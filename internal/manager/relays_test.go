package manager_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func TestRelay(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	var failing atomic.Bool
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); r.URL.Path == "/metrics" {
			fmt.Fprintln(w, "queue 7")
		} else if failing.Load() || password != "s3cret" || r.URL.Path != "/rack7" {
			w.WriteHeader(http.StatusTeapot)
		}
	}))
	t.Cleanup(web.Close)
	s := newPair(t)
	at := s.leader(futago.MemberA)
	_, start := s.enrolMonitored(t, at)
	s.rest(at, 200, "PUT", "/nodes/far", `{"id":"far","platform":"network","addresses":["127.0.0.1"],"variables":{"rack":"rack7"}}`)
	s.rest(at, 200, "PUT", "/scopes/OSAKA", `{"id":"OSAKA","nodes":["far"],"via":"n1"}`)
	for name, check := range map[string]string{
		"shop":   fmt.Sprintf(`"http":{"url":"%s/{{node.rack}}","user":"u","password":"s3cret"}`, web.URL),
		"queue":  fmt.Sprintf(`"prometheus":{"url":"%s/metrics","metric":"queue"}`, web.URL),
		"plugin": `"via":"n1","command":{"run":["echo","{{node.id}} in {{node.rack}}"]}`,
	} {
		s.rest(at, 200, "PUT", "/monitors/"+name, fmt.Sprintf(`{"name":%q,"on":"OSAKA","every":"1s",%s}`, name, check))
	}
	s.awaitReply(at, "/monitor-status?monitor=shop", "relay n1 is not connected")
	stop := start()
	s.awaitReply(at, "/monitor-status?monitor=shop", `"via":"n1".*"ok"`)
	s.awaitReply(at, "/monitor-status?monitor=queue", `"ok".*"value":7`)
	s.awaitReply(at, "/monitor-status?monitor=plugin", `"ok".*far in rack7`)
	shown, _ := s.rest(at, 200, "GET", "/monitors/shop", "")
	if result, _ := s.rest(at, 200, "POST", "/monitor-tests", shown); !strings.Contains(result, `"ok"`) {
		t.Errorf("a test through the relay: %s", result)
	}
	s.rest(at, 422, "PUT", "/monitors/shop", strings.Replace(shown, `"on":`, `"via":"n2","on":`, 1)) // with a masked password
	s.rest(at, 409, "DELETE", "/nodes/n1", "")
	failing.Store(true)
	s.monitorAlerts(at, false, "shop")
	stop()
	failing.Store(false)
	start()
	s.monitorAlerts(at, false)
}
