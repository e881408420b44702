package host

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/verdict"
	"github.com/futago/futago/internal/futago"
)

func TestVerdict_OnlyTheReportedPhaseWaits(t *testing.T) {
	s := newSite(t)
	s.lease *= 30
	h, _ := s.start(nil)
	order := run(1, files(0, s.service("mon"), s.service("next", "mon")))
	order.Checked = []string{"mon"}
	s.orders(order)
	want := func(phase futago.GroupPhase, state verdict.State) {
		t.Helper()
		s.until(string(phase)+" with the verdict "+string(state), func() bool {
			on := s.on("files")
			started := len(on.Resources) == 2 && on.Resources[1].Phase == futago.GroupRunning
			return started && on.Phase == phase && on.Resources[0].Verdict == string(state)
		})
	}
	want(futago.GroupStarting, verdict.Expected)

	path := filepath.Join(h.o.Dir, "files+mon.verdict")
	t.Setenv(verdict.Variable, path)
	slot := verdict.Claim()
	want(futago.GroupStarting, verdict.Checking)
	slot.Set(verdict.Paused)
	want(futago.GroupRunning, verdict.Paused)
	slot.Release()

	// The script no longer starts the command.
	if err := os.Truncate(path, 0); err != nil {
		t.Fatal(err)
	}
	g := h.group("files")
	g.mu.Lock()
	g.members[0].on.Since = time.Now().Add(-commandPatience)
	g.mu.Unlock()
	g.poke()
	want(futago.GroupRunning, verdict.Absent)
}
