package groupdef

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestOrderJudge(t *testing.T) {
	move, start := Order{futago.GroupVerbMove, "b", 5}, Order{futago.GroupVerbStart, "", 5}
	stop := Order{futago.GroupVerbStop, "", 5}
	for name, c := range map[string]struct {
		order   Order
		state   futago.GroupState
		inPhase time.Duration
		want    futago.OperationOutcome
	}{
		"a standby lacks the order": {move, futago.GroupState{Step: 4, Wanted: true, Host: "a"}, 0, futago.OutcomeRunning},
		"it is leaving":             {move, futago.GroupState{Step: 5, Wanted: true, Host: "a", To: "b", Leaving: true}, time.Hour, futago.OutcomeRunning},
		"it has moved":              {move, futago.GroupState{Step: 7, Wanted: true, Host: "b"}, 0, futago.OutcomeSucceeded},
		"it has fallen back":        {move, futago.GroupState{Step: 9, Wanted: true, Host: "a"}, 0, futago.OutcomeFailed},
		"it was stopped meanwhile":  {move, futago.GroupState{Step: 9}, 0, futago.OutcomeFailed},
		"any host will do":          {start, futago.GroupState{Step: 6, Wanted: true, Host: "a"}, 0, futago.OutcomeSucceeded},
		"a host may still come":     {start, futago.GroupState{Step: 5, Wanted: true}, 0, futago.OutcomeRunning},
		"no host can run it":        {start, futago.GroupState{Step: 5, Wanted: true}, time.Minute, futago.OutcomeNeedsPerson},
		"it is stopping":            {stop, futago.GroupState{Step: 5, Host: "a", Leaving: true}, 0, futago.OutcomeRunning},
		"it has stopped":            {stop, futago.GroupState{Step: 6}, 0, futago.OutcomeSucceeded},
		"it was started meanwhile":  {stop, futago.GroupState{Step: 8, Wanted: true, Host: "a"}, 0, futago.OutcomeFailed},
	} {
		on := futago.GroupOnHostStatus{Host: c.state.Host, HeardAt: time.Now(), Phase: futago.GroupRunning}
		g := futago.GroupStatus{State: c.state, On: []futago.GroupOnHostStatus{on}}
		got := c.order.Judge(&g, c.inPhase)
		if got.Outcome != c.want || got.Outcome == futago.OutcomeFailed && got.OutcomeReason == "" {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}

func TestUnprovenMonitors(t *testing.T) {
	on := futago.GroupOnHostStatus{
		Host: "b", HeardAt: time.Now(),
		Monitors: []futago.CheckStatus{{Name: "good", State: futago.CheckOK}, {Name: "retrying", State: futago.CheckOK, Detail: "refused"}},
	}
	g := futago.GroupStatus{
		State: futago.GroupState{Host: "b", Paused: []string{"paused"}}, On: []futago.GroupOnHostStatus{on},
		Monitors: []futago.GroupMonitor{{Name: "good"}, {Name: "retrying"}, {Name: "paused"}, {Name: "new"}},
	}
	if got := fmt.Sprint(unprovenMonitors(&g)); got != "[retrying new]" {
		t.Error(got)
	}
}

func TestOldestOrderIsForgotten(t *testing.T) {
	var s futago.GroupState
	for step := range uint64(maxOperations + 1) {
		Order{Verb: futago.GroupVerbMove, Step: step}.Begin(&s)
	}
	if len(s.Operations) != maxOperations || !(Order{Step: 0}).IsForgotten(&s) || (Order{Step: 1}).IsForgotten(&s) {
		t.Errorf("got %+v", s.Operations)
	}
}
