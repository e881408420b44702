package story

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/test/tier"
)

const (
	databaseUnit = "db.service"
	downMonitor  = "mariadb-connections"
)

// serviceMonitors are all that notice when the database stops. The site's queries run every 10 s.
var serviceMonitors = []string{downMonitor, "mariadb-transactions", "mariadb-databases", "mariadb-replication", "orders", "carts", "units"}

// database is a host with MariaDB, and its agent, which runs each check at its interval and on request.
type database struct {
	*tasktest.Sim
	ops  *tasktest.Receiver
	seen int // messages

	isStopped bool
	// faulty is a monitor that fails for a reason of its own.
	faulty string
	kills  []monitoring.Incident

	checked map[string]time.Time // by monitor
	number  uint64
}

func (*database) Presence(futago.FacilityID) monitoring.Presence {
	return monitoring.Presence{Connected: true, Capable: true, WatchesHost: true, Polled: time.Now()}
}

func (*database) Served(futago.Agent) (current, former []futago.FacilityID, _ error) {
	return []futago.FacilityID{"db1"}, nil, nil
}
func (*database) News(...futago.FacilityID) {}
func (*database) Prod(...futago.FacilityID) {}

func newDatabase(s *tasktest.Sim) *database {
	d := &database{Sim: s, ops: s.RouteAll(), checked: map[string]time.Time{}}
	s.SetAgents(d)
	s.AddNodes("db1")
	for _, template := range []string{"mariadb", "mariadb-replication"} {
		_, err := s.Services().Monitors.UseTemplate(s.Context(), tasktest.Actor(), templates.TemplateIntent{
			Template: template, Names: []string{"db1"}, Values: futago.TemplateValues{"via": "_agent", "unit": databaseUnit},
			Account: &monitoring.Login{User: "futago", Password: "secret"},
		})
		s.Must(err)
	}
	const query = `{"name":%q,"on":"db1","via":"_agent","every":"10s","failure":%q,"sql":{"driver":"mysql","query":"SELECT 1 AS n"}}`
	s.Set(monitoring.Monitors, query, "orders", alert.Critical)
	s.Set(monitoring.Monitors, query, "carts", alert.Warning)
	s.Set(monitoring.Monitors, `{"name":"units","on":"db1","confirm":2,"systemd_units":{}}`)
	s.Set(monitoring.Monitors, `{"name":"system","on":"db1","system":{}}`)
	d.run(time.Minute + time.Duration(s.Rand.IntN(60))*time.Second)
	d.tells()
	return d
}

func (d *database) result(a *monitoring.Assignment) monitoring.Result {
	failedUnit := func(name string) monitoring.Item {
		return monitoring.Item{Key: name, Outcome: monitoring.Failed, Message: name + " has failed", Owners: []string{name}}
	}
	switch {
	case a.Check.System != nil:
		return monitoring.Result{{}}
	case a.Check.SystemdUnits != nil:
		r := monitoring.Result{{}}
		if d.faulty == a.Monitor {
			r = append(r, failedUnit("backup.service"))
		}
		if d.isStopped {
			r = append(r, failedUnit(databaseUnit))
		}
		return r
	case d.isStopped:
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "the server refuses connections", SignIn: monitoring.Unreached}}
	case d.faulty == a.Monitor:
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "the query has an error"}}
	}
	return monitoring.Result{monitoring.Item{}.With("used_percent", 1).With("oldest_seconds", 0).With("dump_seconds", 0).With("wait_seconds", 0).With("retained_bytes", 0).With("lag_seconds", 0)}
}

// run plays the agent for some time. What a leader does not take is repeated.
func (d *database) run(length time.Duration) {
	for end := time.Now().Add(length); time.Now().Before(end); time.Sleep(2 * time.Second) {
		d.Await("the report", d.report)
	}
}

func (d *database) report() error {
	ctx, cancel := context.WithTimeout(d.Context(), 5*time.Second)
	defer cancel()
	agent, engine := futago.Agent{ID: "agent"}, d.Leader().Monitors
	plan, err := engine.Plan(ctx, agent)
	if err != nil {
		return err
	}
	var r monitoring.Report
	for _, a := range slices.Concat(plan.Assignments, plan.Relayed) {
		e := monitoring.Entry{Monitor: a.Monitor, Node: a.Node, Revision: a.Revision, Request: a.Request, At: time.Now(), Result: d.result(&a)}
		if a.Request == "" {
			if time.Since(d.checked[a.Monitor]) < a.Every.D() {
				continue
			}
			d.checked[a.Monitor] = time.Now()
			d.number++
			e.Position = monitoring.Position{Stream: "s", Number: d.number}
		}
		if a.Check.System != nil && a.Request == "" {
			e.Incidents, d.kills = d.kills, nil
		}
		r.Entries = append(r.Entries, e)
	}
	return engine.Report(ctx, agent, r)
}

// news returns what the channel has got about the host since the last call, and when it got the first of that.
func (d *database) news() (got []string, first time.Time) {
	accepted := d.ops.Accepted()
	for _, m := range accepted[d.seen:] {
		for _, n := range m.Alerts {
			if n.Node != "db1" {
				continue
			}
			if got == nil {
				first = m.At
			}
			got = append(got, fmt.Sprint(n.Priority, " ", n.Name))
		}
	}
	d.seen = len(accepted)
	return got, first
}

func (d *database) tells(want ...string) (first time.Time) {
	d.Helper()
	got, first := d.news()
	if !slices.Equal(got, want) {
		d.Errorf("got the messages %q, want %q", got, want)
	}
	return first
}

// outage is long enough for the slowest monitor to confirm it.
const outage = 12 * time.Minute

func (d *database) stop() {
	d.isStopped = true
	d.run(outage)
}

func (d *database) start() {
	d.isStopped = false
	d.run(7 * time.Minute)
}

func (d *database) silence(monitor string) {
	d.Set(alert.Silences, `{"name":%q,"alerts":[%[1]q],"until":"2040-01-01T00:00:00Z"}`, monitor)
}

// unroute leaves one monitor out of the only route.
func (d *database) unroute(monitor string) {
	others := slices.DeleteFunc(slices.Concat(serviceMonitors, []string{"out-of-memory"}), func(name string) bool { return name == monitor })
	d.Set(alert.Routes, `{"name":"all","alerts":["%s"],"channels":["ops"],"group_wait":"0s"}`, strings.Join(others, `","`))
}

func (d *database) acknowledge(monitor string) {
	for _, a := range d.Alerts(alert.Query{Name: monitor}) {
		d.Operate(alert.Operation{Action: alert.ActionAck, IDs: []uint64{a.ID}})
	}
}

func (d *database) remove(monitor string) {
	m, _, err := monitoring.Monitors.Records().Get(d.Context(), d.Records(), monitor)
	d.Must(err)
	m.Disabled = true
	doc, err := json.Marshal(m)
	d.Must(err)
	d.Set(monitoring.Monitors, "%s", doc)
}

func TestSimDeadDatabaseIsOneMessage(t *testing.T) {
	tasktest.Seeds(t, 2, func(s *tasktest.Sim) {
		d := newDatabase(s)
		stopped := time.Now()
		d.isStopped = true
		d.run(time.Minute)
		// The site's critical query fails within 10 s, and the down monitor would need a minute to confirm.
		if took := d.tells("critical " + downMonitor).Sub(stopped); took > 20*time.Second {
			s.Errorf("the first message took %s", took)
		}
		d.acknowledge(downMonitor) // before the slow monitors have noticed
		s.Transfer()
		d.stop()
		d.tells()
		var open []string
		for _, a := range s.Alerts(alert.Query{On: "db1"}) {
			open = append(open, a.Name)
		}
		if !slices.Equal(slices.Sorted(slices.Values(open)), slices.Sorted(slices.Values(serviceMonitors))) {
			s.Errorf("the monitors %q have alerts, want all", open)
		}
		d.start()
		d.tells("ok " + downMonitor)
	})
}

// A query that nobody would hear of does not shorten the down monitor's confirmation.
func TestSimShortRestartOfADatabase(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		d := newDatabase(s)
		d.silence("orders")
		d.unroute("carts")
		d.isStopped = true
		d.run(40 * time.Second)
		d.start()
		d.tells()
	})
}

// Whatever is done to one monitor of a service, its outage is told, unless the down monitor itself is silenced.
func TestSimProtectionsHideNoOutage(t *testing.T) {
	protections := map[string]func(*database, string){
		"silence": (*database).silence,
		"unroute": (*database).unroute,
		"remove":  (*database).remove,
		"acknowledge": func(d *database, monitor string) {
			d.faulty = monitor
			d.run(outage)
			d.acknowledge(monitor)
		},
	}
	for name, protect := range protections {
		for _, monitor := range serviceMonitors {
			t.Run(name+"/"+monitor, func(t *testing.T) {
				if monitor != downMonitor && monitor != "orders" {
					tier.Long(t)
				}
				tasktest.Run(t, func(s *tasktest.Sim) {
					d := newDatabase(s)
					protect(d, monitor)
					d.run(10 * time.Second)
					d.news()
					d.stop()
					switch {
					case monitor != downMonitor, name == "acknowledge":
						d.tells("critical " + downMonitor)
					case name == "silence":
						d.tells()
					default:
						if got, _ := d.news(); !slices.Contains(got, "critical orders") || !slices.Contains(got, "warning units") {
							s.Errorf("got %q, want the other monitors' messages", got)
						}
					}
				})
			})
		}
	}
}

// The down monitor covers only the channels that get it.
func TestSimEachChannelHearsOfADeadDatabase(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		d := newDatabase(s)
		shop := s.Channel("shop")
		s.Set(alert.Routes, `{"name":"shop","alerts":["orders"],"channels":["shop"],"group_wait":"0s"}`)
		d.stop()
		d.tells("critical " + downMonitor)
		d.start()
		d.tells("ok " + downMonitor)
		if got := shop.Notices("orders"); len(got) != 2 || got[0].Priority != alert.Critical || got[1].Priority != alert.OK {
			s.Errorf("the query's own channel got %+v", got)
		}
	})
}

// A monitor that still fails after the service's recovery has a fault of its own.
func TestSimFaultThatOutlastsAnOutage(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		d := newDatabase(s)
		d.stop()
		d.tells("critical " + downMonitor)
		d.faulty = "mariadb-databases"
		d.start()
		d.tells("ok "+downMonitor, "warning mariadb-databases")
	})
}

func TestSimKillForMemory(t *testing.T) {
	kill := monitoring.Incident{Kind: monitoring.OutOfMemory, Program: "mariadbd", UnitFailed: true, Unit: databaseUnit, Owners: []string{databaseUnit}}
	onlyUnits := func(d *database) {
		for _, monitor := range serviceMonitors[:len(serviceMonitors)-1] {
			d.remove(monitor)
		}
	}
	for name, c := range map[string]struct {
		prepare         func(*database)
		fault, recovery []string
	}{
		"down monitor":   {func(*database) {}, []string{"critical " + downMonitor}, []string{"ok " + downMonitor}},
		"all units":      {onlyUnits, []string{"warning units"}, []string{"ok units"}},
		"silenced units": {func(d *database) { onlyUnits(d); d.silence("units") }, []string{"warning out-of-memory"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				d := newDatabase(s)
				c.prepare(d)
				d.kills = []monitoring.Incident{kill}
				d.stop()
				d.tells(c.fault...)
				d.start()
				s.Transfer()
				d.run(time.Minute)
				d.tells(c.recovery...)
				if c.recovery != nil { // the channel has not heard of a kill yet
					d.kills = []monitoring.Incident{{Kind: monitoring.OutOfMemory, Program: kill.Program}}
					d.run(2 * time.Minute)
					d.tells("warning out-of-memory")
				}
			})
		})
	}
}
