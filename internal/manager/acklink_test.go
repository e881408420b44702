package manager_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
)

func TestAcknowledgeFromTheMessage(t *testing.T) {
	admin := newAdmin(t)
	s, told := admin.s, make(chan alert.Message, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m alert.Message
		if json.NewDecoder(r.Body).Decode(&m) == nil {
			told <- m
		}
	}))
	t.Cleanup(hook.Close)
	// next returns the next notice of both channels.
	next := func() map[string]alert.Notice {
		got := map[string]alert.Notice{}
		s.eventually("two messages", func() error {
			for len(told) > 0 {
				m := <-told
				got[m.Channel] = m.Alerts[0]
			}
			if len(got) < 2 {
				return fmt.Errorf("got %+v", got)
			}
			return nil
		})
		return got
	}
	const channel = `{"name":%q,"acknowledge":%t,"webhook":{"url":%q}}`
	s.eventually("cluster version 4", func() error {
		if got := admin.status("PUT", "channels/phone", fmt.Sprintf(channel, "phone", true, hook.URL)); got != 200 {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
	admin.do(200, "PUT", "channels/chat", fmt.Sprintf(channel, "chat", false, hook.URL))
	admin.do(200, "PUT", "routes/r", `{"name":"r","channels":["phone","chat"],"group_wait":"0s","labels":{"team":"ops"}}`)
	admin.do(200, "POST", "/api/v2/alerts", `[{"labels":{"alertname":"Disk","team":"ops"},"annotations":{"summary":"<b>full"},"startsAt":""}]`)
	first := next()
	link, err := url.Parse(first["phone"].AckLink)
	if err != nil || link.RawQuery == "" || first["chat"].AckLink != "" {
		t.Fatalf("%+v: %v", first, err)
	}

	stranger, path := admin, link.RequestURI()
	stranger.at, stranger.authorization = admin.at.Peer(), ""
	const form = "application/x-www-form-urlencoded"
	s.eventually("the alert on the standby", func() error {
		if got := stranger.status("GET", path, ""); got != 200 {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
	page, _ := stranger.do(200, "GET", path, "")
	state, _ := admin.do(200, "GET", fmt.Sprint("alerts/", first["phone"].ID), "")
	if !strings.Contains(page, "&lt;b&gt;full") || !strings.Contains(page, "<button>") || strings.Contains(state, "acknowledged") {
		t.Errorf("after a GET of %s, the alert is %s", page, state)
	}
	stranger.do(403, "POST", path[:len(path)-2], "")
	stranger.do(401, "GET", "alerts?"+link.RawQuery, "")
	stranger.do(401, "GET", "alerts", "", "Authorization", "Bearer "+link.Query().Get("link"))

	for _, owner := range []string{"Ann", "Bob"} {
		page, _ = stranger.do(200, "POST", path, "owner="+owner, "Content-Type", form, "Accept", "text/html")
		if !strings.Contains(page, "Acknowledged by Ann.") {
			t.Errorf("%s sees %s", owner, page)
		}
	}
	for channel, n := range next() {
		if n.Reason != alert.Acknowledged || n.Owner != "Ann" || n.AckLink != "" {
			t.Errorf("%s got %+v", channel, n)
		}
	}
	trail := admin.await("audit?who=link+phone", `"outcome":"done"`)
	if !strings.Contains(trail, "sent to channel phone") || strings.Contains(trail, link.Query().Get("link")) {
		t.Errorf("the audit trail has %s", trail)
	}

	admin.do(200, "PUT", "channels/phone", fmt.Sprintf(channel, "phone", false, hook.URL))
	stranger.at = admin.at
	stranger.do(403, "GET", path, "")
	admin.do(200, "PUT", "channels/phone", fmt.Sprintf(channel, "phone", true, hook.URL))
	stranger.do(403, "GET", path, "")
}
