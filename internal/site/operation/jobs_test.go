package operation

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestRunThatExitsWhileBeingStoppedHasNotSucceeded(t *testing.T) {
	granted := time.Date(2027, 1, 8, 10, 0, 0, 0, time.UTC)
	stop := &futago.RunStop{At: granted.Add(time.Minute)}
	for name, c := range map[string]struct {
		stop    *futago.RunStop
		elapsed time.Duration
		skew    time.Duration
		code    int
		want    futago.OperationOutcome
	}{
		"not stopped":            {elapsed: time.Minute, want: futago.OutcomeSucceeded},
		"stopped":                {stop: stop, elapsed: time.Minute, want: futago.OutcomeNeedsPerson},
		"stopped, clock is slow": {stop: stop, elapsed: time.Minute, skew: -time.Hour, want: futago.OutcomeNeedsPerson},
		"stopped, and failed":    {stop: stop, elapsed: time.Minute, code: 1, want: futago.OutcomeFailed},
		"result is late":         {stop: stop, elapsed: time.Second, want: futago.OutcomeSucceeded},
	} {
		result := &futago.RunResult{
			End:      futago.RunExited,
			ExitCode: c.code,
			EndedAt:  granted.Add(c.elapsed + c.skew),
			Elapsed:  futago.Duration(c.elapsed),
		}
		run := futago.Run{State: futago.RunStateEnded, GrantedAt: granted, Stop: c.stop, Result: result}
		got := OfRun(&run).Outcome
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
