package monitoring_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
)

// nights checks one shipped monitor at its interval, on a clock of its own.
type nights struct {
	t      *testing.T
	policy *monitoring.Policy
	state  monitoring.State
}

func newNights(t *testing.T, template, monitor string) *nights {
	for _, m := range templates.Lookup(templates.All(nil), template).Monitors {
		if m.Name == monitor {
			return &nights{t, monitoring.NewPolicy(&m.Monitor), monitoring.State{At: time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC)}}
		}
	}
	t.Fatalf("%s has no monitor %s", template, monitor)
	return nil
}

// play returns the changes of the first result that has any.
func (n *nights) play(length time.Duration, result func(time.Duration) monitoring.Result) (changes []monitoring.Verdict) {
	for passed := time.Duration(0); passed < length && changes == nil; passed += n.policy.Interval() {
		n.state.At = n.state.At.Add(n.policy.Interval())
		changes = n.state.Observe(n.policy, result(passed))
	}
	return changes
}

func (n *nights) quiet(length time.Duration, result func(time.Duration) monitoring.Result) {
	n.t.Helper()
	if changes := n.play(length, result); changes != nil {
		n.t.Fatalf("a false alarm at %s: %+v", n.state.At, changes)
	}
}

// tells expects a problem within three minutes, and returns it.
func (n *nights) tells(text string, result func(time.Duration) monitoring.Result) monitoring.Verdict {
	n.t.Helper()
	changes := n.play(3*time.Minute, result)
	if len(changes) != 1 || !strings.Contains(changes[0].Message, text) {
		n.t.Fatalf("got %+v, want %q", changes, text)
	}
	return changes[0]
}

func (n *nights) changeLeader() {
	memory := n.state.Memory(n.policy)
	n.state = monitoring.State{At: n.state.At}
	n.state.Remember(memory)
}

func always(items ...monitoring.Item) func(time.Duration) monitoring.Result {
	return func(time.Duration) monitoring.Result { return items }
}

func TestWeekOfBackupDisks(t *testing.T) {
	disk := func(key string, undeclared bool, used float64) monitoring.Item {
		return monitoring.Item{Key: key, Undeclared: undeclared}.With("used_percent", used)
	}
	root, data, backup := disk("/", false, 1), disk("/data", true, 1), disk("/backup", true, 1)
	n := newNights(t, "linux-host", "linux-disk")
	n.quiet(time.Minute, always(root, monitoring.Item{Key: "/never", Outcome: monitoring.Pending}))
	for range 7 {
		n.quiet(2*time.Hour, always(root, data, backup))
		n.changeLeader()
		n.quiet(22*time.Hour+time.Minute, always(root, data))
	}
	n.quiet(10*time.Minute, always(root, monitoring.Item{Key: "/data", Outcome: monitoring.Pending})) // a boot
	n.tells("/data is no longer mounted", always(root))
	n.tells("/backup is 95% full", always(root, disk("/backup", true, 95)))
}

func TestWeekOfDumpsOnAReplica(t *testing.T) {
	lag := func(seconds float64) monitoring.Item { return monitoring.Item{Key: "db0"}.With("lag_seconds", seconds) }
	paused := always(monitoring.Item{Key: "db0", Outcome: monitoring.Failed, Paused: true})
	catchesUp := func(d time.Duration) monitoring.Result { return monitoring.Result{lag(max(0, 3000-2*d.Seconds()))} }
	week := func() *nights {
		n := newNights(t, "mariadb-replication", "mariadb-replication")
		for range 7 {
			n.quiet(50*time.Minute, paused)
			n.quiet(23*time.Hour, catchesUp)
		}
		n.quiet(50*time.Minute, paused)
		return n
	}
	n := week()
	n.quiet(monitoring.ReplicaPause-50*time.Minute, paused)
	n.tells("stopped without an error since", paused)

	n = week()
	first := n.state.At.Add(n.policy.Interval())
	if v := n.tells("duplicate", always(monitoring.Item{Key: "db0", Outcome: monitoring.Failed, Message: "duplicate"})); !v.Began.Equal(first) {
		t.Errorf("the fault is dated %s, and its first check %s", v.Began, first)
	}

	n = week()
	n.quiet(5*time.Minute, always(lag(3000)))
	n.tells("Replication lag is 50 min", always(lag(3000)))
}

func TestRejectionAfterAnOutage(t *testing.T) {
	n := newNights(t, "postgresql", "postgresql-connections")
	resting := always(monitoring.Item{Outcome: monitoring.Pending, SignIn: monitoring.Denied, Message: "rests"})
	n.quiet(time.Hour, resting)
	n.tells("refused", always(monitoring.Item{Outcome: monitoring.Failed, SignIn: monitoring.Unreached, Message: "refused"}))
	if v := n.tells("rests", resting); v.Priority != "warning" {
		t.Errorf("a server that answers again is %s", v.Priority)
	}
}
