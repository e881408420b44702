package alerting_test

import (
	"testing"

	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

func TestSimReplacedTokenSurvivesAFailover(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		tokens := func() alerting.Tokens { return alerting.Tokens{Env: s.Leader().Env, Keys: replicatest.Keys{}} }
		stored := tokens().Replace(s.Context(), "configured", "newest")
		s.Kill(tasktest.A)
		got := tokens().Newest(s.Context(), "configured")
		if !stored || got != "newest" || tokens().Newest(s.Context(), "edited") != "" {
			s.Errorf("got %q, want the successor of only the configured token", got)
		}
	})
}
