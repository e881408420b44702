package alerting_test

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

var stormSize = flag.Int("storm", 400, "how many alerts TestSimStorm raises")

// rateLimit accepts a number of requests in any window.
type rateLimit struct {
	count  int
	within time.Duration

	mu       sync.Mutex
	accepted []time.Time
}

func (l *rateLimit) status() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.accepted); n >= l.count && time.Since(l.accepted[n-l.count]) < l.within {
		return http.StatusTooManyRequests
	}
	l.accepted = append(l.accepted, time.Now())
	return http.StatusAccepted
}

func raise(s *tasktest.Sim, signals ...alert.Signal) {
	for chunk := range slices.Chunk(signals, alert.MaxSignals) {
		s.Must(s.Leader().Alerts.Submit(s.Context(), alert.Input{Signals: chunk}))
	}
}

func problem(key string, p alert.Priority) alert.Signal {
	return alert.Signal{Source: alert.FromSystem, Name: "port", Key: key, Priority: p}
}

func TestSimStorm(t *testing.T) {
	for _, wait := range []string{"0s", "5s"} {
		t.Run("group_wait "+wait, func(t *testing.T) { tasktest.Run(t, func(s *tasktest.Sim) { storm(s, wait) }) })
	}
}

func storm(s *tasktest.Sim, wait string) {
	const perMinute = 120
	ops, limit, paged := s.RouteAll(), &rateLimit{count: perMinute, within: time.Minute}, make(chan alert.Notice, 2**stormSize)
	s.Serve("pager.test", func(w http.ResponseWriter, r *http.Request) {
		var e struct {
			Payload struct {
				Notice alert.Notice `json:"custom_details"`
			}
		}
		status := limit.status()
		if json.NewDecoder(r.Body).Decode(&e) == nil && status == http.StatusAccepted {
			paged <- e.Payload.Notice
		}
		w.WriteHeader(status)
	})
	s.Set(notify.Channels, `{"name":"pager","webhook":{"preset":"pagerduty","routing_key":"k","url":"http://pager.test/"}}`)
	s.Set(alert.Routes, `{"name":"pager","alerts":["port"],"channels":["pager"],"group_wait":%q}`, wait)
	signals := make([]alert.Signal, *stormSize)
	for i := range signals {
		signals[i] = problem(fmt.Sprint(i), []alert.Priority{alert.Warning, alert.Critical}[s.Rand.IntN(2)])
	}
	raise(s, signals...)
	time.Sleep(10 * time.Second)
	if len(ops.Notices("port")) != len(signals) {
		s.Errorf("the other channel has %d alerts after 10s", len(ops.Notices("port")))
	}
	s.Transfer()
	time.Sleep(time.Duration(len(signals)/perMinute)*62*time.Second + 30*time.Second)
	keys, warned := map[string]bool{}, false
	for i := range len(paged) {
		n := <-paged
		if keys[n.Key] || warned && n.Priority == alert.Critical {
			s.Fatalf("event %d is repeated or comes after a warning: %+v", i, n)
		}
		// The first minute's events leave while the storm is still being raised.
		keys[n.Key], warned = true, warned || i >= perMinute && n.Priority == alert.Warning
	}
	if len(keys) != len(signals) || len(ops.Notices("channel-failing")) > 0 {
		s.Errorf("%d of %d alerts arrived; %+v", len(keys), len(signals), ops.Notices("channel-failing"))
	}
}

// A diverged manager never opens its database, and rejoins with an empty one.
func TestSimQuorumAlarmWithoutItsDatabase(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, term := s.Channel("ops"), s.Leader()
		s.Set(alert.Routes, `{"name":"r","alerts":["no-quorum"],"channels":["ops"]}`)
		time.Sleep(3 * time.Second)
		standby := term.Env.Member.Peer()
		s.RestartWith(standby, func() (*task.Replica, error) { return nil, errors.New("diverged") })
		if n := ops.Await("no-quorum", alert.Critical); n.Key != string(standby) || !strings.Contains(n.Message, "futago recover") {
			s.Errorf("got %+v", n)
		}
		time.Sleep(time.Second)
		empty := replicatest.NewSolo(s.TB, tasktest.Epoch.Add(-time.Hour)).Replica()
		empty.Raft = term.Replica.Raft
		s.RestartWith(standby, func() (*task.Replica, error) { return empty, nil })
		ops.Await("no-quorum", alert.OK)
	})
}

func TestSimQuorumAlarmSurvivesRestart(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, boss := s.Channel("ops"), s.Channel("boss")
		s.Set(alert.Routes, `{"name":"r","alerts":["no-quorum"],"channels":["ops"],"escalate":[{"after":"20s","channels":["boss"]}]}`)
		time.Sleep(2 * time.Second)
		s.Kill(tasktest.B)
		s.Kill(tasktest.W)
		ops.Await("no-quorum", alert.Critical)
		time.Sleep(5 * time.Second)
		s.Restart(tasktest.A)
		boss.Await("no-quorum", alert.Critical)
		if d := boss.Accepted()[0].Time.Sub(ops.Accepted()[0].Time); d < 20*time.Second || d > 22*time.Second {
			s.Errorf("it escalated after %s", d)
		}
		time.Sleep(time.Second)
		s.Kill(tasktest.A)
		s.Heal()
		for _, r := range []*tasktest.Receiver{ops, boss} {
			if n := r.Await("no-quorum", alert.OK); n.EndedAt.IsZero() || n.ID != 0 || len(r.Accepted()) != 2 {
				s.Errorf("got %+v", r.Accepted())
			}
		}
	})
}

func TestSimHeartbeat(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, watchdog := s.RouteAll(), s.Channel("alive")
		s.Set(notify.Channels, `{"name":"alive","heartbeat":{"url":"http://alive.test/","every":"10s"}}`)
		expect := func(when string, want int) {
			time.Sleep(15 * time.Second)
			before := len(watchdog.Accepted())
			time.Sleep(40 * time.Second)
			if got := len(watchdog.Accepted()) - before; got > want || got < want-1 {
				s.Errorf("%d heartbeats %s, want %d", got, when, want)
			}
		}
		fail := func(http.Header, alert.Message) int { return http.StatusServiceUnavailable }
		s.Channel("team") // it is idle, and carries no channel-failing
		s.Set(alert.Routes, `{"name":"team","alerts":["other"],"channels":["team"]}`)
		expect("at first", 4)
		watchdog.OnMessage(fail)
		ops.Await("channel-failing", alert.Critical)
		watchdog.OnMessage(nil)
		ops.Await("channel-failing", alert.OK)

		ops.OnMessage(fail)
		raise(s, problem("1", alert.Critical))
		time.Sleep(time.Minute) // a shorter failure raises nothing
		expect("while nobody can be told", 0)
		ops.OnMessage(nil)
		ops.Await("port", alert.Critical)
		expect("afterwards", 4)

		ops.OnMessage(func(http.Header, alert.Message) int { return http.StatusBadRequest })
		raise(s, problem("2", alert.Critical))
		time.Sleep(time.Minute) // a shorter failure raises nothing
		expect("while the message is refused", 0)
		s.Transfer()
		expect("under the next leader", 0)
		ops.OnMessage(nil)
		raise(s, problem("3", alert.Critical))
		expect("after a delivery", 4)
		if !slices.ContainsFunc(ops.Notices("port"), func(n alert.Notice) bool { return n.Key == "2" }) {
			s.Error("the refused alert was not sent again")
		}
		s.Kill(tasktest.B)
		s.Kill(tasktest.W)
		expect("without a quorum", 0)
	})
}

func TestSimAlertmanagerIsRenewed(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var end atomic.Int64
		s.Serve("am.test", func(_ http.ResponseWriter, r *http.Request) {
			var list []struct{ EndsAt time.Time }
			if json.NewDecoder(r.Body).Decode(&list) == nil {
				end.Store(list[0].EndsAt.Unix())
			}
		})
		s.Set(notify.Channels, `{"name":"am","alertmanager":{"url":"http://am.test"}}`)
		s.Set(alert.Routes, `{"name":"r","alerts":["port"],"channels":["am"],"group_wait":"0s"}`)
		raise(s, problem("1", alert.Critical))
		for range 3 {
			time.Sleep(70 * time.Second)
			if left := time.Until(time.Unix(end.Load(), 0)); left < 230*time.Second || left > 5*time.Minute {
				s.Errorf("the alert ends in %s", left)
			}
		}
		raise(s, problem("1", alert.OK))
		time.Sleep(70 * time.Second)
		if end.Load() > time.Now().Unix() {
			s.Error("the alert was renewed after its end")
		}
	})
}

func TestSimRetryAfterClockStep(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		ops.OnMessage(func(http.Header, alert.Message) int { return http.StatusServiceUnavailable })
		raise(s, problem("1", alert.Critical))
		time.Sleep(2 * time.Second)
		s.StepClock(tasktest.A, -30*time.Minute)
		ops.OnMessage(nil)
		ops.Await("port", alert.Critical)
	})
}

func TestSimNoRepairOfWhatIsOver(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUnit(s, "{id: repair, jobs: [{id: ask, approval: {question: 'Repair?'}}]}")
		s.Set(notify.Channels, `{"name":"repair","job":{"unit":"repair"}}`)
		s.Set(alert.Routes, `{"name":"r","alerts":["port"],"channels":["repair"],"group_wait":"5s","repeat":"5s"}`)
		raise(s, problem("blip", alert.Critical), problem("lasting", alert.Critical), problem("blip", alert.OK))
		time.Sleep(20 * time.Second)
		raise(s, problem("lasting", alert.Warning))
		time.Sleep(20 * time.Second)
		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Limit: futago.MaxPage})
		if err != nil || len(page.Sessions) != 1 || page.Sessions[0].Trigger.Values["key"] != "lasting" {
			s.Errorf("got %+v, %v", page.Sessions, err)
		}
	})
}

// No other message shows that the receiver works.
func TestSimServerErrorForOneText(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.Channel("ops")
		s.Set(alert.Routes, `{"name":"r","alerts":["port"],"channels":["ops"],"group_wait":"2s"}`)
		ops.OnMessage(func(_ http.Header, m alert.Message) int {
			if slices.ContainsFunc(m.Alerts, func(n alert.Notice) bool { return n.Key == "bad" }) {
				return http.StatusInternalServerError
			}
			return http.StatusOK
		})
		raise(s, problem("a", alert.Critical), problem("bad", alert.Critical), problem("c", alert.Critical), problem("d", alert.Critical))
		time.Sleep(time.Minute)
		if len(ops.Notices("port")) != 3 {
			s.Errorf("got %+v", ops.Accepted())
		}
	})
}

func setUnit(s *tasktest.Sim, text string) {
	u, err := yamljson.ReadOne[futago.JobUnit]([]byte(text))
	s.Must(err)
	s.Must(u.Validate())
	s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
}
