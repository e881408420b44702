package clusteralerts_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimRejectedPasswordRestsAcrossFailovers(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var logins atomic.Int32
		s.OnCheck(func(ctx context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
			attempt, err := signin.Begin(ctx, signin.Login{Protocol: "SSH", User: "batch", Password: "outdated", Host: string(n.ID)})
			if err == nil {
				logins.Add(1)
				err = attempt.End(errors.New("wrong password"), true)
			}
			return monitoring.Unknown(err.Error())
		})
		ops := s.RouteAll()
		s.AddNodes("n1", "n2", "n3", "n4", "n5")
		s.Set(monitoring.Monitors, `{"name":"login","on":"linux","every":"5s","http":{"url":"http://web.test/"}}`)
		for failovers := range int32(3) {
			time.Sleep(20 * time.Second)
			if logins.Load() != 3+failovers {
				s.Fatalf("%d logins after %d failovers", logins.Load(), failovers)
			}
			s.Restart(s.Leader().Env.Member)
		}
		wantNotices(s, ops, "credentials-rejected", "critical")
	})
}
