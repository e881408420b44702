package calls_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimCalls(t *testing.T) {
	for name, when := range map[string]string{"period": `"period":"1m"`, "cron": `"cron":"* * * * *"`} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.AddNodes("n1")
				s.Set(monitoring.Monitors, `{"name":"backup","on":"n1","call":{%s,"grace":"10s"}}`, when)
				path, err := s.Services().Monitors.IssueCallURL(s.Context(), "backup", monitoring.CallURLRequest{})
				s.Must(err)
				call := func(signal string) error {
					return s.Services().Monitors.TakeCall(s.Context(), monitoring.CallRequest{Monitor: "backup", Node: "n1", Secret: strings.TrimPrefix(path, "/call/backup/n1/"), Signal: signal})
				}
				told := 0
				expect := func(seconds int, want ...string) {
					s.Helper()
					time.Sleep(time.Duration(seconds) * time.Second)
					got := ops.Notices("backup")[told:]
					told += len(got)
					if !slices.EqualFunc(got, want, func(n alert.Notice, text string) bool { return strings.Contains(n.Message, text) }) {
						s.Fatalf("got %+v, want %q", got, want)
					}
				}
				s.Must(call(""))
				expect(10)
				s.Outage(time.Hour)
				expect(8)
				expect(12, "has not called")
				s.Transfer()
				s.Must(call("start"))
				expect(6)
				s.Must(call("0"))
				expect(6, "success")
				s.Must(call("3"))
				expect(6, "exit code 3")
				s.Must(call(""))
				s.Must(call("start"))
				expect(17, "success", "has not ended")

				if futago.CodeOf(call("256")) != futago.CodeInvalid {
					s.Error("the exit code 256 is accepted")
				}
				for range monitoring.MaxCalls {
					_ = call("") // the last ones may already be refused
				}
				if !errors.Is(call(""), monitoring.ErrTooManyCalls) {
					s.Error("the rate has no limit")
				}
				_, err = s.Services().Monitors.IssueCallURL(s.Context(), "backup", monitoring.CallURLRequest{Renew: true})
				if err != nil || futago.CodeOf(call("")) != futago.CodeNotFound {
					s.Errorf("the old URL is not revoked: %v", err)
				}
			})
		})
	}
}

// A daily job hangs, or never calls, while the managers are unavailable within its grace.
func TestSimOutageOnlyExtendsTheGrace(t *testing.T) {
	const length = 30 * time.Second
	pause := func(s *tasktest.Sim) {
		s.StepClock(tasktest.A, length)
		s.StepClock(tasktest.B, length)
	}
	for name, outage := range map[string]func(*tasktest.Sim){
		"restart": func(s *tasktest.Sim) { s.Outage(length) },
		"pause":   pause,
		"pause and switchover": func(s *tasktest.Sim) {
			pause(s)
			time.Sleep(2 * time.Second)
			s.Transfer()
		},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.AddNodes("n1")
				due := s.Now().UTC().Add(70 * time.Second).Truncate(time.Minute)
				s.Set(monitoring.Monitors, `{"name":"missed","on":"n1","call":{"cron":"%s * * *","grace":"1m"}}`, due.Format("4 15"))
				s.Set(monitoring.Monitors, `{"name":"hung","on":"n1","call":{"period":"24h","grace":"1m"}}`)
				_, err := s.Services().Monitors.IssueCallURL(s.Context(), "missed", monitoring.CallURLRequest{})
				s.Must(err)
				path, err := s.Services().Monitors.IssueCallURL(s.Context(), "hung", monitoring.CallURLRequest{})
				s.Must(err)
				time.Sleep(due.Sub(s.Now()))
				s.Must(s.Services().Monitors.TakeCall(s.Context(), monitoring.CallRequest{Monitor: "hung", Node: "n1", Secret: strings.TrimPrefix(path, "/call/hung/n1/"), Signal: "start"}))
				time.Sleep(10 * time.Second)
				outage(s)
				until := func(d time.Duration) { time.Sleep(due.Add(time.Minute + length + d).Sub(s.Leader().Env.Now())) }
				until(-2 * time.Second)
				early := append(ops.Notices("missed"), ops.Notices("hung")...)
				if len(early) > 0 {
					s.Errorf("the grace was not extended: %+v", early)
				}
				until(15 * time.Second)
				for _, name := range []string{"missed", "hung"} {
					got := ops.Notices(name)
					if len(got) != 1 || got[0].Priority != alert.Critical || !strings.Contains(got[0].Message, "a call may have been lost") {
						s.Errorf("%s: got %+v", name, got)
					}
				}
			})
		})
	}
}
