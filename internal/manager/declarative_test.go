package manager_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/test/tier"
)

// TestOptionsForTools sends the requests of the Ansible collection and the provider to a standby.
func TestOptionsForTools(t *testing.T) {
	tier.Lab(t)
	leader := newAdmin(t)
	admin := remote{leader.s, leader.at.Peer(), leader.authorization}
	admin.awaitStatus(200, "whoami")
	const (
		monitor = `{"name":"m","on":"n","description":9,"disabled":"True","every":"5 min","tcp":{"port":"9"},"thresholds":{"latency_ms":{"warning":"0.5"}}}`
		token   = `{"name":"ci","role":"viewer"}`
	)
	for _, step := range []struct {
		status                  int
		request, body, has, not string
	}{
		{422, "PATCH nodes/n?create=true&create_scopes=true", `{"scopes":["S"],"templates":{"web-site":{}}}`, "node's templates", "--"},
		{404, "GET scopes/S", "", "", ""},
		{200, "PATCH nodes/n?create=true&create_scopes=true&lenient=true", `{"scopes":"S","variables":{"A":1},"templates":{"web-site":{"url":"http://127.0.0.1:9/"}}}`, `"created"`, ""},
		{200, "GET nodes/n", "", `"scopes":["S","web-site"]`, ""},
		{200, "GET nodes/n?declarative=true", "", `"variables":{"A":"1"}`, `"web-site"]`},
		{200, "PUT nodes/n?declarative=true", `{"id":"n","platform":"other","scopes":[]}`, `"changed"`, "keeps"},

		{422, "PUT monitors/m", monitor, "expected", ""},
		{422, "PUT monitors/m?lenient=true", `{"name":"m","on":"n","tcp":{"port":"many"}}`, "body.tcp.port", ""},
		{400, "PUT monitors/m?lenient=true", monitor + "{", "", ""},
		{200, "PUT monitors/m?lenient=true", monitor, `"description":"9","on":"n","disabled":true,"every":"5m0s","tcp":{"port":9}`, ""},
		{409, "DELETE nodes/n?declarative=true", "", "or set force", "--"},
		{200, "DELETE nodes/n?dry_run=true", "", `{"kind":"monitors","name":"m","effect":"removed"`, ""},
		{200, "DELETE nodes/n?declarative=true&force=true", "", `{"kind":"monitors","name":"m","effect":"removed"`, ""},

		{201, "POST tokens?keep_existing=true", token, "fgt_", ""},
		{200, "POST tokens?keep_existing=true", token, `"unchanged"`, "fgt_"},
		{409, "POST tokens?keep_existing=true", `{"name":"ci","role":"admin"}`, "role viewer", ""},
	} {
		method, path, _ := strings.Cut(step.request, " ")
		reply, _ := admin.do(step.status, method, path, step.body, "Accept", effect.MediaType)
		hasUnwanted := step.not != "" && strings.Contains(reply, step.not)
		if !strings.Contains(reply, step.has) || hasUnwanted {
			t.Errorf("%s: got %s, want %q and not %q", step.request, reply, step.has, step.not)
		}
	}
}
