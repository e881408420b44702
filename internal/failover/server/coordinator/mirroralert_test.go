package coordinator

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

func TestFlappingMirrorIsOneAlert(t *testing.T) {
	w := newWatch(task.NewAlerts(nil))
	var g futago.GroupStatus
	if err := json.Unmarshal([]byte(`{"name": "g", "resources": [{"drbd": {"resource": "data"}}]}`), &g); err != nil {
		t.Fatal(err)
	}
	inSync := futago.GroupOnHost{Mirror: futago.MirrorCopy{Resource: "data", Disk: mirror.UpToDate, PeerDisk: mirror.UpToDate, Connection: mirror.Connected}}
	both := []futago.GroupOnHostStatus{{Host: "a", GroupOnHost: inSync}, {Host: "b", GroupOnHost: inSync}}
	now := time.Unix(1, 0)
	pass := func(d time.Duration, reports int, outdated futago.MemberID, want alert.Priority) {
		t.Helper()
		g.On = both[:reports]
		g.State.Mirror = futago.MirrorRecord{Resource: "data", Outdated: outdated}
		for end := now.Add(d); now.Before(end); now = now.Add(statusInterval) {
			w.mirror(&g, now)
		}
		var got alert.Priority
		for _, s := range w.alerts.Pending() {
			got = s.Priority
		}
		if got != want {
			t.Fatalf("got %+v, want %q last", w.alerts.Pending(), want)
		}
	}
	pass(10*time.Second, 0, "", "") // a new leader
	pass(time.Hour, 2, "", "")
	for range 1000 {
		pass(10*time.Second, 2, "b", alert.Warning)
		pass(40*time.Second, 2, "", alert.Warning)
	}
	pass(time.Hour, 1, "", alert.Warning) // silence is no recovery
	pass(2*time.Minute, 2, "", alert.OK)
}
