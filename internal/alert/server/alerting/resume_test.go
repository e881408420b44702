package alerting_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimPassedTestEndsALongPause(t *testing.T) {
	for _, asDraft := range []bool{false, true} {
		t.Run(fmt.Sprint("draft ", asDraft), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				ops.OnMessage(func(header http.Header, _ alert.Message) int {
					header.Set("Retry-After", "3600")
					return http.StatusTooManyRequests
				})
				raise(s, problem("1", alert.Critical))
				time.Sleep(time.Minute)
				ops.OnMessage(nil)
				var draft []byte
				if asDraft {
					stored, err := s.Services().Objects.GetObject(s.Context(), notify.Channels, "ops")
					s.Must(err)
					draft = stored.Value
				}
				s.Must(s.StandbyServices().Alerts.TestChannel(s.Context(), tasktest.Actor(), "ops", draft))
				time.Sleep(5 * time.Second)
				list, err := s.Services().Alerts.ChannelStatus(s.Context())
				s.Must(err)
				if len(ops.Notices("port")) != 1 || list[0].State != alert.ChannelOK {
					s.Errorf("as a draft: %t; got %+v and %+v", asDraft, ops.Accepted(), list)
				}
			})
		})
	}
}

func TestSimUpgradeResendsAbandonedAlerts(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		ops.OnMessage(func(_ http.Header, m alert.Message) int {
			if m.Alerts[0].Key == "lost" {
				return http.StatusBadRequest
			}
			return http.StatusOK
		})
		for _, key := range []string{"lost", "taken"} {
			raise(s, problem(key, alert.Critical))
			time.Sleep(time.Minute)
		}
		ops.OnMessage(nil)
		time.Sleep(10 * time.Minute)
		before := len(ops.Notices("port"))
		s.Must(alerting.ResendAbandoned.Run(s.Context(), task.Migrating{Env: s.Leader().Env, Replica: s.Replica()}))
		time.Sleep(time.Minute)
		if got := ops.Notices("port"); before != 1 || len(got) != 2 || got[1].Key != "lost" {
			s.Errorf("%d arrived before the upgrade, and then %+v", before, got)
		}
	})
}
