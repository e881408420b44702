package manager_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// routeAll sends every alert to a webhook, and returns a function that waits for one.
func (s *site) routeAll(at futago.MemberID) (await func(name string, p alert.Priority) alert.Notice) {
	var (
		mu   sync.Mutex
		told []alert.Notice
	)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m alert.Message
		_ = json.NewDecoder(r.Body).Decode(&m) // a stopping manager may cut a request short
		mu.Lock()
		defer mu.Unlock()
		told = append(told, m.Alerts...)
	}))
	s.t.Cleanup(hook.Close)
	s.rest(at, 200, "PUT", "/channels/ops", fmt.Sprintf(`{"name":"ops","webhook":{"url":%q}}`, hook.URL))
	s.rest(at, 200, "PUT", "/routes/all", `{"name":"all","channels":["ops"],"group_wait":"0s"}`)
	return func(name string, p alert.Priority) (n alert.Notice) {
		s.t.Helper()
		s.eventually(name+" "+string(p), func() error {
			mu.Lock()
			defer mu.Unlock()
			i := slices.IndexFunc(told, func(n alert.Notice) bool { return n.Name == name && n.Priority == p })
			if i < 0 {
				return fmt.Errorf("got %+v", told)
			}
			n = told[i]
			return nil
		})
		return n
	}
}

func TestAlerts_APIAndConsole(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	at := s.leader(futago.MemberA)
	await := s.routeAll(at)
	s.set(at, "{id: nightly, jobs: [{id: ask, approval: {question: 'Run?'}}]}")
	s.set(at, "{id: repair, jobs: [{id: ask, approval: {question: 'Repair?'}}]}")
	s.rest(at, 200, "PUT", "/channels/repair", `{"name":"repair","job":{"unit":"repair"}}`)
	s.rest(at, 409, "DELETE", "/jobs/repair", "")
	s.rest(at, 204, "POST", "/channels/ops/test", "")
	await("test", alert.Warning)
	if list, _ := s.rest(at, 200, "GET", "/channels", ""); !strings.Contains(list, `"url":"********"`) {
		t.Errorf("the URL is not masked: %s", list)
	}
	s.startSession(at, httpapi.NewSession{Unit: "nightly"})
	id := await("job-waiting", alert.Warning).ID

	form, path := "application/x-www-form-urlencoded", fmt.Sprint("/alerts/", id)
	for range 2 { // a form that is sent twice takes effect once
		s.http(at, 200, "POST", "/alerts", fmt.Sprintf("verb=acknowledge&alert=%d&comment=<b>mine&key=01234567890123456789&next=/", id), "Content-Type", form)
	}
	s.rest(at.Peer(), 204, "POST", "/alerts/operations", fmt.Sprintf(`{"action":"silence","ids":[%d],"for":"1h"}`, id))
	s.eventually("the silence", func() error {
		if page, _ := s.http(at, 200, "GET", path, ""); !strings.Contains(page, "withheld: silence alert-") {
			return fmt.Errorf("got %s", page)
		} else if strings.Count(page, "operator: &lt;b&gt;mine") != 1 || strings.Count(page, "&lt;b&gt;mine") != 2 {
			t.Errorf("the comment is not shown as text, once below the heading and once in the log: %s", page)
		}
		return nil
	})
	if page, _ := s.http(at, 200, "GET", "/alerts?show=handled", ""); !strings.Contains(page, "acknowledged by") {
		t.Errorf("the handled alerts are %s", page)
	}
}

func TestAlerts_GroupFailover(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newPair(t)
	await := s.routeAll(futago.MemberA)
	a, b := s.run(futago.MemberA), s.run(futago.MemberB)
	s.putGroup(futago.MemberA, "files")
	s.awaitGroup(futago.MemberA, "files", a, futago.MemberA)
	a.end()
	s.awaitGroup(futago.MemberA, "files", b, futago.MemberB)
	if n := await("group-failover", alert.Warning); n.Key != "files" || !strings.Contains(n.Message, "to host b. Cause: host a is silent") {
		t.Errorf("the alert is %+v", n)
	}
}
