package story

import (
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

var (
	up   = monitoring.Item{Message: "up"}
	down = monitoring.Item{Outcome: monitoring.Failed, Message: "down"}
)

func part(key string) monitoring.Item { return monitoring.Item{Key: key}.With("used_percent", 10) }

func exported(metric string, value float64) monitoring.Item {
	var p exposition.Packer
	_ = p.Add(&exposition.Sample{Name: metric, Value: value}) // the names are valid
	return monitoring.Item{Samples: &monitoring.Samples{Series: p.Packed, Scraped: 1, Kept: 1}}
}

const oneCommand = `{"id":"$","jobs":[{"id":"j","on":"$","run":{"command":"true"}}]}`

// scenes has what happens at a site. A new feature adds its own.
var scenes = map[string]func(*scene){
	"healthy": func(c *scene) {
		c.monitor(`"ping":{}`, up)
		c.shows(display.Operational)
		c.wait(2)
	},
	"outage": func(c *scene) {
		c.monitor(`"ping":{},"confirm":2`, up)
		c.answers(down)
		c.tells(alert.Critical)
		c.shows(display.Outage)
		c.operates(alert.ActionAck)
		c.set(monitoring.Monitors, `{"name":"$","on":"$","every":"4s","ping":{},"confirm":2}`)
		c.wait(1)
		c.answers(up)
		c.tells(alert.OK)
	},
	"flapping": func(c *scene) {
		c.monitor(`"ping":{}`, up)
		for range 5 {
			c.answers(down)
			c.tells(alert.Critical)
			c.answers(up)
			c.tells(alert.OK)
		}
		c.answers(down)
		c.tells(alert.Critical)
		for _, state := range []monitoring.Item{up, down, up} {
			c.answers(state)
			c.wait(1)
		}
		c.wait(7)
		c.tells(alert.OK)
	},
	"read-only": func(c *scene) {
		c.monitor(`"snmp":{"table":"storage"}`, part("/"))
		remounted := part("/")
		remounted.ReadOnly = true
		c.hitsManagers() // as a fault of shared storage does
		c.answers(remounted)
		c.tells(alert.Critical)
		c.answers(part("/"))
		c.tells(alert.OK)
	},
	"pulled-fan": func(c *scene) {
		c.monitor(`"snmp":{"table":"sensors"}`, part("Fan 1"), part("Fan 2"))
		c.answers(part("Fan 1"))
		c.tells(alert.Unknown)
		c.operates(alert.ActionResolve)
		c.hitsManagers()
		c.tells(alert.Closed)
	},
	"hysteresis": func(c *scene) {
		used := func(percent float64) monitoring.Item { return monitoring.Item{Key: "/"}.With("used_percent", percent) }
		c.monitor(`"snmp":{"table":"storage"},"thresholds":{"used_percent":{"warning":80,"recover":70}}`, used(50))
		c.answers(used(85))
		c.tells(alert.Warning)
		c.answers(used(75))
		c.wait(1)
		c.answers(used(60))
		c.tells(alert.OK)
	},
	"counted-lines": func(c *scene) {
		c.set(eventrule.Rules, `{"name":"$","event":{"pattern":"$ denied"},"clear":{"pattern":"$ accepted"},"count":{"events":3,"within":"10m"}}`)
		c.logs("denied 1")
		c.wait(1)
		c.logs("denied 2")
		c.wait(1)
		c.logs("denied 3")
		c.tells(alert.Warning)
		c.logs("accepted")
		c.tells(alert.OK)
	},
	"continued-job": func(c *scene) {
		c.set(kinds.JobUnits, oneCommand)
		c.set(kinds.Triggers, `{"name":"$","start":{"unit":"$"},"event":{"pattern":"$ arrived"}}`)
		c.wait(1)
		c.then(func() { c.exits[c.node] = 3 })
		c.logs("arrived")
		c.hitsManagers()
		c.tells(alert.Critical)
		c.then(func() {
			c.exits[c.node] = 0
			owed, err := c.Services().Jobs.UnfinishedWork(c.Context(), futago.JobID(c.node))
			c.Must(err)
			_, err = c.Services().Jobs.OperateWork(c.Context(), tasktest.Actor(), owed[0].ID, work.WorkOperation{Verb: work.VerbContinue})
			c.Must(err)
		})
		c.tells(alert.OK)
		c.runs(2)
	},
	"repeating-failure": func(c *scene) {
		c.set(kinds.JobUnits, strings.Replace(oneCommand, "{", `{"time_zone":"Asia/Tokyo",`, 1)) // no midnight falls into it
		c.set(kinds.Triggers, `{"name":"$","start":{"unit":"$"},"event":{"pattern":"$ due"}}`)
		c.wait(1)
		c.then(func() { c.exits[c.node] = 3 })
		c.logs("due 1")
		c.tells(alert.Critical)
		c.logs("due 2")
		c.logs("due 3")
		c.wait(1)
		c.then(func() { c.exits[c.node] = 0 })
		c.logs("due 4")
		c.tells(alert.OK)
		c.runs(4)
	},
	"cron-job": func(c *scene) {
		c.set(monitoring.Monitors, `{"name":"$","on":"$","call":{"period":"2m","grace":"1m"}}`)
		call := monitoring.CallRequest{Monitor: string(c.node), Node: c.node}
		c.then(func() {
			path, err := c.Services().Monitors.IssueCallURL(c.Context(), call.Monitor, monitoring.CallURLRequest{})
			c.Must(err)
			call.Secret = path[strings.LastIndex(path, "/")+1:]
		})
		exits := func(code string) {
			c.then(func() {
				call.Signal = code
				c.Must(c.Services().Monitors.TakeCall(c.Context(), call))
			})
		}
		exits("0")
		c.wait(1)
		exits("3")
		c.tells(alert.Critical)
		exits("0")
		c.tells(alert.OK)
	},
	"failed-scrape": func(c *scene) {
		c.answers(exported("raid_failed", 1))
		c.set(monitoring.Monitors, `{"name":"$","on":"$","every":"10s","allow_empty":true,"promql":{"query":"raid_failed > 0"}}`)
		c.set(monitoring.Monitors, `{"name":"$-2","on":"$","every":"5s","scrape":{"url":"http://$:9100/metrics"}}`)
		c.set(alert.Silences, `{"name":"$","alerts":["$-2"],"until":"2040-01-01T00:00:00Z"}`)
		c.tells(alert.Critical)
		c.answers(monitoring.Item{Outcome: monitoring.Failed, Message: "down", Samples: &monitoring.Samples{}})
		c.tells(alert.Critical) // with no data
		c.answers(exported("raid_failed", 1))
		c.tells(alert.Critical)
		// Each new leader postpones a recovery by more than the runs may differ, so the alert ends with its rule.
		c.then(func() { c.change(monitoring.Monitors, resource.Change{Remove: string(c.node)}) })
		c.objects = c.objects[1:]
		c.tells(alert.Removed)
	},
	"moving-node": func(c *scene) {
		c.set(kinds.JobUnits, oneCommand)
		c.set(kinds.Triggers, `{"name":"$","start":{"unit":"$"},"file":{"on":"$","path":"/in/*"}}`)
		c.wait(1)
		c.hostFinds("first", "/in/1")
		c.hitsManagers()
		c.hostFinds("second", "/in/1", "/in/2")
		c.wait(1)
		c.hostFinds("first", "/in/1", "/in/2", "/in/3")
		c.wait(1)
		c.runs(3)
	},
	"expiring-token": func(c *scene) {
		c.then(func() {
			token := futago.Token{ID: string(c.node), Name: string(c.node), Role: futago.RoleViewer, SecretHash: "x", CreatedAt: c.Now().AddDate(-1, 0, 0), ExpiresAt: c.Now().Add(2 * beat)}
			c.Must(c.Propose(&command.PutToken{Token: token}))
			c.Services().Accounts.NoteToken(c.Context(), token)
		})
		c.tells(alert.Warning)
		c.wait(1)
		c.tells(alert.Critical)
		c.then(func() { c.Must(c.Propose(&command.DeleteToken{TokenID: string(c.node)})) })
		c.tells(alert.Removed)
	},
	"holidays-run-out": func(c *scene) {
		const holidays = `{"name":"$","time_zone":"UTC","rules":[{}],"until":"%s"}`
		c.set(kinds.Calendars, fmt.Sprintf(holidays, time.Now().AddDate(0, 0, 20).Format(time.DateOnly)))
		c.set(kinds.Calendars, `{"name":"$-2","time_zone":"UTC","rules":[{}],"holidays":["$"]}`)
		c.monitor(`"ping":{},"calendar":"$-2"`, up)
		c.tells(alert.Warning)
		c.set(kinds.Calendars, fmt.Sprintf(holidays, "2040-01-01"))
		c.tells(alert.OK)
	},
	"daily-job": func(c *scene) {
		berlin, err := zone.Load("Europe/Berlin")
		c.Must(err)
		due := time.Now().Add(c.cursor + 90*time.Second).In(berlin)
		c.set(kinds.JobUnits, oneCommand)
		c.set(kinds.Triggers, `{"name":"$","start":{"unit":"$"},"schedule":{"time_zone":"Europe/Berlin","cron":"`+due.Format("4 15")+` * * *"}}`)
		c.wait(4)
		c.runs(1)
	},
}
