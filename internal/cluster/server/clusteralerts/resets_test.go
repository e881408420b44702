package clusteralerts

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

func TestEachResetIsReportedOnce(t *testing.T) {
	w := &watch{alerts: task.NewAlerts(nil)}
	for _, at := range []int64{0, 100, 100, 0, 100, 900} { // 0: the host does not answer
		b := futago.MemberStatus{Member: "b"}
		if at > 0 {
			b.Local.Host.LastReset = futago.HostReset{At: time.Unix(at, 0), BackAt: time.Unix(at+30, 0), Cause: "group g hangs"}
		}
		w.resets(futago.ClusterStatus{Members: []futago.MemberStatus{{Member: "a"}, b}})
	}
	signals := w.alerts.Pending()
	if len(signals) != 2 || !strings.Contains(signals[0].Message, "down for 30s: group g hangs") {
		t.Errorf("got %+v, want two alerts with the downtime and the cause", signals)
	}
}
