package timeline

import (
	"context"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

// The oldest alert, which is last in the list, has the newest entry.
func TestManyAlertsCostAboutOnePage(t *testing.T) {
	const count = 2000
	var b record.Batch
	for id := uint64(1); id <= count; id++ {
		a := alert.Alert{ID: id, Priority: alert.Warning, Since: noon.Add(time.Duration(id)*time.Second - time.Hour)}
		a.History = []alert.Entry{{At: a.Since, Priority: a.Priority}}
		if id == 1 {
			a.History = append(a.History, alert.Entry{At: noon, Request: "comment"})
		}
		if err := alert.Live.Put(&b, alert.DocName(id), a); err != nil {
			t.Fatal(err)
		}
	}
	var log recordtest.Memory
	if err := log.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	s := site()
	listed := 0
	s.Alerts = func(ctx context.Context, q alert.Query) (alert.Page, error) {
		page, err := new(alert.ArchiveIndex).List(ctx, &log, s.Nodes, q, nil)
		listed += len(page.Alerts)
		return page, err
	}
	first := read(t, s, Query{})
	if listed > futago.MaxPage+1 {
		t.Errorf("read %d alerts, want one page and the oldest", listed)
	}
	if len(first.Entries) != defaultLimit || first.Entries[0].Alert != 1 {
		t.Fatalf("got %+v, want a full page that begins with the comment", first.Entries)
	}
	second := read(t, s, Query{To: first.Older.Format(time.RFC3339)})
	for i, e := range append(first.Entries[1:], second.Entries...) {
		if e.Alert != uint64(count-i) {
			t.Fatalf("entry %d is of alert %d, want %d", i+1, e.Alert, count-i)
		}
	}
	if second.Older.IsZero() || second.Incomplete != nil {
		t.Errorf("the second page ends at %v and lacks %v, want a whole page and a further one", second.Older, second.Incomplete)
	}
}
