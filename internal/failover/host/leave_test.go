package host

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// Without the report of the completed stop, the other host would have to wait for the lease.
func TestLeavingHostWaitsUntilItsStopIsHeard(t *testing.T) {
	for phase, want := range map[futago.GroupPhase]bool{futago.GroupStopping: false, futago.GroupStopped: true} {
		var h Host
		report := futago.GroupReport{Leaving: true, Groups: []futago.GroupOnHost{{Group: "files", Phase: phase}}}
		h.finish(&report, &futago.GroupOrders{})
		if h.final.gone != want {
			t.Errorf("the leader has heard %s: may exit %t, want %t", phase, h.final.gone, want)
		}
	}
}

// A shutdown keeps systemd busy. Its late answer must not be taken for a restart of the service.
func TestEndingServiceAwaitsSlowSystemd(t *testing.T) {
	dir := t.TempDir()
	script := fmt.Sprintf("#!/bin/sh\nsleep %g\necho 1 %s stop running\n", askTime.Seconds()+0.1, Unit)
	if err := os.WriteFile(filepath.Join(dir, "systemctl"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	if !ends(t.Context()) {
		t.Error("the groups are left running")
	}
}
