package clusteralerts

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

func TestSingleHostRaisesNoAlert(t *testing.T) {
	w := &watch{alerts: task.NewAlerts(nil, redundancy)}
	st := futago.ClusterStatus{Redundancy: futago.RedundancyNoSpare}
	for want, f := range []*futago.Fact{clusterfact.SingleHost.New(), clusterfact.CheckFails.New("disk", "a", "noon", fact.Sentence("slow"))} {
		clusterfact.Add(&st, f)
		w.redundancy(st, time.Now())
		w.redundancy(st, time.Now().Add(time.Hour))
		if len(w.alerts.Open(redundancy)) != want {
			t.Errorf("want %d alerts with %q", want, st.Findings)
		}
	}
}
