package manager_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/test/tier"
)

func TestMistakesInJapanese(t *testing.T) {
	tier.Long(t)
	admin := newAdmin(t)
	english := regexp.MustCompile(`[a-z]{2,} [a-z]+ [a-z]{2,}|expected`)
	for _, c := range []struct{ path, body, want string }{
		{"roles/x", `{"name":"x","permissions":{"alert":"read"}}`, "templates, triggers のいずれか"},
		{"monitors/x", `{"name":"x","on":"ALL","ping":{},"every":"5"}`, "単位を付けた時間"},
		{"monitors/x", `{"name":"x","on":"ALL","ping":{},"often":true}`, "不明なフィールド"},
		{"monitors/x", `{"name":"x","on":"a b","ping":[],"confirm":"two"}`, "整数"},
		{"monitors/x", `{"name":"x","on":"ALL","snmp":{"table":"fans"}}`, "のいずれか"},
		{"monitors/x", `{"name":"x","ping":{}}`, "on は必須"},
		{"nodes/x", `{"id":"x","addresses":["127.0.0.300"]}`, "IPv6 のアドレス"},
		{"job-queues/x", `{"places":-1}`, "0 以上"},
		{"rules/x", `{"name":"x","event":{}}`, "条件が必要"},
	} {
		reply, _ := admin.do(422, "PUT", c.path, c.body, "Accept-Language", "ja")
		var p httpapi.Problem
		admin.s.must(json.Unmarshal([]byte(reply), &p))
		text := fmt.Sprintln(p.Detail, p.Action, p.Errors)
		if !strings.Contains(p.Detail, c.want) || english.MatchString(text) || p.Fact == nil {
			t.Errorf("%s: got %s, want a fact and only Japanese, with %q", c.body, text, c.want)
		}
	}
}
