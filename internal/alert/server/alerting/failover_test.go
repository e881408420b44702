package alerting_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task/tasktest"
)

const (
	// noticeTime is how long a cluster without faults may take to notice that a node is down, and to group the alert.
	noticeTime = 12 * time.Second
	// maxBackoff is how long a message that has been failing may wait for its next attempt.
	maxBackoff = 5 * time.Minute
	rounds     = 3
	roundSteps = 10
)

// scenario is one seed of TestSimAlertsUnderFailover.
type scenario struct {
	*tasktest.Sim
	world     *world
	receivers map[string]*tasktest.Receiver
	// undo has what calm must do to restore the configuration, by what was changed.
	undo map[string]func()
	// unrouted is set once the route of the channel grouped has been removed.
	unrouted bool
}

// actions is what a step may do. One that is listed twice is twice as likely.
var actions = []func(*scenario){
	(*scenario).toggleNode, (*scenario).toggleNode, (*scenario).toggleNode,
	(*scenario).sendEvent, (*scenario).sendEvent,
	(*scenario).Disturb, (*scenario).Disturb, (*scenario).Disturb, (*scenario).changeInDoubt,
	(*scenario).changeReceiver, (*scenario).editMonitor, (*scenario).stepClock,
	(*scenario).changeReceiver, (*scenario).storm, (*scenario).silence, (*scenario).editChannel,
	(*scenario).removeMonitor, (*scenario).removeNode, (*scenario).removeRoute, (*scenario).verifyShown,
	(*scenario).spike,
}

func TestSimAlertsUnderFailover(t *testing.T) {
	tasktest.Seeds(t, 12, func(s *tasktest.Sim) {
		x := &scenario{s, newWorld(), map[string]*tasktest.Receiver{"ops": s.RouteAll(), "grouped": s.Channel("grouped")}, map[string]func(){}, false}
		x.setRoute()
		s.Set(eventrule.Rules, `{"name":"event","event":{"pattern":"event (?P<key>\\d+)"}}`)
		s.Set(eventrule.Rules, `{"name":"level","event":{"pattern":"level (?P<key>\\d+)=(?P<value>.+)"},"threshold":{"warning":30,"critical":35}}`)
		s.AddNodes(nodes...)
		s.OnCheck(x.world.check)
		x.editMonitor()
		for range rounds {
			for range roundSteps {
				actions[s.Rand.IntN(len(actions))](x)
				// Half of the steps fall among the commits that the previous one caused.
				time.Sleep(s.Within([]time.Duration{30 * time.Millisecond, 3 * time.Second}[s.Rand.IntN(2)]))
			}
			x.calm()
		}
		x.drain()
		x.verifySent()
		x.verifyShown()
		for _, a := range s.Alerts(alert.Query{Name: "event"}) {
			if a.Count != 1 {
				s.Errorf("an event was counted %d times: %+v", a.Count, a)
			}
		}
	})
}

func (x *scenario) toggleNode() { x.Note("%s", x.world.toggle(nodes[x.Rand.IntN(len(nodes))])) }

func (x *scenario) sendEvent() {
	text := x.world.event()
	x.Note("%s", text)
	x.Syslog(text)
}

// spike sends the readings of a new sensor at once, so that they fall within a group's wait.
func (x *scenario) spike() {
	readings := make([]string, 2+x.Rand.IntN(4))
	for i := range readings {
		readings[i] = []string{"10", "32", "40", "err", "-Inf"}[x.Rand.IntN(5)]
	}
	texts := x.world.sensor(readings)
	x.Note("%q", texts)
	x.Syslog(texts...)
}

// changeInDoubt has alerts change while commits have unknown outcomes, which chance alone rarely does.
func (x *scenario) changeInDoubt() {
	x.Doubt(x.Leader().Env.Member)
	x.toggleNode()
	x.sendEvent()
	time.Sleep(4 * time.Second)
}

func (x *scenario) anyChannel() string { return []string{"ops", "grouped"}[x.Rand.IntN(2)] }

func (x *scenario) changeReceiver() {
	name, mode := x.anyChannel(), x.Rand.IntN(5)
	x.Note("receiver %s is %s", name, []string{"healthy", "failing", "slow", "rate-limited", "refusing one text"}[mode])
	limit := &rateLimit{count: 3, within: 5 * time.Second}
	x.receivers[name].OnMessage([]tasktest.ReplyFunc{
		nil,
		func(http.Header, alert.Message) int { return http.StatusServiceUnavailable },
		func(http.Header, alert.Message) int { time.Sleep(2 * time.Second); return http.StatusOK },
		func(http.Header, alert.Message) int { return limit.status() },
		func(_ http.Header, m alert.Message) int {
			if slices.ContainsFunc(m.Alerts, func(n alert.Notice) bool { return n.Node == "n1" || n.Key == "2" }) {
				return http.StatusForbidden
			}
			return http.StatusOK
		},
	}[mode])
}

func (x *scenario) storm() {
	texts := make([]string, 25)
	for i := range texts {
		texts[i] = x.world.event()
	}
	x.Note("a storm up to %s", texts[len(texts)-1])
	x.Syslog(texts...)
}

func (x *scenario) silence() {
	node := nodes[x.Rand.IntN(len(nodes))]
	x.Note("silence %s", node)
	x.Set(alert.Silences, `{"name":"work","subject":{"source":"monitor","name":"port","node":%q,"key":""},"until":"2030-01-01T00:00:00Z"}`, node)
	x.undo["silence"] = func() { x.Remove(alert.Silences, "work") }
}

func (x *scenario) editChannel() {
	x.Set(notify.Channels, `{"name":%q,"webhook":{"url":"http://%[1]s.test/%d"}}`, x.anyChannel(), x.Rand.IntN(1000))
}

func (x *scenario) setRoute() {
	x.Set(alert.Routes, `{"name":"grouped","channels":["grouped"],"group_wait":"3s"}`)
}

// remove removes something until the next calm.
func (x *scenario) remove(what string, remove, restore func()) {
	if x.undo[what] == nil {
		x.Note("remove the %s", what)
		remove()
		x.undo[what] = restore
	}
}

func (x *scenario) removeRoute() {
	x.unrouted = true
	x.remove("route", func() { x.Remove(alert.Routes, "grouped") }, x.setRoute)
}

func (x *scenario) removeMonitor() {
	x.world.unwatch(nodes...)
	x.remove("monitor", func() { x.Remove(monitoring.Monitors, "port") }, x.editMonitor)
}

func (x *scenario) removeNode() {
	x.world.unwatch("n4")
	x.remove("node", func() { x.RemoveNode("n4") }, func() { x.AddNodes("n4") })
}

func (x *scenario) editMonitor() {
	x.Note("edit the monitor")
	x.Set(monitoring.Monitors, `{"name":"port","on":"linux","every":"2s","tcp":{"port":%d}}`, 1+x.Rand.IntN(1000))
}

func (x *scenario) stepClock() {
	x.StepClock([]futago.MemberID{tasktest.A, tasktest.B}[x.Rand.IntN(2)], x.Within(20*time.Second)-10*time.Second)
}

// calm gives the cluster the time to notice every node's state.
func (x *scenario) calm() {
	x.Heal()
	x.Leader()
	for _, what := range slices.Sorted(maps.Keys(x.undo)) {
		x.undo[what]()
	}
	clear(x.undo)
	time.Sleep(noticeTime)
	x.verifyShown()
	x.world.mustBeKnown()
}

// drain waits until the receivers have everything that is due, and nothing else.
func (x *scenario) drain() {
	for _, r := range x.receivers {
		r.OnMessage(nil)
	}
	outbox := func() []alert.Delivery {
		queued, err := alert.Outbox.Scan(x.Context(), x.Records(), record.Range{})
		x.Must(err)
		return queued
	}
	for start := time.Now(); len(outbox()) > 0 && time.Since(start) < maxBackoff; {
		time.Sleep(5 * time.Second)
	}
	x.Await("all notifications", func() error {
		if queued := outbox(); len(queued) > 0 {
			return fmt.Errorf("the outbox has %+v", queued)
		}
		for name, r := range x.receivers {
			if violations := x.world.judge(r.Accepted(), name == "ops" || !x.unrouted); len(violations) > 0 {
				return fmt.Errorf("channel %s: %q\nit has %+v", name, violations, r.Accepted())
			}
		}
		return nil
	})
}

// verifyShown checks that no alert shows as notified on a channel whose receiver does not have it.
func (x *scenario) verifyShown() {
	type notice struct {
		channel string
		alert   uint64
		end     bool
	}
	shown, accepted := append(x.Alerts(alert.Query{}), x.Alerts(alert.Query{Resolved: true})...), map[notice]bool{}
	for channel, r := range x.receivers {
		for _, m := range r.Accepted() {
			for _, n := range m.Alerts {
				accepted[notice{channel, n.ID, n.Priority.Closes()}] = true
			}
		}
	}
	for _, a := range shown {
		has := func(channel string, end bool) bool { return accepted[notice{channel, a.ID, end}] }
		ok := !strings.HasPrefix(a.Status(), "notified") || has("ops", false) || has("grouped", false)
		for _, n := range a.Notified {
			ok = ok && has(n.Channel, false)
		}
		for _, channel := range a.Closed {
			ok = ok && has(channel, true)
		}
		for _, o := range a.Outcomes {
			ok = ok && (o.State != alert.StateNotified || has(o.Channel, false))
		}
		if !ok {
			x.Errorf("a receiver lacks what shows as notified: %+v", a)
		}
	}
}

// verifySent checks that what is stored as delivered was accepted, and that nothing was abandoned.
func (x *scenario) verifySent() {
	sent, err := alert.Sent.Scan(x.Context(), x.Records(), record.Range{})
	x.Must(err)
	for _, d := range sent {
		accepted := slices.ContainsFunc(x.receivers[d.Channel].Accepted(), func(m tasktest.Accepted) bool { return m.ID == d.ID })
		if d.Split == nil && (!accepted || d.Error != "") {
			x.Errorf("accepted: %t, but stored as %+v", accepted, d)
		}
	}
}
