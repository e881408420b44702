package integration_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
)

// A start is not complete while a slow monitor has no result.
func TestGroupStartWaitsForItsMonitor(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{Heartbeat: time.Second})
	s.StartGroups("a")
	file, mark := s.Scratch("group.yaml"), s.Scratch("checked")
	s.must(os.WriteFile(file, fmt.Appendf(nil, `name: g
hosts: [a]
resources: [{name: p, exec: {start: 'exec sleep 600', async: true}}]
monitors: [{name: slow, interval: 10s, command: {command: 'sleep 3; touch %s'}}]
`, mark), 0o600))
	s.run("a", "groups", "set", file, "--dir", s.Path("a"))
	s.run("a", "groups", "stop", "g", "--wait", "--dir", s.Path("a"))
	s.must(os.RemoveAll(mark))
	out, err := s.Run("a", "groups", "start", "g", "--wait", "--dir", s.Path("a"))
	if err != nil || strings.Contains(out, "have not passed yet") {
		t.Fatalf("%v: %s", err, out)
	}
	if _, err := os.Stat(mark); err != nil {
		t.Errorf("%s: %v", out, err)
	}
}
