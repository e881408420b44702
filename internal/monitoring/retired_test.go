package monitoring_test

import (
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
)

func TestResolvedContainerStaysQuietUntilItsNextFault(t *testing.T) {
	p := monitoring.NewPolicy(&monitoring.Monitor{Containers: &monitoring.Containers{}})
	s := new(monitoring.State)
	raises := func(r monitoring.Result) bool {
		for _, v := range s.Observe(p, r) {
			if v.Key == "shop" && v.Priority == alert.Critical {
				return true
			}
		}
		return false
	}
	shop := func(downSince int64) monitoring.Result {
		return monitoring.Result{{}, {Key: "shop", Outcome: monitoring.Failed, DownSince: downSince}}
	}
	resolve := func() { s.Reconcile(func(string, alert.Concern) bool { return false }) }

	if !raises(shop(1)) {
		t.Fatal("a crash raises no alert")
	}
	resolve()
	if raises(shop(1)) || raises(monitoring.Unknown("no answer")) || raises(shop(1)) {
		t.Error("the resolved alert returns")
	}
	memory := s.Memory(p)
	s = new(monitoring.State)
	s.Remember(memory)
	if raises(shop(1)) {
		t.Error("the resolved alert returns with the next leader")
	}
	if !raises(shop(2)) {
		t.Error("the next fault raises no alert")
	}
	raises(shop(0))
	resolve()
	if !raises(shop(0)) {
		t.Error("resolving hides an unhealthy container that runs")
	}
}
