package manager_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// TestFormRequests sends what the console's forms send, through the standby.
func TestFormRequests(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.spawnPair()
	admin := s.awaitRecords(s.leader(futago.MemberA))
	admin.do(200, "PUT", "roles/few", `{"name":"few","permissions":{"channels":"operate"}}`)
	admin.do(201, "POST", "users", `{"name":"kim","role":"few","password":"correct horse battery"}`)
	operator := s.withToken(admin.at, "operator")
	s.awaitEqual()
	operator.at = admin.at.Peer()
	kim := func(password string) remote {
		return remote{s, operator.at, "Basic " + base64.StdEncoding.EncodeToString([]byte("kim:"+password))}
	}
	expect := func(r remote, status int, method, path, body, want string) {
		t.Helper()
		if reply, _ := r.do(status, method, path, body); !strings.Contains(reply, want) {
			t.Errorf("%s %s: %s lacks %s", method, path, reply, want)
		}
	}

	var login struct{ Token string }
	reply, _ := kim("correct horse battery").do(201, "POST", "logins", "")
	s.must(json.Unmarshal([]byte(reply), &login))
	session := remote{s, operator.at, "Bearer " + login.Token}
	session.do(422, "POST", "logins", "")
	session.do(200, "GET", "/profile", "")
	session.do(403, "GET", "/add/host", "")
	const change = `{"current":"correct horse battery","password":"another long phrase"}`
	operator.do(409, "PUT", "password", change)
	session.do(422, "PUT", "password", strings.Replace(change, "horse", "mouse", 1))
	session.do(204, "PUT", "password", change)
	s.awaitEqual()
	session.do(401, "GET", "whoami", "")
	kim("correct horse battery").do(401, "GET", "whoami", "")
	expect(kim("another long phrase"), 200, "GET", "whoami", "", `"role":"few"`)

	var posts atomic.Int32
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hidden-path" {
			posts.Add(1)
		}
	}))
	t.Cleanup(web.Close)
	channel := fmt.Sprintf(`{"name":"chat","webhook":{"url":"%s/hidden-path"}}`, web.URL)
	kim("another long phrase").do(403, "POST", "channel-tests", channel)
	operator.do(403, "POST", "channel-tests", `{"name":"chat","command":{"run":"true"}}`)
	operator.do(204, "POST", "channel-tests", channel)
	admin.do(404, "GET", "channels/chat", "")
	masked, _ := operator.do(200, "PUT", "channels/chat", channel)
	operator.do(204, "POST", "channel-tests", masked)
	if posts.Load() != 2 {
		t.Errorf("the receiver got %d of 2 tests", posts.Load())
	}
	s.awaitReply(admin.at, "/audit", `webhook\"`)
	if trail, _ := admin.do(200, "GET", "audit", ""); strings.Contains(trail, "hidden-path") || strings.Contains(trail, "long phrase") {
		t.Errorf("the audit trail has a secret: %s", trail)
	}

	monitor := fmt.Sprintf(`{"name":"page","on":"UNREGISTERED","http":{"url":%q}}`, web.URL)
	expect(operator, 200, "POST", "monitor-tests", monitor, `"priority":"ok"`)
	operator.do(422, "PUT", "monitors/page", monitor)
	expect(operator, 200, "POST", "/config/yaml?kind=monitors", `{"text":"thresholds: {free_bytes: {warning: 5GB}}"}`, `"warning":5000000000`)
	expect(operator, 200, "POST", "/config/yaml?kind=routes", `{"text":"on: [&a `+strings.Repeat("x", 2000)+strings.Repeat(", *a", 600)+`]"}`, "larger than 1 MiB")

	expect(operator, 200, "GET", "/part/checklist", "", "Get started")
	admin.do(200, "PUT", "monitors/page", strings.Replace(monitor, "UNREGISTERED", "ALL", 1))
	admin.do(200, "PUT", "routes/all", `{"name":"all","channels":["chat"]}`)
	if part, _ := admin.do(200, "GET", "/part/checklist", ""); part != "" {
		t.Errorf("the checklist stays: %s", part)
	}
}
