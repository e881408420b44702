package monitors

import (
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
)

func TestJobOutputEndsWithTheWorstItem(t *testing.T) {
	out := jobOutput([]monitoring.Verdict{{Key: "/", Priority: alert.Unknown}, {Key: "/run", Priority: alert.OK}, {Key: "RAM", Priority: alert.OK}})
	if got := string(out.Tail); got != "/run ok\nRAM ok\n/ unknown\n" {
		t.Errorf("got %q", got)
	}
}
