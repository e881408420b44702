package manager_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/capability"
	"github.com/futago/futago/internal/test/tier"
)

// usageAgent connects one agent for up to 100 nodes. The function that it returns
// reports used_percent for the monitors of [remote.monitorUsage].
func (r remote) usageAgent(nodes []futago.FacilityID) (report func(age time.Duration, percent func(monitor string, node int) float64)) {
	s, cfg, name := r.s, config.DefaultAgent(), string(nodes[0])
	ctx := s.t.Context()
	cfg.DataDir = s.t.TempDir()
	_, err := identity.Enrol(ctx, identity.Enrolment{Dir: cfg.DataDir, Name: name, Token: s.agentToken(r.at, map[string][]futago.FacilityID{"facilities": nodes})})
	s.must(err)
	up, err := agent.Uplink(cfg)
	s.must(err)
	s.t.Cleanup(up.Close)
	poll := futago.AgentPoll{
		Instance: "0123456789abcdef", StartedAt: time.Now(), Now: time.Now(), Platform: futago.PlatformLinux, HostNames: []string{name},
		Facilities: nodes, Capabilities: []string{capability.Monitors}, Interval: futago.Duration(10 * time.Minute),
	}
	s.must(up.Send(ctx, polls.Path, poll, new(futago.AgentOrders)))
	return func(age time.Duration, percent func(string, int) float64) {
		var plan monitoring.Plan
		s.require("the plan", func() error {
			plan = monitoring.Plan{}
			s.must(up.Send(ctx, monitoring.PlanPath, struct{}{}, &plan))
			// The leader may also ask for single checks, which the regular results answer.
			plan.Assignments = slices.DeleteFunc(plan.Assignments, func(a monitoring.Assignment) bool { return a.Request != "" })
			if len(plan.Assignments) != 3*len(nodes) {
				return fmt.Errorf("%d assignments", len(plan.Assignments))
			}
			return nil
		})
		for batch := range slices.Chunk(plan.Assignments, monitoring.MaxReportEntries) {
			var entries []monitoring.Entry
			for _, a := range batch {
				result := monitoring.Result{monitoring.Item{}.With("used_percent", percent(a.Monitor, slices.Index(nodes, a.Node)))}
				if a.Check.Disk != nil {
					result[0].Key = "/data"
					result = append(result, monitoring.Item{Key: "/"}.With("used_percent", 1).With("free_bytes", 73182621696))
				}
				entries = append(entries, monitoring.Entry{Monitor: a.Monitor, Node: a.Node, Revision: a.Revision, At: time.Now().Add(-age), Result: result})
			}
			s.must(up.Send(ctx, monitoring.ReportPath, monitoring.Report{Entries: entries}, nil))
		}
	}
}

// monitorUsage adds three monitors to a scope, and reports a result for each of its nodes: at the earlier ages, and now.
func (r remote) monitorUsage(on string, nodes []futago.FacilityID, percent func(monitor string, node int) float64, earlier ...time.Duration) {
	const perAgent = 100
	var reports []func(time.Duration, func(string, int) float64)
	for some := range slices.Chunk(nodes, perAgent) {
		reports = append(reports, r.usageAgent(some))
	}
	for _, check := range []string{"cpu", "memory", "disk"} {
		r.do(200, "PUT", "monitors/"+check, fmt.Sprintf(`{"name":%q,%[1]q:{},"on":%q,"every":"1h","thresholds":{"used_percent":{"warning":80,"critical":90,"recover":78}}}`, check, on))
	}
	for i, report := range reports {
		for _, age := range append(earlier, 0) {
			report(age, func(monitor string, node int) float64 { return percent(monitor, i*perAgent+node) })
		}
	}
}

// monitorServers gives the 210 Linux hosts of [threeDataCentres] results.
func (r remote) monitorServers(percent func(monitor string, node int) float64, earlier ...time.Duration) {
	scopes := threeDataCentres().Scopes
	r.monitorUsage("SERVERS", scopes[len(scopes)-1].Nodes, percent, earlier...)
}

// awaitAlerts waits until a number of the open alerts of a query meet a condition.
func (r remote) awaitAlerts(query string, want int, meets func(*alert.Alert) bool) (found []alert.Alert) {
	r.s.t.Helper()
	r.s.require(fmt.Sprint(want, " alerts of ", query), func() error {
		var page alert.Page
		reply, _ := r.do(200, "GET", "alerts?limit=1000&"+query, "")
		r.s.must(json.Unmarshal([]byte(reply), &page))
		found = slices.DeleteFunc(page.Alerts, func(a alert.Alert) bool { return !meets(&a) })
		if len(found) != want {
			return fmt.Errorf("got %d", len(found))
		}
		return nil
	})
	return found
}

func isAcknowledged(a *alert.Alert) bool { return a.Ack != nil }

func TestHealthPages(t *testing.T) {
	tier.Long(t)
	admin := newAdmin(t)
	admin.importNodes(threeDataCentres())
	admin.monitorServers(func(monitor string, node int) float64 {
		if monitor == "disk" || node == 0 {
			return float64(9100+node) / 100
		}
		return 10
	})
	disks := admin.awaitAlerts("name=disk", 210, (*alert.Alert).Open)
	admin.awaitAlerts("name=cpu", 1, (*alert.Alert).Open)
	admin.do(200, "PUT", "silences/s", `{"name":"s","on":["OSAKA-SW"],"comment":"<b>x;=1","until":"2099-01-01T00:00:00Z"}`)
	admin.s.awaitEqual()
	standby := admin
	standby.at = admin.at.Peer()
	for path, want := range map[string]string{
		"/wall": "<b>90</b> not monitored", "/alerts?name=disk&group=node": "1–100 of 210", "/alerts?resolved": "No alerts match",
		"/nodes?sort=-disk&format=csv": "notes\r\nnag-db10,critical,1,10,10,93.09,", "/nodes?scope=TOKYO&state=not+monitored": "1–30 of 30",
		"/nodes/tok-web01": "68.2 GiB", "/monitors?format=csv": "cpu,critical,cpu,SERVERS,3600,,1,0,0,209,0", "/monitors/disk": "1–100 of 420",
		"/monitors/agent-connection": "of 210", "/monitors": "/monitors/disk", "/silences?format=csv": "<b>x;'=1",
		fmt.Sprint("/alerts/", disks[0].ID):           "metric=used_percent",
		"/part/names?kinds=nodes,pages&q=127.1.24.15": `"name":"nag-sw15"`,
	} {
		standby.await(path, want)
		standby.do(200, "GET", path, "", "Accept-Language", "ja")
	}

	const dryRun, draftOn = "silences/p?dry_run=true", `{"name":"p","on":[%s],"until":"2099-01-01T00:00:00Z"}`
	if refusal, _ := standby.do(422, "PUT", dryRun, fmt.Sprintf(draftOn, `"nowhere"`)); !strings.Contains(refusal, "nowhere") {
		t.Errorf("a silence of an unknown scope gets %s", refusal)
	}
	draft, _ := standby.do(200, "PUT", dryRun, fmt.Sprintf(draftOn, `"OSAKA-DB","tok-web01"`))
	preview, _ := standby.do(200, "GET", "/silences?draft="+url.QueryEscape(draft), "", "Futago-Part", "preview")
	if !strings.Contains(preview, `covers <span class="count">13<`) {
		t.Errorf("the preview of a silence is %s", preview)
	}

	tokyo := admin.withRole("tokyo", `"permissions":{"alerts":"read","nodes":"read","monitors":"read"},"scopes":["TOKYO"]`)
	for path, want := range map[string]string{"/": "Fullest disks", "/monitors?format=csv": ",1,0,0,69,0", "/monitors/disk": "of 140", "/part/unhandled": `data-count="72"`} {
		if page := tokyo.await(path, want); strings.Contains(page, "nag-") || strings.Contains(page, "OSAKA") {
			t.Errorf("%s shows other scopes: %s", path, page)
		}
	}
	blind := admin.withRole("blind", `"permissions":{"alerts":"read","nodes":"read"}`)
	for _, path := range []string{"/", "/nodes", "/part/names?kinds=monitors,silences"} {
		if page, _ := blind.do(200, "GET", path, ""); strings.Contains(page, `class="meter`) || strings.Contains(page, `"kind"`) {
			t.Errorf("%s shows what the role may not read: %s", path, page)
		}
	}

	// All that match are more than one operation takes. The newest alert came after the selection.
	form := fmt.Sprint("key=01234567890123456789&verb=acknowledge&all=1&next=%2Falerts%3Fname%3Ddisk&newest=", disks[1].ID)
	tokyo.do(403, "POST", "/alerts", form, "Content-Type", "application/x-www-form-urlencoded")
	if _, h := standby.do(303, "POST", "/alerts", form, "Content-Type", "application/x-www-form-urlencoded"); h.Get("Location") != "/alerts?name=disk#updated-209" {
		t.Errorf("it returns to %s", h.Get("Location"))
	}
	admin.awaitAlerts("priority=critical", 209, isAcknowledged)
	admin.await("audit", "209+of+209")
	standby.await("/alerts?name=disk", "1–1 of 1<")

	// A role that may silence alerts can undo that. Resolving an alert ends its silence too.
	duty := admin.withRole("duty", `"permissions":{"alerts":"operate"}`)
	operate := func(status int, verb string, except uint64) {
		form := fmt.Sprintf("key=01234567890123456789&verb=%s&for=1h&all=1&next=%%2Falerts%%3Fshow%%3Dall%%26on%%3DOSAKA-DB&newest=9999&except=%d", verb, except)
		duty.do(status, "POST", "/alerts", form, "Content-Type", "application/x-www-form-urlencoded")
	}
	own := admin.awaitAlerts("on=OSAKA-DB", 10, (*alert.Alert).Open)
	operate(303, "silence", own[0].ID)
	admin.awaitAlerts("on=OSAKA-DB", 9, (*alert.Alert).Silenced)
	operate(303, "unsilence", own[1].ID)
	admin.awaitAlerts("on=OSAKA-DB", 1, (*alert.Alert).Silenced)
	operate(303, "resolve", own[0].ID)
	if list, _ := admin.do(200, "GET", "/silences?format=csv&search=alert-", ""); strings.Contains(list, "in effect") {
		t.Errorf("a silence remains: %s", list)
	}
	admin.do(200, "PUT", "silences/wide", `{"name":"wide","on":["OSAKA-DB"],"until":"2099-01-01T00:00:00Z"}`)
	admin.awaitAlerts("on=OSAKA-DB", 1, (*alert.Alert).Silenced)
	operate(409, "unsilence", 0)

	admin.withRole("osaka", `"permissions":{"nodes":"read"},"scopes":["OSAKA"]`)
	admin.withRole("quiet", `"permissions":{"silences":"read"}`)
	both := admin.s.withToken(admin.at, "tokyo,osaka")
	admin.s.withToken(admin.at, "tokyo,quiet").await("/part/names?kinds=silences", `"wide"`)
	if names := both.await("/part/names?kinds=nodes&q=db01", "osa-db01"); !strings.Contains(names, "tok-db01") || strings.Contains(names, "nag-") {
		t.Errorf("the names of two roles: %s", names)
	}
}
