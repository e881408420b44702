package queries_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task/tasktest"
)

// page is the time in which a fault must be notified: a scrape and an evaluation, with some to spare.
const page = 35 * time.Second

// site scrapes its nodes, and evaluates its rules, every 15 seconds.
type site struct {
	*tasktest.Sim
	ops       *tasktest.Receiver
	disturbed bool

	mu    sync.Mutex
	pages map[futago.FacilityID]func() string
}

// play runs a story with and without changes of leader.
func play(t *testing.T, story func(*site)) {
	for name, disturbed := range map[string]bool{"calm": false, "failovers": true} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(sim *tasktest.Sim) {
				s := &site{Sim: sim, ops: sim.RouteAll(), disturbed: disturbed, pages: map[futago.FacilityID]func() string{}}
				s.OnCheck(s.scrape)
				story(s)
			})
		})
	}
}

// hanging is a node whose exporter never answers.
const hanging = "hanging"

func (s *site) scrape(ctx context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
	if n.ID == hanging {
		<-ctx.Done()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var p exposition.Packer
	if err := exposition.Parse(s.pages[n.ID](), "", p.Add); err != nil || p.Count == 0 {
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "down", Samples: &monitoring.Samples{}}}
	}
	return monitoring.Result{{Samples: &monitoring.Samples{Series: p.Packed, Scraped: p.Count, Kept: p.Count}}}
}

// serve sets the page of a node's exporter. It is down with an empty one.
func (s *site) serve(node futago.FacilityID, text string) {
	s.serveFunc(node, func() string { return text })
}

func (s *site) serveFunc(node futago.FacilityID, text func() string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pages[node] = text
}

func (s *site) start(nodes ...futago.FacilityID) {
	s.AddNodes(append(nodes, "rules")...)
	for _, node := range nodes {
		s.Set(monitoring.Monitors, `{"name":"scrape-%s","on":%[1]q,"every":"15s","scrape":{"job":"node","url":"http://%[1]s:9100/metrics"}}`, node)
	}
}

func (s *site) rule(name, query, more string) {
	s.Set(monitoring.Monitors, `{"name":%q,"on":"rules","every":"15s","allow_empty":true,"promql":{"all_nodes":true,"query":%q,"labels":{"k":"v"}%s}}`, name, query, more)
}

// failover replaces the leader, unless the story is calm.
func (s *site) failover() {
	if s.disturbed {
		s.Restart(s.Leader().Env.Member)
	}
}

// notices omits a message that a new leader has repeated with its ID.
func (s *site) notices(name string) (list []alert.Notice) {
	seen := map[string]bool{}
	for _, m := range s.ops.Accepted() {
		for _, n := range m.Alerts {
			if n.Name == name && !seen[m.ID] {
				list = append(list, n)
			}
		}
		seen[m.ID] = true
	}
	return list
}

// expect waits, and then compares all that the channel has heard of a rule.
func (s *site) expect(wait time.Duration, name, want string) {
	s.Helper()
	time.Sleep(wait)
	var got []string
	for _, n := range s.notices(name) {
		label := string(n.Label())
		if n.NoData {
			label = "no-data"
		}
		got = append(got, strings.TrimPrefix(n.Node+":"+label, "rules:"))
	}
	if strings.Join(got, " ") != want {
		s.Errorf("%s: got %q, want %q", name, got, want)
	}
}

// open returns the open alert of a rule on a node.
func (s *site) open(name, node string) alert.Alert {
	s.Helper()
	list := s.Alerts(alert.Query{Name: name})
	i := slices.IndexFunc(list, func(a alert.Alert) bool { return a.Node == node })
	if i < 0 {
		s.Fatalf("%s has no alert on %s: %+v", name, node, list)
	}
	return list[i]
}

func (s *site) says(name, node, want string) {
	s.Helper()
	got := s.open(name, node).Message
	if !strings.Contains(got, want) {
		s.Errorf("%s on %s says %q, want %q in it", name, node, got, want)
	}
}

// An alert about a service follows its query, although one of its hosts stays down.
func TestSimPromotionEndsTheAlert(t *testing.T) {
	play(t, func(s *site) {
		s.serve("db1", `db_is_primary{cluster="shop"} 1`)
		s.serve("db2", `db_is_primary{cluster="shop"} 0`)
		s.start("db1", "db2")
		s.rule("NoPrimary", "max by (cluster) (db_is_primary) < 1", "")
		s.rule("NoPrimaryAbsent", "absent(db_is_primary == 1)", "")
		both := func(wait time.Duration, want string) {
			s.Helper()
			s.expect(wait, "NoPrimary", want)
			s.expect(0, "NoPrimaryAbsent", want)
		}
		both(20*time.Second, "")
		s.serve("db1", "")
		s.failover()
		both(page, "critical")
		s.serve("db2", `db_is_primary{cluster="shop"} 1`)
		both(page, "critical ok")
		s.failover()
		s.serve("db2", `db_is_primary{cluster="shop"} 0`)
		both(page, "critical ok critical")
	})
}

func TestSimFailedTargetHidesNoOtherFault(t *testing.T) {
	play(t, func(s *site) {
		s.serve("n1", `raid_failed{md="0"} 1`)
		s.serve("n2", `raid_failed{md="0"} 0`)
		s.start("n1", "n2")
		s.rule("Raid", "raid_failed > 0", "")
		s.expect(page, "Raid", "n1:critical")
		s.serve("n1", "")
		s.expect(page, "Raid", "n1:critical n1:no-data")
		s.says("Raid", "n1", "cannot be scraped, so the alert stays open until it answers or is removed")
		s.failover()
		s.serve("n2", `raid_failed{md="0"} 1`)
		s.expect(page, "Raid", "n1:critical n1:no-data n2:critical")

		s.serve("n1", `raid_failed{md="1"} 1`) // it returns with another fault
		s.expect(page, "Raid", "n1:critical n1:no-data n2:critical n1:critical")
		held := slices.ContainsFunc(s.Alerts(alert.Query{Name: "Raid"}), func(a alert.Alert) bool { return strings.Contains(a.Message, "cannot end before") })
		if !held {
			s.Errorf("no alert says that it is held: %+v", s.Alerts(alert.Query{Name: "Raid"}))
		}
		s.expect(2*time.Minute, "Raid", "n1:critical n1:no-data n2:critical n1:critical n1:ok")
	})
}

func TestSimHeldAlertIsResolvedOrRemoved(t *testing.T) {
	play(t, func(s *site) {
		s.serve("n1", "raid_failed 1\nfan_failed 1\n")
		s.start("n1")
		s.rule("Raid", "raid_failed > 0", "")
		s.rule("Fan", "fan_failed > 0", "")
		s.rule("Down", "up == 0", "")
		time.Sleep(page)
		s.serve("n1", "")
		s.expect(page, "Raid", "n1:critical n1:no-data")
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{s.open("Raid", "n1").ID}})
		s.failover()
		s.expect(page, "Raid", "n1:critical n1:no-data n1:closed")
		s.Remove(monitoring.Monitors, "scrape-n1")
		if s.disturbed {
			time.Sleep(90 * time.Second)
		}
		s.expect(page, "Fan", "n1:critical n1:no-data n1:removed")
		s.expect(0, "Down", "n1:critical n1:removed")
		s.expect(0, "Raid", "n1:critical n1:no-data n1:closed")
	})
}

// The orders stop while the managers are down, and everything else stays as it was.
func TestSimOutageHidesNoFault(t *testing.T) {
	play(t, func(s *site) {
		shop := func(ordered func() time.Time) func() string {
			return func() string {
				seconds := func(t time.Time) float64 { return t.Sub(tasktest.Epoch).Seconds() }
				return fmt.Sprintf("orders_total %f\nerrors_total %f\nlast_success %d\n", 10*seconds(ordered()), 2*seconds(time.Now()), time.Now().Unix())
			}
		}
		s.serveFunc("shop", shop(time.Now))
		s.start("shop")
		time.Sleep(2 * time.Minute)
		s.Set(monitoring.Monitors, `{"name":"orders","on":"rules","every":"15s","allow_empty":true,"promql":{"all_nodes":true,"record":"job:orders:rate2m","query":"sum by (job) (rate(orders_total[2m]))"}}`)
		s.rule("OrdersLow", "job:orders:rate2m < 3", "")
		s.rule("Errors", "rate(errors_total[1m]) > 1", "")
		s.rule("LongErrors", "rate(errors_total[1m]) > 1", `,"for":"150s"`)
		s.rule("Stale", "time() - last_success > 60", "")
		s.expect(20*time.Second, "Errors", "shop:critical")
		stopped := time.Now()
		s.serveFunc("shop", shop(func() time.Time { return stopped }))
		s.Outage(90 * time.Second)
		time.Sleep(10 * time.Second)
		s.says("Errors", "shop", "the leader has just started or resumed, so it cannot end before")
		s.failover()
		s.expect(50*time.Second, "OrdersLow", "critical")
		s.expect(0, "LongErrors", "shop:critical")
		s.expect(80*time.Second, "Errors", "shop:critical")
		s.expect(0, "Stale", "")
	})
}

// A host that was paused has seen no time pass, except that its clock has jumped.
func TestSimPauseIsAnOutage(t *testing.T) {
	play(t, func(s *site) {
		s.serve("n1", "load 9\nraid_failed 0\n")
		s.start("n1")
		s.rule("Load", "load > 5", "")
		s.rule("Raid", "raid_failed > 0", "")
		s.expect(130*time.Second, "Load", "n1:critical")
		s.StepClock(tasktest.A, 30*time.Second)
		s.StepClock(tasktest.B, 30*time.Second)
		s.serve("n1", "load 0\nraid_failed 1\n")
		s.failover()
		s.expect(page, "Raid", "n1:critical")
		s.expect(time.Minute, "Load", "n1:critical")
		s.expect(time.Minute, "Load", "n1:critical n1:ok")
	})
}

func TestSimDroppedSamplesHideNoFault(t *testing.T) {
	play(t, func(s *site) {
		var flood strings.Builder
		for i := range 200 {
			fmt.Fprintf(&flood, "depth{id=\"%d\"} 1\n", i)
		}
		s.Set(retention.Policies, `{"name":"default","metrics":{"max_series":100}}`)
		s.serve("n1", "depth 1\n"+flood.String())
		s.start("n1")
		s.rule("Deep", "depth > 5", "")
		s.expect(page, "Deep", "no-data")
		s.says("Deep", "rules", "no data until they have left its range")
		s.failover()
		s.serve("n1", "depth 9\n"+flood.String())
		s.expect(page, "Deep", "no-data n1:critical")
	})
}

// A problem that is gone while its alert is held, and then returns, is a new fault.
func TestSimReturnDuringAHoldEndsTheAcknowledgement(t *testing.T) {
	play(t, func(s *site) {
		s.serve("n1", "raid_failed 1\nfan_failed 1\n")
		s.start("n1")
		s.rule("Raid", "raid_failed > 0", "")
		s.rule("Fan", "fan_failed > 0", "")
		s.expect(page, "Raid", "n1:critical")
		s.Operate(alert.Operation{Action: alert.ActionAck, IDs: []uint64{s.open("Raid", "n1").ID, s.open("Fan", "n1").ID}})
		s.failover()
		s.serve("n1", "raid_failed 0\nfan_failed 1\n")
		s.Outage(10 * time.Second)
		time.Sleep(time.Minute)
		before := len(s.notices("Raid"))
		s.serve("n1", "raid_failed 1\nfan_failed 1\n")
		time.Sleep(page)
		if s.open("Raid", "n1").Ack != nil || len(s.notices("Raid")) == before {
			s.Errorf("the second failure was not sent: %+v", s.open("Raid", "n1"))
		}
		if s.open("Fan", "n1").Ack == nil {
			s.Error("a lasting fault has lost its acknowledgement")
		}
	})
}

// A switchover loses no samples, so the queries continue at once, although a round of scrapes takes long.
func TestSimSwitchoverHidesNoShortFault(t *testing.T) {
	tasktest.Run(t, func(sim *tasktest.Sim) {
		s := &site{Sim: sim, ops: sim.RouteAll(), pages: map[futago.FacilityID]func() string{}}
		s.OnCheck(s.scrape)
		s.serve("n1", "raid_failed 1\nfan_failed 0\n")
		s.serve(hanging, "")
		s.start("n1", hanging)
		s.Set(monitoring.Monitors, `{"name":"scrape-hanging","on":"hanging","every":"1m","timeout":"50s","scrape":{"job":"node","url":"http://hanging:9100/metrics"}}`)
		s.rule("Raid", "raid_failed > 0", "")
		s.rule("Fan", "fan_failed > 0", "")
		s.expect(2*time.Minute, "Raid", "n1:critical")
		s.Operate(alert.Operation{Action: alert.ActionAck, IDs: []uint64{s.open("Raid", "n1").ID}})
		time.Sleep(time.Second)

		s.serve("n1", "raid_failed 0\nfan_failed 1\n")
		s.Transfer()
		time.Sleep(14 * time.Second)
		s.serve("n1", "raid_failed 1\nfan_failed 0\n")
		s.expect(time.Minute, "Fan", "n1:critical n1:ok")
		s.expect(0, "Raid", "n1:critical n1:critical")
		if s.open("Raid", "n1").Ack != nil {
			s.Error("the second failure is still acknowledged")
		}
	})
}

// A cause whose exporter has died keeps withholding what it has withheld, and inhibits no new fault.
func TestSimHeldCauseInhibitsNothingNew(t *testing.T) {
	play(t, func(s *site) {
		s.serve("n1", "raid_failed 1")
		s.serve("n2", "hot 0")
		s.serve("n3", "hot 0")
		s.start("n1", "n2", "n3")
		s.Set(alert.Dependencies, `{"name":"d","cause":{"alertname":"Raid"},"labels":{"alertname":"Hot"},"equal":["k"],"inhibit":true,"wait":"0s"}`)
		s.rule("Raid", "raid_failed > 0", "")
		s.rule("Hot", "hot > 0", "")
		s.expect(page, "Raid", "n1:critical")
		s.serve("n2", "hot 1")
		s.expect(page, "Hot", "")
		s.serve("n1", "")
		s.expect(page, "Raid", "n1:critical n1:no-data")
		s.failover()
		s.serve("n3", "hot 1")
		s.expect(page, "Hot", "n3:critical")
	})
}
