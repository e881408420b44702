package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

func TestConsoleThroughStandby(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s, leader := admin.s, admin.at
	admin.do(201, "POST", "users", `{"name":"mai","role":"admin","password":"correct horse battery"}`)
	admin.do(200, "PUT", "jobs/u", `{"id":"u","jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	admin.do(200, "PUT", "rules/r", `{"name":"r","event":{"pattern":"failed"}}`)
	limited := admin.withRole("watch", `"permissions":{"jobs":"read","groups":"read"}`)
	s.send("disk failed", leader)
	event := s.recorded(leader, "disk failed")
	admin.await("alerts", "disk failed")
	s.awaitEqual()

	const formType = "application/x-www-form-urlencoded"
	_, h := remote{s, leader, ""}.do(303, "POST", "/sign-in", "name=mai&password=correct+horse+battery", "Content-Type", formType)
	cookie, _, _ := strings.Cut(h.Get("Set-Cookie"), ";")
	standby := remote{s, leader.Peer(), ""}
	post := func(want int, path, form string, headers ...string) (next string) {
		t.Helper()
		_, h := standby.do(want, "POST", path, "key=01234567890123456789&"+form, append(headers, "Content-Type", formType, "Cookie", cookie)...)
		return h.Get("Location")
	}
	see := func(path, want string) {
		t.Helper()
		if page, _ := standby.do(200, "GET", path, "", "Cookie", cookie); !strings.Contains(page, want) {
			t.Errorf("%s lacks %q:\n%s", path, want, page)
		}
	}

	post(403, "/jobs/u", "", "Sec-Fetch-Site", "cross-site")
	post(421, "/jobs/u", "", "Futago-Forward", "false")
	limited.at = standby.at
	limited.do(403, "POST", "/jobs/u", "key=01234567890123456789", "Content-Type", formType)
	limited.do(200, "GET", "/lb", "")
	for _, page := range []string{"/cluster", "/part/cluster", "/schedule"} {
		limited.do(403, "GET", page, "")
	}
	session := post(303, "/jobs/u", "")
	if again := post(303, "/jobs/u", ""); again != session {
		t.Errorf("one form started %s and %s", session, again)
	}
	see(session, `value="approve"`)
	post(303, session, "job=j&verb=approve")
	see(session, "1 of 1 jobs succeeded")
	post(303, "/events", fmt.Sprint("verb=confirm&event=", event.ID))
	see(fmt.Sprint("/events/", event.ID), "Confirmed by")
	post(303, "/alerts", "verb=acknowledge&alert=1")
	s.awaitReply(standby.at, "/alerts", `"mai"`)
	s.awaitReply(leader, "/audit?who=mai", "POST /alerts")

	for range 2 { // the second click must not switch back
		post(303, "/cluster", "verb=switch&host="+string(standby.at))
		s.awaitReply(standby.at, "/status", `"leader":"`+string(standby.at))
	}
	s.awaitReply(standby.at, "/switches", `"cause":"planned"`) // without the old leader, nothing more is recorded
	s.mustStop(leader)
	see("/cluster", "planned switchover")
}
