package alert_test

import (
	"context"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
)

// scanCounter counts the scans of live alerts.
type scanCounter struct {
	record.Reader
	scans int
}

func (c *scanCounter) Scan(ctx context.Context, class string, within record.Range) ([]record.Doc, error) {
	if class == string(alert.Live) {
		c.scans++
	}
	return c.Reader.Scan(ctx, class, within)
}

func TestListReadsOnlyTheAlertsThatChanged(t *testing.T) {
	w := newWorld(t, pingOnly)
	var changed []string
	index := alert.ArchiveIndex{LiveChanges: func(since uint64) ([]string, uint64, bool) { return changed, since + 1, true }}
	r := &scanCounter{Reader: &w.log}
	w.step("a=critical b=critical gw=critical")
	must(index.List(t.Context(), r, w.config.Nodes, alert.Query{}, nil))
	w.step("a=ok b=warning gw2=critical")
	changed, r.scans = []string{alert.DocName(1), alert.DocName(2), alert.DocName(4)}, 0
	got := ""
	for _, a := range must(index.List(t.Context(), r, w.config.Nodes, alert.Query{}, nil)).Alerts {
		got += a.Node + "=" + string(a.Priority) + " "
	}
	if got != "gw2=critical gw=critical b=warning " || r.scans > 0 {
		t.Errorf("got %q after %d scans", got, r.scans)
	}
}
