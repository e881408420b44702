package manager_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/site/situation"
)

// agreesOn waits until the API gives an object these conditions, and finds them on every page that shows it.
func (c *consoleSite) agreesOn(object string, want []string, pages ...string) {
	c.t.Helper()
	c.admin.s.require("the situation of "+object, func() error {
		var got []string
		for _, condition := range replyOf[struct{ Situation situation.Situation }](c.admin, object+"?situation=true").Situation.Conditions {
			got = append(got, map[bool]string{true: "partly "}[condition.Partly]+string(condition.Is))
		}
		if !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
	for _, page := range pages {
		c.Open(c.base + page)
		c.Until(fmt.Sprintf(`[...document.querySelector('[data-of=%q]').querySelectorAll(".condition .is")].map(e => e.dataset.is).join() === %q`, object, strings.Join(want, ",")))
	}
}

// TestConsoleSituations silences, pauses and stalls each kind, and inspects every page of a site with 200 nodes.
func TestConsoleSituations(t *testing.T) {
	c, _ := newEverydaySite(t)
	r := c.admin
	silence := func(name, selector string) {
		r.do(200, "PUT", "silences/"+name, fmt.Sprintf(`{"name":%q,%s,"comment":"secret plans","until":"2098-01-01T00:00:00Z"}`, name, selector))
	}
	plain, _ := r.do(200, "GET", "nodes/db1", "")
	silence("host", `"on":["db1"]`)
	silence("disks", `"alerts":["disk"]`)
	c.agreesOn("nodes/db1", []string{"silenced", "partly silenced"}, "/nodes", "/nodes/db1", "/monitors/cpu", "/config?kind=nodes&name=db1")
	c.agreesOn("nodes/db2", []string{"partly silenced"}, "/nodes", "/nodes/db2")
	c.agreesOn("nodes/sw1", nil)
	c.agreesOn("monitors/disk", []string{"silenced", "partly silenced"}, "/monitors", "/monitors/disk")
	r.do(200, "PATCH", "monitors/memory", `{"disabled":true}`)
	c.agreesOn("monitors/memory", []string{"paused", "partly silenced"}, "/monitors", "/monitors?search=paused", "/monitors/memory")
	c.agreesOn("nodes/n2", []string{"unmanaged"}, "/nodes?search=n2", "/nodes?search=unmanaged", "/nodes/n2")
	r.stores("nodes/db1", plain)

	limited := r.withRole("databases", `"permissions":{"nodes":"read"},"scopes":["DB"]`)
	for _, path := range []string{"nodes/db1?situation=true", "/nodes/db1"} {
		if reply := limited.await(path, "silenced"); strings.Contains(reply, "secret plans") || strings.Contains(reply, "silences/") {
			t.Errorf("%s shows a silence that the role may not read: %s", path, reply)
		}
	}

	r.do(200, "PUT", "jobs/tidy", `{"id":"tidy","jobs":[{"id":"a","on":"n1","run":{"command":"true"}}]}`)
	r.do(204, "PUT", "triggers/nightly", `{"name":"nightly","disabled":true,"start":{"unit":"tidy"},"schedule":{"cron":"0 2 * * *"}}`)
	silence("jobs", `"units":["tidy"]`)
	session := r.start("tidy")
	c.agreesOn("jobs/tidy", []string{"waiting", "paused", "silenced"}, "/jobs", "/jobs?search=waiting", "/jobs/tidy")
	c.agreesOn("triggers/nightly", []string{"paused", "silenced"}, "/schedule", "/jobs/tidy", "/schedule/edit?name=nightly", "/config?kind=triggers")

	overQuota := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "3600") // any other failure is reported only after a minute
		http.Error(w, "refused", http.StatusTooManyRequests)
	}))
	defer overQuota.Close()
	r.do(200, "PUT", "channels/chat", fmt.Sprintf(`{"name":"chat","webhook":{"url":%q}}`, overQuota.URL))
	r.do(200, "PUT", "routes/all", `{"name":"all","channels":["chat"],"group_wait":"0s"}`)
	open := c.checkLatestValue()
	c.agreesOn("channels/chat", []string{"failing"}, "/config?kind=channels&name=chat", "/config?kind=channels", "/config?kind=channels&search=failing")
	c.See("#objects .cause", "refused")

	for _, page := range []string{"/", "/nodes", "/nodes/db1", "/monitors", "/jobs"} {
		c.Open(c.base + page)
		c.CompareNumbers()
	}
	for name, page := range map[string]string{
		"overview": "/", "nodes": "/nodes", "node": "/nodes/db1", "monitors": "/monitors", "monitor": "/monitors/disk", "alerts": "/alerts", "alert": open,
		"silences": "/silences?edit=host", "channels": "/config?kind=channels", "units": "/jobs", "unit": "/jobs/tidy", "schedule": "/schedule",
		"session": "/" + session, "timeline": "/timeline", "add": "/add/cron",
	} {
		c.inspectAll("situation-"+name, page)
	}
	c.Open(c.base + "/schedule")
	c.Click("#trigger-nightly .badges", "")
	c.Click(`[data-end="triggers/nightly"]`, "Resume")
	c.See("#toasts", "Resumed nightly.") // the page has reloaded
	c.agreesOn("triggers/nightly", []string{"silenced"}, "/schedule")
}

// checkLatestValue has a value pass its threshold and then rise. It returns the page of the alert.
func (c *consoleSite) checkLatestValue() string {
	var status atomic.Int64
	status.Store(http.StatusCreated)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) }))
	c.t.Cleanup(web.Close)
	const monitor = `{"name":"page","on":"sw5","every":"1s","confirm":%d,"http":{"url":%q},"thresholds":{"status":{"critical":200}}}`
	c.admin.do(200, "PUT", "monitors/page", fmt.Sprintf(monitor, 100, web.URL))
	c.admin.await("nodes/sw5?situation=true", `"state":"critical"`)
	c.admin.awaitAlerts("on=sw5", 0, (*alert.Alert).Open)
	for page, critical := range map[string]string{"/nodes/sw5": "#health .head .is.bad", "/nodes": "#node-row-sw5 .is.bad", "/": ".cells .bad[href$=sw5]"} {
		c.Open(c.base + page)
		c.See(critical, "")
	}
	c.admin.do(200, "PUT", "monitors/page", fmt.Sprintf(monitor, 1, web.URL))
	own := fmt.Sprint("/alerts/", c.admin.awaitAlerts("on=sw5", 1, (*alert.Alert).Open)[0].ID)
	status.Store(http.StatusNonAuthoritativeInfo)
	for page, message := range map[string]string{own: "#alert h1", "/alerts": "#alerts .clip", "/nodes": "#node-row-sw5 .problem", "/": "#alerts .clip"} {
		c.Open(c.base + page)
		c.See(message, "203")
	}
	return own
}
