package manager_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/site/display"
)

func TestSituationsInTheAPIAndOnWalls(t *testing.T) {
	admin := newAdmin(t)
	admin.plantTwoTeams()
	admin.checkChannelStates()
	admin.checkPausedMonitor()
	admin.checkSituationsOnDisplays()
	admin.checkReportOfSeveralNodes()
	admin.checkStripsOfAList()
	admin.checkSituationIsReadOnly()
}

func (r remote) checkChannelStates() {
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	r.s.t.Cleanup(receiver.Close)
	r.do(200, "PUT", "channels/chat", `{"name":"chat","webhook":{"url":"`+receiver.URL+`"}}`)
	r.stores("channels/chat?situation=true", `"state":"unused"`)
	r.do(200, "PUT", "routes/late", `{"name":"late","alerts":["late"],"channels":["chat"],"group_wait":"0s"}`)
	r.stores("channels/chat?situation=true", `"state":"unknown"`)
	r.do(200, "PUT", "monitors/late", `{"name":"late","on":"ours-host","tcp":{"port":1},"every":"1s","confirm":1}`)
	r.await("channels?situation=true", `"state":"ok"`)
	r.stores("/config?kind=channels", "Its last message was delivered")
}

func (r remote) checkPausedMonitor() {
	down := r.awaitAlerts("name=late", 1, (*alert.Alert).Open)[0]
	r.do(200, "PATCH", "monitors/late", `{"disabled":true}`)
	r.await(fmt.Sprint("alerts/", down.ID), "the monitor was paused")
	r.shows("/monitors/late", []string{"This monitor is paused."}, []string{"data-pause"})

	r.do(200, "PUT", "nodes/spare", `{"id":"spare","platform":"linux"}`)
	r.shows("/nodes/spare", []string{"No monitor checks this node."}, nil)
	r.do(200, "PUT", "monitors/idle", `{"name":"idle","on":"spare","tcp":{"port":1},"disabled":true}`)
	r.shows("/nodes/spare", []string{"The checks of this node are paused.", `href="/monitors/idle"`}, []string{"No monitor checks"})
}

func (r remote) checkSituationsOnDisplays() {
	r.do(200, "PUT", "displays/noc", `{"name":"noc","on":"ours-scope"}`)
	r.do(200, "PUT", "displays/public", `{"name":"public","services":[{"name":"Shop","on":"ours-scope"}]}`)
	wall, page := replyOf[display.Link](r, "displays/noc/link").Path, replyOf[display.Link](r, "displays/public/link").Path
	visitor := remote{s: r.s, at: r.at}
	visitor.await(wall, `data-is="partly silenced"`)
	for _, suffix := range []string{"", "&renew"} {
		visitor.shows(wall+suffix, []string{`data-is="partly silenced"`, `data-is="partly paused"`, "partly-marked", "2099-01-01"},
			[]string{"theirs", "spare", "ours reason", "ours-work", "token", "data-end"})
		visitor.shows(page+suffix, []string{"Shop"}, []string{"silenced", "paused", "situation"})
	}
}

func (r remote) checkReportOfSeveralNodes() {
	r.do(200, "PUT", "monitors/every", `{"name":"every","on":"ALL","tcp":{"port":1},"every":"1s"}`)
	link := func(node string) string { return "on=" + node + "&amp;" }
	for _, node := range []string{"ours-host", "theirs-host", "spare"} {
		r.await("/reports?period=24h", link(node))
	}
	r.shows("/reports?period=24h&on=spare,+ours-scope", []string{link("spare"), link("ours-host")}, []string{"theirs-host"})
	r.do(404, "GET", "/reports?on=spare,missing", "")
}

// checkStripsOfAList gets one element for each name, in the order of the request.
func (r remote) checkStripsOfAList() {
	r.shows("/monitors", []string{`data-load="/part/availability" data-item="monitor=every"`}, nil)
	element := regexp.MustCompile(`<a class="uptime" href="/reports\?(\w+=[\w-]+).*?</a>|<span class="sub">No data</span>`)
	for query, want := range map[string][]string{
		"monitor=idle&monitor=every&monitor=gone": {"", "monitor=every", ""},
		"monitor=gone": {""},
		"period=24h&on=theirs-host&on=gone&on=spare": {"on=theirs-host", "", "on=spare"},
		"on=gone": {""},
	} {
		reply, _ := r.do(200, "GET", "/part/availability?"+query, "")
		var got []string
		for _, m := range element.FindAllStringSubmatch(reply, -1) {
			got = append(got, m[1])
		}
		if !slices.Equal(got, want) || element.ReplaceAllString(reply, "") != "" {
			r.s.t.Errorf("%s: got %s, want %q", query, reply, want)
		}
	}
	r.do(422, "GET", "/part/availability?"+strings.Repeat("monitor=every&", 101), "")
}

// checkSituationIsReadOnly writes each kind back as it was read.
func (r remote) checkSituationIsReadOnly() {
	r.do(200, "PUT", "jobs/tidy", `{"id":"tidy","jobs":[{"id":"a","on":"spare","run":{"command":"true"}}]}`)
	r.do(204, "PUT", "triggers/nightly", `{"name":"nightly","start":{"unit":"tidy"},"schedule":{"cron":"0 2 * * *"}}`)
	r.stores("triggers/nightly?situation=true", `"state":"active"`)
	for _, path := range []string{"nodes/spare", "monitors/idle", "channels/chat", "jobs/tidy"} {
		plain, before := r.do(200, "GET", path, "")
		read, _ := r.do(200, "GET", path+"?situation=true", "")
		if strings.Contains(plain, "situation") || !strings.Contains(read, `"situation":{`) {
			r.s.t.Errorf("%s is %s, and with its situation %s", path, plain, read)
		}
		_, after := r.do(200, "PUT", path, read, "If-Match", before.Get("ETag"))
		if after.Get("Futago-Effect") != "unchanged" {
			r.s.t.Errorf("%s was %s by writing it back", path, after.Get("Futago-Effect"))
		}
	}
}
