package agent

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/netip"
	"slices"
	"testing"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/agent/runs"
	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
)

// refusing managers grant no start.
type refusing struct{ asked chan string }

func (r refusing) Send(_ context.Context, path string, _, _ any) error {
	r.asked <- path
	return futago.Errorf(futago.CodeConflict, "no")
}

// Orders that come to a host whose address has gone are left to the host that has it.
func TestAgent_LeavesOrdersOfAnAddressThatHasMoved(t *testing.T) {
	dir := t.TempDir()
	j, err := journal.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	m := refusing{make(chan string, 10)}
	ctx, cancel := context.WithCancel(t.Context())
	a := agent{log: slog.New(slog.DiscardHandler)}
	if a.runs, err = runs.New(ctx, runs.Options{Journal: j, Dir: dir, Managers: m, Most: 1, Logger: a.log}); err != nil {
		t.Fatal(err)
	}
	now := lookAtHost("h")
	was := now
	was.addresses = append(slices.Clone(now.addresses), netip.MustParseAddr("192.0.2.1"))
	if a.files, err = watch.New(ctx, watch.Options{Dir: dir, Managers: m, Logger: a.log}); err != nil {
		t.Fatal(err)
	}
	o := &polls.Answer{Topics: []json.RawMessage{[]byte(`{"number":"1","facility":"X","run":{"run":"r"}}`)}}
	if taken := a.take(was, o); taken != polls.Left || a.runs.Counts().Waiting+len(a.runs.Names()) > 0 {
		t.Errorf("taken: %v", a.runs.Names())
	}
	if taken := a.take(now, o); taken != polls.New {
		t.Errorf("taken: %v", taken)
	}
	if path := <-m.asked; path != "/agent/v1/runs/start" {
		t.Errorf("asked for %s", path)
	}
	cancel()
	a.runs.Wait()
	a.files.Wait()
}
