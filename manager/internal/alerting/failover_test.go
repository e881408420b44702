package alerting_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/eventrule"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

const (
	// noticeTime is how long a cluster without faults may take to notice that a node is down.
	noticeTime = 8 * time.Second
	rounds     = 3
	roundSteps = 8
)

// scenario is one seed of TestSimAlertsUnderFailover.
type scenario struct {
	*tasktest.Sim
	world     *world
	receivers map[string]*tasktest.Receiver
}

// actions is what a step may do. One that is listed twice is twice as likely.
var actions = []func(*scenario){
	(*scenario).toggleNode, (*scenario).toggleNode, (*scenario).toggleNode,
	(*scenario).sendEvent, (*scenario).sendEvent,
	(*scenario).Disturb, (*scenario).Disturb, (*scenario).Disturb, (*scenario).changeInDoubt,
	(*scenario).changeReceiver, (*scenario).editMonitor, (*scenario).stepClock,
}

func TestSimAlertsUnderFailover(t *testing.T) {
	tasktest.Seeds(t, 12, func(s *tasktest.Sim) {
		x := &scenario{s, newWorld(), map[string]*tasktest.Receiver{"ops": s.RouteAll(), "grouped": s.Channel("grouped")}}
		s.Set(alert.Routes, `{"name":"grouped","channels":["grouped"],"group_wait":"3s"}`)
		s.Set(eventrule.Rules, `{"name":"event","event":{"pattern":"event (?P<key>\\d+)"}}`)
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

// changeInDoubt has alerts change while commits have unknown outcomes, which chance alone rarely does.
func (x *scenario) changeInDoubt() {
	x.Doubt(x.Leader().Env.Member)
	x.toggleNode()
	x.sendEvent()
	time.Sleep(4 * time.Second)
}

func (x *scenario) changeReceiver() {
	name, mode := []string{"ops", "grouped"}[x.Rand.IntN(2)], x.Rand.IntN(3)
	x.Note("receiver %s is %s", name, []string{"healthy", "failing", "slow"}[mode])
	x.receivers[name].OnMessage([]tasktest.ReplyFunc{
		nil,
		func(http.Header, alert.Message) int { return http.StatusServiceUnavailable },
		func(http.Header, alert.Message) int { time.Sleep(2 * time.Second); return http.StatusOK },
	}[mode])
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
	time.Sleep(noticeTime)
	x.world.mustBeKnown()
}

// drain waits until the receivers have everything that is due, and nothing else.
func (x *scenario) drain() {
	for _, r := range x.receivers {
		r.OnMessage(nil)
	}
	x.Await("all notifications", func() error {
		queued, err := alert.Outbox.Scan(x.Context(), x.Records(), record.Range{})
		x.Must(err)
		if len(queued) > 0 {
			return fmt.Errorf("the outbox has %+v", queued)
		}
		for name, r := range x.receivers {
			if violations := x.world.judge(r.Accepted()); len(violations) > 0 {
				return fmt.Errorf("channel %s: %q\nit has %+v", name, violations, r.Accepted())
			}
		}
		return nil
	})
}

// verifySent checks that what is stored as delivered was accepted, and that nothing was abandoned.
func (x *scenario) verifySent() {
	sent, err := alert.Sent.Scan(x.Context(), x.Records(), record.Range{})
	x.Must(err)
	for _, d := range sent {
		accepted := slices.ContainsFunc(x.receivers[d.Channel].Accepted(), func(m tasktest.Accepted) bool { return m.ID == d.ID })
		if !accepted || d.Error != "" {
			x.Errorf("accepted: %t, but stored as %+v", accepted, d)
		}
	}
}
