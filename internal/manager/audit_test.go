package manager_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestAuditTrail(t *testing.T) {
	admin := newAdmin(t)
	s := admin.s
	standby := s.withToken(admin.at.Peer(), "admin")
	anonymous, viewer := remote{s: s, at: standby.at}, s.withToken(standby.at, "viewer")
	standby.do(200, "PUT", "nodes/n", `{"id":"n","platform":"linux","ssh":{"user":"u","password":"hush1"}}`)
	standby.do(200, "PUT", "nodes/n", `{"id":"n","platform":"windows","name":"<script>"}`)
	admin.do(200, "PUT", "repository", `{"nodes":[{"id":"m","platform":"linux","ssh":{"user":"u","password":"hush2"}}]}`, "Content-Type", "application/json")
	admin.do(200, "POST", "jobs", `[{"id":"u","variables":[{"name":"V","type":"secret","ask":"v","value":"hush3"}],"jobs":[{"id":"j","approval":{"question":"q"}}]}]`)
	admin.do(201, "POST", "sessions", `{"unit":"u","variables":{"V":"hush4"}}`)
	admin.do(201, "POST", "runs", `{"nodes":["n"],"command":"uptime","env":{"A":"hush5"}}`)
	admin.do(200, "PUT", "settings/intake", `{"revision":0,"dedup":{},"communities":["hush6"]}`)
	admin.do(200, "PUT", "calendars/dry?dry_run=true", `{"name":"dry","time_zone":"UTC","rules":[]}`)
	admin.do(200, "POST", "business-days", `{"unit":"u","day":"2099-01-05","variables":{"V":"other"},"dry_run":true}`)
	admin.do(404, "POST", "work/none/operate", `{"verb":"retry","from":"j","variables":{"V":"hush9"}}`)
	admin.do(200, "PUT", "calendars/c", `{"name":"c","time_zone":"UTC","rules":[]}`)
	admin.do(204, "DELETE", "calendars/c", "")
	standby.do(201, "POST", "users", `{"name":"alice","role":"viewer","password":"hush hush hush"}`)
	viewer.do(403, "GET", "/audit", "")
	anonymous.do(401, "POST", "/sign-in", "name=hush7&password=x", "Content-Type", formType)
	anonymous.do(401, "POST", "/sign-in", "name=alice&password=hush8", "Content-Type", formType)
	anonymous.do(303, "POST", "/sign-in", "name=alice&password=hush+hush+hush", "Content-Type", formType)

	for _, c := range []remote{admin, standby} {
		c.await("audit", "users/alice")
		got := strings.ReplaceAll(c.await("audit", "signed-in"), `"at":`, "\n")
		for pattern, want := range map[string]int{
			`"who":"token admin","from":"127[^"]*","request":"PUT /api/v1/nodes/n","outcome":"done"`: 2,

			`"before":.*"linux".*"after":.*"windows"`: 1, `"nodes/m","after"`: 1, `"jobs/u","after"`: 1, `"calendars/c","before"`: 1, `uptime`: 1,
			`work/none/operate.*retry.*from`: 1,
			`"token viewer".*"refused"`:      1, `"alice".*"refused"`: 1, `sign-in.*"refused"`: 2, `"alice".*"signed-in"`: 1,
			`hush|argon|fgt_|calendars/dry|business-days|` + futago.SealedPrefix: 0,
		} {
			if n := len(regexp.MustCompile(pattern).FindAllString(got, -1)); n != want {
				t.Errorf("%s matches %d times, want %d, in %s", pattern, n, want, got)
			}
		}
	}
	list := admin.await("/audit?object=nodes/n", "nodes/n")
	diff := regexp.MustCompile(`data-load="(/audit\?entry=\d+)&amp;change=0"`).FindStringSubmatch(list)
	if diff == nil || strings.Contains(list, `class="diff"`) || strings.Contains(list, "alice") {
		t.Fatalf("got %s", list)
	}
	opened, _ := admin.do(200, "GET", diff[1]+"&change=0", "", "Futago-Part", "load")
	single, _ := admin.do(200, "GET", diff[1], "")
	if !strings.HasPrefix(opened, "<pre") || !strings.Contains(opened, "windows") || strings.Contains(opened, "<script>") || !strings.Contains(single, opened) {
		t.Errorf("got %s, and as a page %s", opened, single)
	}
	admin.do(404, "GET", diff[1]+"&change=1", "", "Futago-Part", "load")
	admin.do(404, "GET", "/audit?entry=99999&change=0", "", "Futago-Part", "load")
	viewer.do(403, "GET", diff[1]+"&change=0", "", "Futago-Part", "load")
}

func TestAuditOfOneNodesValue(t *testing.T) {
	admin := newAdmin(t)
	admin.do(200, "POST", "template-uses", `{"template":"web-site","names":["w1","w2"],"values":{"url":"http://127.0.0.1:9/","every":"1h"}}`)
	admin.do(200, "POST", "template-uses", `{"template":"web-site","names":["w1"],"values":{"slow_ms":"4321"},"http":{"user":"u","password":"hush hush"}}`)
	admin.await("audit", "4321")
	got, _ := admin.do(200, "GET", "audit?limit=1", "")
	isOfOneNode := strings.Contains(got, "monitors/web-page") && strings.Contains(got, "4321") && !strings.Contains(got, "w2")
	hasSecret := strings.Contains(got, "hush") || strings.Contains(got, futago.SealedPrefix)
	if !isOfOneNode || hasSecret || len(got) > 2048 {
		t.Errorf("the entry has %d bytes: %s", len(got), got)
	}
	for node, want := range map[string]bool{"nodes/w1": true, "nodes/w2": false} {
		found, _ := admin.do(200, "GET", "audit?object="+node, "")
		if strings.Contains(found, "4321") != want {
			t.Errorf("a search for %s finds %s", node, found)
		}
	}
}
