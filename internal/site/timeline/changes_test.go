package timeline

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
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
	if part := page.Entries[1].Parts[nodes-1]; Diff(*part.Change) == nil || part.Edit.Verb != Changed {
		t.Errorf("the last change is %+v", part)
	}
}

func TestTriggerConcernsTheNodesOfItsUnit(t *testing.T) {
	added := func(name, unit, rest string) access.Change {
		return access.Change{Object: "triggers/" + name, After: fmt.Appendf(nil, `{"name":%q,"start":{"unit":%q},%s}`, name, unit, rest)}
	}
	const nightly = `"schedule":{"cron":"0 3 * * *"}`
	s := withAudit(site(), access.Entry{At: noon.Add(-time.Minute), Changes: []access.Change{
		added("own", "backup", nightly), added("other", "tidy", nightly), added("files", "tidy", `"file":{"on":"WEB","path":"/in"}`),
	}})
	s.Units = func(_ context.Context, within record.Range) (heads []futago.JobUnitHead, _ error) {
		if slices.Contains(within.Referring, record.Key{Class: resource.ClassFacility, Name: "WEB"}) {
			heads = []futago.JobUnitHead{{ID: "backup"}}
		}
		return heads, nil
	}
	for on, want := range map[futago.FacilityID]string{"web1": "[files own]", "db1": "[]", "": "[files other own]"} {
		var got []string
		for _, e := range read(t, s, Query{On: on}).Entries {
			got = append(got, strings.TrimPrefix(e.Subject, "triggers/"))
		}
		if fmt.Sprint(slices.Sorted(slices.Values(got))) != want {
			t.Errorf("on %q: got %v, want %s", on, got, want)
		}
	}
}
