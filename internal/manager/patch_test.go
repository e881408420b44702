package manager_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/test/tier"
)

// TestPatch has the rules of PATCH and of reports that TestEveryWriteIsSafe does not cover.
func TestPatch(t *testing.T) {
	tier.Lab(t)
	leader := newAdmin(t)
	admin := remote{leader.s, leader.at.Peer(), leader.authorization}
	has := func(r remote, status int, request, body string, want ...string) string {
		t.Helper()
		method, path, _ := strings.Cut(request, " ")
		reply, h := r.do(status, method, path, body, "Accept", effect.MediaType, "Content-Type", mergepatch.MediaType)
		for _, text := range want {
			text, absent := strings.CutPrefix(text, "!")
			if strings.Contains(reply, text) == absent {
				t.Errorf("%s %s: %s; absent is %v for %s", request, body, reply, absent, text)
			}
		}
		return h.Get("ETag")
	}

	admin.awaitStatus(200, "whoami") // the token has reached the standby
	has(admin, 404, "PATCH nodes/n", `{}`)
	first := has(admin, 200, "PATCH nodes/n?create=true", `{"addresses":["127.0.0.1"],"snmp":{"community":"secret1"},"variables":{"A":"1","B":"2"}}`, `"effect":"created"`, "!secret1")
	has(admin, 200, "PATCH nodes/n", `{"snmp":{"community":"secret1"}}`, `{"effect":"unchanged","changes":[]`)
	has(admin, 200, "PATCH nodes/n", `{"variables":{"A":null}}`, `"fields":[{"path":"variables.A","old":"1"}]`)
	has(admin, 422, "PATCH nodes/n", `{"addresses":["127.0.0.2"]}`, "only for the same target")
	for _, body := range []string{`{"id":"other"}`, `{"id":null}`, `{"unknown":1}`, `{"job_slots":"many"}`, `[]`, `null`} {
		has(admin, 422, "PATCH nodes/n", body)
	}
	admin.do(415, "PATCH", "nodes/n", `[]`, "Content-Type", "application/json-patch+json")
	admin.do(412, "PATCH", "nodes/n", `{"name":"x"}`, "If-Match", first)
	admin.do(412, "PATCH", "nodes/n?create=true", `{"name":"x"}`, "If-None-Match", "*")
	admin.do(200, "PATCH", "nodes/n", `{"name":"audited"}`, "If-Match", has(admin, 200, "GET nodes/n", ""))
	leader.s.rest(admin.at, 200, "PATCH", "/nodes/n", `{"notes":"by the standby's socket"}`)
	has(admin, 404, "PATCH nodes", `{"n":{"name":"half"},"absent":{}}`, "absent")
	has(admin, 422, "PATCH nodes", `{"n":{"job_slots":"many"}}`, "body.n.job_slots")
	has(admin, 200, "GET nodes/n", "", `"name":"audited"`, "standby's socket")

	has(admin, 404, "PUT scopes/S/nodes/n", "")
	has(admin, 422, "PATCH scopes/S?create=true", `{"name":"half","add_nodes":["absent"]}`)
	has(admin, 200, "PATCH scopes/S?create=true", `{}`, `"effect":"created"`)
	has(admin, 200, "PUT scopes/S/nodes/n", "", `{"path":"nodes","new":["n"]}`)
	has(admin, 422, "PUT scopes/linux/nodes/n", "")
	leader.await("audit", `"request":"PUT /api/v1/scopes/S/nodes/n"`)
	leader.await("audit", `"object":"scopes/S"`)
	leader.await("audit", `"name":"audited"`)

	// Settings keep their revision unless they change.
	tag := has(admin, 200, "PATCH settings/intake", `{"communities":["secret1"]}`, `"path":"communities","new":["********"]`)
	if has(admin, 200, "PATCH settings/intake", `{"communities":["secret1"]}`, `"effect":"unchanged"`, `"revision":1`) != tag {
		t.Error("an equal patch changed the settings")
	}
	has(admin, 409, "PATCH settings/intake", `{"revision":7}`)

	has(admin, 200, "POST rules", `[{"name":"own","event":{"pattern":"edited"}}]`)
	has(admin, 200, "POST rules?keep_existing=true", `[{"name":"own","event":{"pattern":"p"}},{"name":"new","event":{"pattern":"p"}}]`, `"name":"new"`, `!"own"`)
	has(admin, 200, "POST rules?keep_existing=true", `[{"name":"own","event":{"pattern":"p"}}]`, `"effect":"unchanged"`, `"result":[]`)

	has(admin, 200, "PATCH nodes/outside?create=true", `{}`)
	for name, on := range map[string]string{"inside": "n", "second": "n", "outside": "outside"} {
		body, _ := json.Marshal(map[string]any{"on": []string{on}, "until": time.Now().Add(time.Hour)})
		has(admin, 200, "PATCH silences/"+name+"?create=true", string(body))
	}
	viewer := leader.s.withToken(leader.at, "viewer")
	limited := leader.withRole("limited", `"scopes":["S"],"permissions":{"silences":"write"}`)
	has(viewer, 403, "PATCH nodes/n", `{}`)
	has(limited, 403, "PATCH nodes/n", `{}`)
	has(limited, 403, "PATCH silences/outside", `{"on":["n"]}`)
	has(limited, 403, "PATCH silences/inside", `{"on":["outside"]}`)
	has(limited, 200, "PATCH silences/inside", `{"comment":"c"}`, `"fields":[{"path":"author"},{"path":"comment"}]`)
	has(limited, 403, "POST silences/removals", `["inside","outside"]`)
	has(limited, 200, "POST silences/removals", `["inside","second","absent"]`, `{"effect":"removed"`, `"inside"`, `"second"`)
	has(leader, 200, "GET silences", "", `"outside"`, `!"inside"`, `!"second"`)
}
