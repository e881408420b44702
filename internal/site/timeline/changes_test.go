package timeline

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
)

func TestLargeImportsEndAPageOfRequests(t *testing.T) {
	const imports, nodes = 5, maxParts / 2
	changes := make([]access.Change, nodes)
	for i := range changes {
		changes[i] = access.Change{Object: fmt.Sprint("nodes/n", i), Before: json.RawMessage(`{"name":"a"}`), After: json.RawMessage(`{"name":"b"}`)}
	}
	s := site()
	s.Shown = func(c access.Change) (access.Change, bool) { return c, true }
	s.Audit = func(context.Context, access.Query) (page access.Page, _ error) {
		for i := range imports {
			page.Entries = append(page.Entries, access.Entry{At: noon.Add(-time.Duration(i+1) * time.Minute), Changes: changes})
		}
		return page, nil
	}
	page := read(t, s, Query{ByRequest: true})
	if len(page.Entries) != 2 || !page.Older.Equal(page.Entries[1].At) {
		t.Fatalf("the page has %d requests, and continues at %s", len(page.Entries), page.Older)
	}
	if part := page.Entries[1].Parts[nodes-1]; part.Diff == nil || part.Edit.Verb != Changed {
		t.Errorf("the last change is %+v", part)
	}
}
