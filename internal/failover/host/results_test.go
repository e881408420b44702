package host

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

type fixedResults []futago.CheckStatus

func (r fixedResults) Statuses() []futago.CheckStatus { return r }

func TestMonitorResults_LatestMessage(t *testing.T) {
	for want, latest := range map[string]futago.CheckStatus{
		"exit status 1": {Name: "app", State: futago.CheckFailing, Detail: "exit status 1"},
		"timeout":       {Name: "app", State: futago.CheckOK}, // the recovery is not observed yet
	} {
		g := group{monitors: []futago.CheckStatus{{Name: "app", State: futago.CheckFailing, Detail: "timeout"}}, checks: fixedResults{latest}}
		if got := g.monitorResults()[0]; got.State != futago.CheckFailing || got.Detail != want {
			t.Errorf("got %+v, want failing with %q", got, want)
		}
	}
}
