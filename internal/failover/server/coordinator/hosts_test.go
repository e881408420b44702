package coordinator

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
)

func TestOnlyAnUnsharedNetworkFaultCounts(t *testing.T) {
	failing := []string{selfcheck.Network}
	for name, c := range map[string]struct {
		own    futago.CheckStatus
		peer   []string
		blamed futago.MemberID
	}{
		"own":                {futago.CheckStatus{State: futago.CheckFailing, Detail: "lost", Switch: true}, nil, "a"},
		"peer":               {futago.CheckStatus{State: futago.CheckOK, Switch: true}, failing, "b"},
		"shared":             {futago.CheckStatus{State: futago.CheckFailing, Detail: "lost"}, failing, ""},
		"about to be shared": {futago.CheckStatus{State: futago.CheckOK, Detail: "lost", Switch: true}, failing, ""},
	} {
		c.own.Name = selfcheck.Network
		var h hostConditions
		h.update("a", futago.HostStatus{Checks: []futago.CheckStatus{c.own}, PeerFailing: c.peer, PeerRuns: true}, nil, time.Now())
		for id, host := range h.of {
			if host.NetworkFault.IsZero() == (id == c.blamed) {
				t.Errorf("%s: host %s is %+v, want only %q blamed", name, id, host, c.blamed)
			}
		}
	}
}

func TestForcedStopRaisesAnAlert(t *testing.T) {
	cause := fact.Output("exit 1")
	for step, want := range map[*futago.Fact]string{
		groupfact.StoppedByForce.New("db", "a", cause):                  groupStop,
		groupfact.Starts.New("b", groupfact.StopForced.New("a", cause)): groupStop,
		groupfact.Starts.New("b", groupfact.HasStopped.New("a")):        "",
	} {
		got := failedStop(groupfact.Report.New("files", step)).Name
		if got != want {
			t.Errorf("%s: got alert %q, want %q", fact.Text(step), got, want)
		}
	}
}
