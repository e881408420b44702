package costliest

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// TestTakeoverWithLongAlerts hands 30,000 alerts with long descriptions to the other manager.
func TestTakeoverWithLongAlerts(t *testing.T) {
	tier.Lab(t)
	c := start(t)
	c.noteStarts(t)
	const posted = `{"labels":{"alertname":"noise","id":"%d"},"annotations":{"description":"%0800[1]d"},"endsAt":%q}`
	end := time.Now().Add(time.Hour).Format(time.RFC3339)
	alerts := make([]string, 500)
	for from := 0; from < 30_000; from += len(alerts) {
		for i := range alerts {
			alerts[i] = fmt.Sprintf(posted, from+i, end)
		}
		must(t, c.Upload(t.Context(), "POST", "/api/v2/alerts", "", "application/json", []byte("["+strings.Join(alerts, ",")+"]"), nil))
	}
	c.checkSurvival(t, "the alerts")
	c.switchOver(t)
	c.readTimelines(t)
	c.checkSurvival(t, "the timelines")
}

// noteStarts records when the managers started.
func (c *cluster) noteStarts(t *testing.T) {
	t.Helper()
	c.started = map[futago.MemberID]time.Time{}
	for _, m := range c.status(t).Members {
		c.started[m.Member] = m.Local.StartedAt
	}
}

// checkSurvival fails if a manager has exited since its start was noted.
func (c *cluster) checkSurvival(t *testing.T, after string) {
	t.Helper()
	t.Logf("after %s, a has %s, and b %s", after, c.peak("a"), c.peak("b"))
	for _, m := range c.status(t).Members {
		if !m.Local.StartedAt.Equal(c.started[m.Member]) {
			t.Fatalf("manager %s has restarted or is unreachable", m.Member)
		}
	}
}

// takeOver has the standby lead after a disturbance of the leader.
func (c *cluster) takeOver(t *testing.T, disturb func(leader string)) {
	t.Helper()
	leader := c.status(t).Leader
	standby := map[futago.MemberID]futago.MemberID{"a": "b", "b": "a"}[leader]
	c.connect(t, string(standby))
	disturb(string(leader))
	await(t, "the takeover", func() bool { return c.status(t).Leader == standby })
}

func (c *cluster) switchOver(t *testing.T) {
	t.Helper()
	c.takeOver(t, func(leader string) {
		out, err := exec.CommandContext(t.Context(), rig.Binary(t), "switch", "--dir", filepath.Join(c.dir, leader)).CombinedOutput()
		if err != nil {
			t.Fatalf("futago switch: %v: %s", err, out)
		}
	})
	t.Logf("the new leader notified a trap after %s", c.probe(t))
	c.checkSurvival(t, "the switchover")
}

// killLeader returns when the killed manager is back as the standby.
func (c *cluster) killLeader(t *testing.T) {
	t.Helper()
	killed := c.status(t).Leader
	c.takeOver(t, func(leader string) {
		text, err := os.ReadFile(filepath.Join(c.dir, "manager-"+leader+".pid"))
		must(t, err)
		pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
		must(t, err)
		must(t, syscall.Kill(pid, syscall.SIGKILL))
	})
	await(t, "the killed manager", func() bool {
		time.Sleep(200 * time.Millisecond)
		for _, m := range c.status(t).Members {
			if m.Member == killed && m.Local.StartedAt.After(c.started[killed]) {
				c.started[killed] = m.Local.StartedAt
				return true
			}
		}
		return false
	})
	c.probe(t)
	c.checkSurvival(t, "the failover")
}

// readTimelines uses all slots of the timeline at once.
func (c *cluster) readTimelines(t *testing.T) {
	var readers sync.WaitGroup
	for range 4 {
		readers.Go(func() {
			var page struct{ Entries []struct{} }
			err := c.Get(t.Context(), "/api/v1/timeline", url.Values{"limit": {"200"}}, &page)
			if err != nil || len(page.Entries) < 200 {
				t.Errorf("the timeline has %d entries, want a full page; error: %v", len(page.Entries), err)
			}
		})
	}
	readers.Wait()
}
