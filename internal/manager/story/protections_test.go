package story

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/site/kinds"
)

const (
	own   = "$ on $"
	other = "$-2 on $-2"
	// behind makes $-2 depend on $, with the default wait of a minute.
	behind = `{"name":"$","on":["$-2"],"parents":["$"]}`
)

// protections has a story for each rule that delays a message. A new fault begins while the rule is active.
var protections = map[string]func(*story){
	"confirm": func(c *story) {
		c.pinged("$", `"confirm":3,`)
		c.finds("$", "ping", latency(200))
		c.pages(c.ops, own, alert.Warning, 10*time.Second+nextCheck)
		c.finds("$", "ping", down)
		c.hitsManagers()
		c.pages(c.ops, own, alert.Critical, 10*time.Second+nextCheck)
	},
	"recover": func(c *story) {
		c.pinged("$", "")
		c.finds("$", "ping", latency(200))
		c.pages(c.ops, own, alert.Warning, nextCheck)
		c.finds("$", "ping", latency(70))
		c.withholds(c.ops, own, beat)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
	},
	"no-data": func(c *story) {
		c.pinged("$", "")
		c.finds("$", "ping", monitoring.Unknown("lost")[0])
		c.pages(c.ops, own, alert.Unknown, nextCheck)
		c.acknowledges("$", 0)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
	},
	"acknowledgement": func(c *story) {
		c.pinged("$", "")
		c.finds("$", "ping", latency(200))
		c.pages(c.ops, own, alert.Warning, nextCheck)
		c.acknowledges("$", time.Hour)
		c.why("$", "acknowledgement", time.Hour)
		c.finds("$", "ping", latency(900))
		c.pages(c.ops, own, alert.Critical, nextCheck)
		c.acknowledges("$", 0)
		c.finds("$", "ping", latency(1))
		c.pages(c.ops, own, alert.OK, nextCheck)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
	},
	"pagerduty": func(c *story) {
		service := &pagerDuty{incidents: map[string]string{}}
		c.Serve("pagerduty.test", service.serve)
		c.pinged("$", "")
		c.set(notify.Channels, `{"name":"$","acknowledge":true,"webhook":{"preset":"pagerduty","url":"http://pagerduty.test/v2/enqueue","routing_key":"key"}}`)
		c.set(alert.Routes, `{"name":"$","alerts":["$"],"channels":["$"],"group_wait":"0s"}`)
		c.finds("$", "ping", latency(200))
		c.incident(service, nextCheck, "trigger", true)
		c.acknowledges("$", 0)
		c.incident(service, nextCheck, "acknowledge", false)
		c.finds("$", "ping", latency(900))
		c.incident(service, nextCheck, "trigger", true)
		c.acknowledges("$", 90*time.Second)
		c.incident(service, nextCheck, "acknowledge", false)
		c.hitsManagers()
		c.incident(service, 90*time.Second, "trigger", true)
		c.incident(service, beat, "trigger", false)
	},
	"flapping": func(c *story) {
		c.pinged("$", "")
		c.flapsWith(latency(900))
		c.acknowledges("$", 0)
		c.finds("$", "ping", latency(200))
		c.pause(beat)
		c.why("$", "flapping", 5*time.Minute)
		c.pages(c.ops, own, alert.Warning, 5*time.Minute-beat+nextCheck)
		c.finds("$", "ping", latency(900))
		c.pages(c.ops, own, alert.Critical, nextCheck)
	},
	"flapping-outage": func(c *story) {
		c.pinged("$", "")
		c.flapsWith(down)
		c.acknowledges("$", 0)
		c.finds("$", "ping", latency(200))
		c.hitsManagers()
		c.pagesOf(alert.Threshold, alert.Warning)
	},
	"silenced-threshold": func(c *story) {
		c.pinged("$", "")
		c.finds("$", "ping", latency(200))
		c.pages(c.ops, own, alert.Warning, nextCheck)
		c.silences("$")
		c.outageBesideThreshold()
		c.why("$", "silence", time.Hour)
	},
	"acknowledged-threshold": func(c *story) {
		c.pinged("$", "")
		c.finds("$", "ping", latency(900))
		c.pages(c.ops, own, alert.Critical, nextCheck)
		c.acknowledges("$", 0)
		c.outageBesideThreshold()
		c.why("$", "acknowledgement", 0)
	},
	"flapping-threshold": func(c *story) {
		c.pinged("$", "")
		c.flapsWith(latency(900))
		c.outageBesideThreshold()
		c.why("$", "flapping", 0)
	},
	"silenced-threshold-of-a-host": func(c *story) { // as a template makes it, whose down is the ping
		c.pinged("$", "")
		c.set(alert.Dependencies, `{"name":"$-own","on":["$"],"parents":["$"],"alerts":["$"]}`)
		c.finds("$", "ping", latency(900))
		c.pages(c.ops, own, alert.Critical, nextCheck)
		c.silences("$")
		c.outageBesideThreshold()
	},
	"silenced-outage": func(c *story) {
		c.thresholdBesideOutage(func() { c.silences("$") })
	},
	"acknowledged-outage": func(c *story) {
		c.thresholdBesideOutage(func() { c.acknowledges("$", 0) })
	},
	"silenced-warning": func(c *story) { // as of a plugin's exit code 1
		c.pinged("$", "")
		c.finds("$", "ping", warns)
		c.pages(c.ops, own, alert.Warning, nextCheck)
		c.silences("$")
		c.pause(beat)
		c.finds("$", "ping", down)
		c.hitsManagers()
		c.pages(c.ops, own, alert.Critical, nextCheck)
		c.finds("$", "ping", latency(1))
		c.pages(c.ops, own, alert.OK, nextCheck)
		c.finds("$", "ping", warns) // the silence outlasts its alert
		c.withholds(c.ops, own, beat)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
	},
	"silenced-no-data": func(c *story) {
		c.pinged("$", "")
		c.finds("$", "ping", monitoring.Unknown("lost")[0])
		c.pages(c.ops, own, alert.Unknown, nextCheck)
		c.silences("$")
		c.pause(beat)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
	},
	"silenced-warning-of-equal-priority": func(c *story) {
		c.mildFailureAfterWarning(func() { c.silences("$") })
	},
	"acknowledged-warning-of-equal-priority": func(c *story) {
		c.mildFailureAfterWarning(func() { c.acknowledges("$", 0) })
	},
	"rebuilding": func(c *story) { // as a RAID does; a silence of its failure covers the rest of that one alert
		c.pinged("$", "")
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
		var id uint64
		c.then(func() { id = c.openAlert("$").ID })
		c.silences("$")
		c.pause(beat)
		c.finds("$", "ping", warns)
		c.withholds(c.ops, own, beat+c.slack())
		c.then(func() {
			a := c.openAlert("$")
			if a.ID != id || a.Priority != alert.Warning {
				c.Errorf("got %+v, want alert %d as a warning", a, id)
			}
		})
		c.finds("$", "ping", latency(1))
		c.pages(c.ops, own, alert.OK, nextCheck)
	},
	"dying-host": func(c *story) { // it dies during a series of pings, and is its own parent, as a template makes it
		c.pinged("$", `"confirm":2,`)
		c.set(alert.Dependencies, `{"name":"$-own","on":["$"],"parents":["$"],"alerts":["$"]}`)
		c.pause(beat)
		c.finds("$", "ping", latency(200))
		c.pause(5 * time.Second) // one check
		c.finds("$", "ping", down)
		c.expect(c.ops, own, 90*time.Second+c.slack(), func(got []alert.Notice) {
			outage := func(n alert.Notice) bool { return n.Priority == alert.Critical }
			again := func(n alert.Notice) bool { return n.Reason == "again" }
			if !slices.ContainsFunc(got, outage) || slices.ContainsFunc(got, again) {
				c.Errorf("%s: got %+v, want the outage once", c.named(own), got)
			}
		})
	},
	"silenced-monitor": func(c *story) { // a silence without a concern covers both problems
		c.pinged("$", "")
		c.set(alert.Silences, `{"name":"$","subject":{"source":"monitor","name":"$","node":"$","key":""},"until":"2040-01-01T00:00:00Z"}`)
		c.finds("$", "ping", latency(200))
		c.withholds(c.ops, own, beat)
		c.finds("$", "ping", down)
		c.withholds(c.ops, own, beat)
	},
	"flapping-parent": func(c *story) {
		c.pinged("$", "")
		c.flapsWith(down)
		c.pinged("$-2", "")
		c.set(alert.Dependencies, behind)
		c.finds("$", "ping", latency(1))
		c.finds("$-2", "ping", down)
		c.pages(c.ops, other, alert.Critical, time.Minute+2*nextCheck)
		c.why("$", "flapping", 5*time.Minute)
	},
	"busy-parent": func(c *story) {
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.pinged("$-3", "")
		c.set(alert.Dependencies, `{"name":"$","on":["$-2","$-3"],"parents":["$"]}`)
		c.finds("$", "tcp", down)
		c.set(monitoring.Monitors, `{"name":"$-port","on":"$","every":"5s","tcp":{"port":22}}`)
		c.finds("$", "ping", latency(900))
		c.pages(c.ops, own, alert.Critical, nextCheck)
		c.finds("$-2", "ping", down)
		c.pages(c.ops, other, alert.Critical, time.Minute+nextCheck)
		c.finds("$", "ping", down)
		c.finds("$-3", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
		c.withholds(c.ops, "$-3 on $-3", 90*time.Second)
		c.finds("$", "ping", latency(900))
		c.pages(c.ops, "$-3 on $-3", alert.Critical, time.Minute+2*nextCheck)
	},
	"parent-without-ping": func(c *story) {
		c.pinged("$-2", "")
		c.pinged("$-3", "")
		c.set(alert.Dependencies, `{"name":"$","on":["$-2","$-3"],"parents":["$"]}`)
		c.finds("$", "tcp", down)
		c.finds("$", "ntp", up)
		c.set(monitoring.Monitors, `{"name":"$-port","on":"$","every":"5s","tcp":{"port":22}}`)
		c.set(monitoring.Monitors, `{"name":"$-time","on":"$","every":"5s","ntp":{}}`)
		c.finds("$-2", "ping", down)
		c.pages(c.ops, other, alert.Critical, time.Minute+nextCheck)
		c.finds("$", "ntp", down)
		c.finds("$-3", "ping", down)
		c.withholds(c.ops, "$-3 on $-3", 100*time.Second)
		c.why("$-3", "dependency", 0)
	},
	"parent-with-an-error-page": func(c *story) {
		c.pinged("$-2", "")
		c.set(alert.Dependencies, behind)
		c.finds("$", "http", down.With("status", 500))
		c.set(monitoring.Monitors, `{"name":"$","on":"$","every":"5s","http":{"url":"http://192.0.2.1/"}}`)
		c.pause(2 * beat)
		c.finds("$-2", "ping", down)
		c.pages(c.ops, other, alert.Critical, time.Minute+nextCheck)
	},
	"dead-parent": func(c *story) {
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.set(alert.Dependencies, behind)
		c.finds("$", "ping", down)
		c.finds("$-2", "ping", down)
		c.withholds(c.ops, other, 100*time.Second)
		c.why("$-2", "dependency", 0)
		c.finds("$", "ping", latency(1))
		c.pause(beat)
		c.why("$-2", "dependency-recovery", time.Minute)
		c.pages(c.ops, other, alert.Critical, time.Minute-beat+2*nextCheck)
	},
	"acknowledged-parent": func(c *story) {
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.set(alert.Dependencies, behind)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
		c.acknowledges("$", 0)
		c.pause(time.Second)
		c.finds("$-2", "ping", down)
		c.pause(beat)
		c.why("$-2", "dependency-wait", time.Minute)
		c.pages(c.ops, other, alert.Critical, time.Minute-beat+nextCheck)
	},
	"own-parent": func(c *story) { // as a template makes it, whose down is the port
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.finds("$", "tcp", up)
		c.set(monitoring.Monitors, `{"name":"$-port","on":"$","every":"5s","tcp":{"port":22}}`)
		c.set(alert.Dependencies, `{"name":"$-own","on":["$"],"parents":["$"],"alerts":["$-port"]}`)
		c.set(alert.Dependencies, behind)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, time.Minute+nextCheck)
		c.finds("$-2", "ping", down)
		c.pages(c.ops, other, alert.Critical, time.Minute+nextCheck)
		c.finds("$", "tcp", down)
		c.pages(c.ops, "$-port on $", alert.Critical, nextCheck)
	},
	"inhibition": func(c *story) {
		fires := func(name, rack string) {
			c.set(monitoring.Monitors, `{"name":"`+name+`","on":"$","every":"5s","promql":{"query":"vector(1)","labels":{"rack":"`+rack+`"}}}`)
		}
		c.set(alert.Dependencies, `{"name":"$","cause":{"alertname":"$"},"labels":{"alertname":"$-*"},"equal":["rack"],"inhibit":true,"wait":"0s"}`)
		fires("$", "1")
		c.pause(2 * beat)
		fires("$-2", "1")
		fires("$-3", "2")
		c.pages(c.ops, "$-3 [rack=2] on $", alert.Critical, nextCheck)
		c.why("$-2", "dependency", 0)
	},
	"silence": func(c *story) {
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.set(alert.Silences, `{"name":"$","on":["$","$-2"],"priorities":["warning"],"until":"`+c.at(150*time.Second).Format(time.RFC3339)+`"}`)
		end := c.cursor + 150*time.Second
		c.finds("$", "ping", latency(200))
		c.finds("$-2", "ping", latency(200))
		c.withholds(c.ops, own, beat)
		c.why("$", "silence", 150*time.Second)
		c.finds("$-2", "ping", down)
		c.pages(c.ops, other, alert.Critical, nextCheck)
		c.withholds(c.ops, own, end-c.cursor-longestDelay)
		c.pages(c.ops, own, alert.Warning, longestDelay+nextCheck)
	},
	"calendar": func(c *story) {
		opens := c.at(3 * time.Minute).Truncate(time.Minute)
		left := opens.Sub(c.at(0))
		c.set(kinds.Calendars, `{"name":"$","time_zone":"UTC","rules":[{"hours":["`+opens.Format("15:04")+`-24:00"]}]}`)
		c.pinged("$", "")
		c.set(alert.Routes, `{"name":"$","alerts":["$"],"calendar":"$","channels":["pager"],"group_wait":"0s"}`)
		c.finds("$", "ping", down)
		c.withholds(c.pager, own, beat)
		c.why("$", "calendar", left)
		c.pages(c.pager, own, alert.Critical, left-beat+nextCheck)
	},
	"working-hours": func(c *story) {
		opens := c.at(2 * time.Minute).Truncate(time.Minute)
		c.set(kinds.Calendars, `{"name":"$","time_zone":"UTC","rules":[{"hours":["`+opens.Format("15:04")+`-24:00"]}]}`)
		c.pinged("$", `"calendar":"$",`)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, opens.Sub(c.at(0))+nextCheck)
	},
	"end-date": func(c *story) { // the route is closed for good, so its channel must learn that
		c.pinged("$", "")
		c.set(kinds.Calendars, `{"name":"$","time_zone":"UTC","rules":[{}],"until":"`+c.at(-48*time.Hour).Format(time.DateOnly)+`"}`)
		c.set(alert.Routes, `{"name":"$","calendar":"$","channels":["pager"],"group_wait":"0s"}`)
		c.finds("$", "ping", down)
		c.pages(c.pager, "calendar-expiry [$]", alert.Critical, time.Minute)
		c.why("$", "calendar", 0)
	},
	"group-wait": func(c *story) {
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.set(alert.Routes, `{"name":"$","on":["$","$-2"],"channels":["pager"],"group_wait":"90s"}`)
		c.finds("$", "ping", down)
		c.pause(beat)
		c.why("$", "group-wait", 90*time.Second)
		c.finds("$-2", "ping", down)
		c.pages(c.pager, other, alert.Critical, 90*time.Second-beat+nextCheck)
	},
	"route-limit": func(c *story) {
		for _, node := range []string{"$", "$-2", "$-3"} {
			c.pinged(node, "")
		}
		c.set(alert.Routes, `{"name":"$","on":["$","$-2","$-3"],"channels":["pager"],"group_wait":"0s","limit":{"messages":1,"within":"3m"}}`)
		c.finds("$", "ping", down)
		c.pages(c.pager, own, alert.Critical, nextCheck)
		c.finds("$-2", "ping", down)
		c.withholds(c.pager, other, beat)
		c.why("$-2", "route-limit", 3*time.Minute)
		c.pages(c.pager, other, alert.Critical, 3*time.Minute-beat)
	},
	"limit-of-warnings": func(c *story) {
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.set(alert.Routes, `{"name":"$","on":["$","$-2"],"channels":["pager"],"group_wait":"0s","limit":{"messages":1,"within":"1h"}}`)
		c.finds("$", "ping", latency(200))
		c.pages(c.pager, own, alert.Warning, nextCheck)
		c.finds("$-2", "ping", down)
		c.pages(c.pager, other, alert.Critical, nextCheck)
	},
	"since": func(c *story) {
		c.pinged("$", "")
		c.finds("$", "ping", latency(200))
		c.pause(2 * beat)
		c.set(alert.Routes, `{"name":"$","on":["$"],"channels":["pager"],"group_wait":"0s","since":"`+c.at(0).Format(time.RFC3339)+`"}`)
		c.withholds(c.pager, own, beat)
		c.finds("$", "ping", down)
		c.pages(c.pager, own, alert.Critical, nextCheck)
	},
	"refused-message": func(c *story) {
		picky := c.Channel("picky")
		picky.OnMessage(func(_ http.Header, m alert.Message) int {
			if m.Alerts[0].Name == string(c.node) {
				return http.StatusForbidden
			}
			return http.StatusOK
		})
		c.pinged("$", "")
		c.pinged("$-2", "")
		c.set(alert.Routes, `{"name":"$","on":["$","$-2"],"channels":["picky"],"group_wait":"0s"}`)
		c.finds("$", "ping", down)
		c.pause(beat)
		c.finds("$-2", "ping", down)
		c.pages(picky, other, alert.Critical, nextCheck)
	},
	"event-rule": func(c *story) {
		c.set(eventrule.Rules, `{"name":"$","event":{"pattern":"$ denied (?P<key>[a-z]+)"},"count":{"events":2,"within":"10m"},"expire":"1m"}`)
		c.pause(time.Second)
		for _, user := range []string{"ann", "bob", "ann"} { // the second alert of ann follows the expiry of the first
			c.logs("denied " + user + " 1")
			c.logs("denied " + user + " 2")
			c.pages(c.ops, "$ ["+user+"] on loghost", alert.Warning, nextCheck)
			c.pause(beat)
		}
	},
	"relay": func(c *story) {
		logs := func(host, text string) {
			c.then(func() {
				c.Send(futago.Trap{Kind: futago.KindSyslog, Transport: futago.TransportUDP, Host: host, Message: text})
			})
		}
		c.set(eventrule.Rules, `{"name":"$","event":{"pattern":"raid failed"},"clear":{"pattern":"raid rebuilt"}}`)
		c.pause(time.Second)
		logs("loghost", "raid failed")
		c.pages(c.ops, "$ on loghost", alert.Warning, nextCheck)
		c.acknowledges("$", 0)
		for _, host := range []string{"alpha", "beta"} {
			logs(host, "raid failed")
			c.pages(c.ops, "$ [host="+host+"] on loghost", alert.Warning, nextCheck)
		}
		for _, host := range []string{"alpha", "beta"} {
			logs(host, "raid rebuilt")
			c.pages(c.ops, "$ [host="+host+"] on loghost", alert.OK, nextCheck)
		}
		c.why("$", "acknowledgement", 0) // the relay's own alert is still open
	},
	"stranger": func(c *story) { // only what the other device answers is held
		hasKey := func(key string) { c.finds("$", "tcp", monitoring.Item{Inventory: &futago.Inventory{HostKey: key}}) }
		c.pinged("$", "")
		hasKey("ssh-ed25519 SHA256:first")
		c.set(monitoring.Monitors, `{"name":"$-ssh","on":"$","every":"5s","tcp":{"port":22,"ssh":true}}`)
		c.pause(2 * beat)
		hasKey("ssh-ed25519 SHA256:second")
		c.pages(c.ops, "$-ssh on $", alert.Critical, nextCheck)
		c.acknowledges("$-ssh", 0)
		c.finds("$", "ping", down)
		c.pages(c.ops, own, alert.Critical, nextCheck)
	},
	"listed-targets": func(c *story) {
		file := filepath.Join(c.TempDir(), "targets.json")
		c.Must(os.WriteFile(file, []byte(`[{"targets":["host-a:9100","host-b:9100","host-c:9100"]}]`), 0o600))
		failed := monitoring.Item{Outcome: monitoring.Failed, Message: "down", Samples: &monitoring.Samples{}}
		c.then(func() { c.AddNodes("host-a", "host-b", "host-c") })
		for _, host := range []string{"a", "b", "c"} {
			c.finds("host-"+host+":9100", "scrape", exported("load", 1))
		}
		c.set(monitoring.Monitors, fmt.Sprintf(`{"name":"$","on":"$","every":"5s","scrape":{"targets":{"files":[%q]}}}`, file))
		c.set(alert.Routes, `{"name":"$","on":["$"],"channels":["pager"],"group_wait":"0s"}`)
		c.set(alert.Silences, `{"name":"$","on":["host-a"],"until":"2040-01-01T00:00:00Z"}`)
		c.set(alert.Silences, `{"name":"$-2","labels":{"instance":"host-b:9100","job":"$"},"until":"2040-01-01T00:00:00Z"}`)
		c.finds("host-a:9100", "scrape", failed)
		c.withholds(c.ops, "$ [host-a:9100] on host-a", beat)
		c.finds("host-b:9100", "scrape", failed)
		c.withholds(c.ops, "$ [host-b:9100] on host-b", beat)
		c.finds("host-c:9100", "scrape", failed)
		c.pages(c.pager, "$ [host-c:9100] on host-c", alert.Critical, nextCheck)
		c.hitsManagers()
		c.withholds(c.pager, "$ [host-c:9100] on host-c", beat)
		c.finds("host-c:9100", "scrape", exported("load", 1))
		c.pages(c.pager, "$ [host-c:9100] on host-c", alert.OK, nextCheck)
		c.then(func() {
			a, err := c.availability(c.Context(), report.Period{From: c.Now().Add(-time.Hour), To: c.Now()}, report.Query{By: report.ByCheck, Monitor: string(c.node)})
			c.Must(err)
			var got []string
			for _, r := range a.Rows {
				got = append(got, fmt.Sprintf("%s down %t", r.Node, r.Down > 0))
			}
			slices.Sort(got)
			want := []string{"host-a down false", "host-b down true", "host-c down true"}
			if !slices.Equal(got, want) {
				c.Errorf("the report has %v, want %v", got, want)
			}
		})
	},
}

// outageBesideThreshold has the story's node fail and recover while its threshold's alert is open. Only the outage is sent.
func (c *story) outageBesideThreshold() {
	var before monitoring.Item
	c.then(func() {
		stored, _ := c.results.Load(c.named("$ ping"))
		before = stored.(monitoring.Item)
	})
	c.pause(beat)
	c.finds("$", "ping", down)
	c.hitsManagers()
	c.pagesOf(alert.Failure, alert.Critical)
	c.then(func() { c.results.Store(c.named("$ ping"), before) })
	c.hitsManagers()
	c.pagesOf(alert.Failure, alert.OK)
}

// thresholdBesideOutage has a value become critical while an operator keeps the check's failure, a warning, quiet.
func (c *story) thresholdBesideOutage(quieten func()) {
	c.pinged("$", `"failure":"warning",`)
	c.finds("$", "ping", down)
	c.pages(c.ops, own, alert.Warning, nextCheck)
	quieten()
	c.pause(beat)
	c.finds("$", "ping", down.With("latency_ms", 900))
	c.hitsManagers()
	c.pagesOf(alert.Threshold, alert.Critical)
}

// warns is a check's own warning.
var warns = monitoring.Item{Outcome: monitoring.Degraded, Message: "it warns"}.With("latency_ms", 1)

// mildFailureAfterWarning has a check fail, which is only a warning, while an operator keeps its own warning quiet.
func (c *story) mildFailureAfterWarning(quieten func()) {
	c.pinged("$", `"failure":"warning",`)
	c.finds("$", "ping", warns)
	c.pages(c.ops, own, alert.Warning, nextCheck)
	quieten()
	c.pause(beat)
	c.finds("$", "ping", down)
	c.pages(c.ops, own, alert.Warning, nextCheck)
}

// flapsWith has the story's node have a problem often enough to flap, and leaves it so.
func (c *story) flapsWith(problem monitoring.Item) {
	for range 9 {
		c.finds("$", "ping", latency(1))
		c.pause(12 * time.Second)
		c.finds("$", "ping", problem)
		c.pause(12 * time.Second)
	}
	c.pause(beat)
	c.why("$", "flapping", 0)
}
