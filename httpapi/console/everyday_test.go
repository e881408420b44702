package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	audit "github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/timeline"
)

func TestCompareNames(t *testing.T) {
	want := []string{"", "10.0.0.9", "10.0.0.10", "sw", "sw01", "sw1", "sw1-a", "sw2", "sw10", "sw10a2", "sw10a10", "sw99999999999999999999999", "swa"}
	for i, a := range want {
		for j, b := range want {
			if got := compareNames(a, b); cmp.Compare(got, 0) != cmp.Compare(i, j) {
				t.Errorf("compareNames(%q, %q) = %d", a, b, got)
			}
		}
	}
}

func TestActsInWords(t *testing.T) {
	change := func(object, before, after string) timeline.Entry {
		c := audit.Change{Object: object, After: json.RawMessage(after)}
		if before != "" {
			c.Before = json.RawMessage(before)
		}
		return timeline.Entry{Subject: object, Edit: timeline.EditOf(c)}
	}
	var bulk []timeline.Entry
	for i := range 100 {
		bulk = append(bulk, change(fmt.Sprint("nodes/sw", i), `{"unmanaged":""}`, `{"unmanaged":"true"}`))
	}
	const site = `{"name":"web-page","on":"web-site"%s}`
	paused := change("monitors/web-page", fmt.Sprintf(site, ""), fmt.Sprintf(site, `,"uses":[{"node":"shop","paused":true}]`))
	for want, parts := range map[string][]timeline.Entry{
		"set 100 nodes to unmanaged":                    bulk,
		"paused the checks of shop":                     {paused},
		"added node shop":                               {change("scopes/web-site", `{"nodes":""}`, `{"nodes":"shop"}`), change("nodes/shop", "", "{}"), paused},
		"resumed trigger nightly":                       {change("triggers/nightly", `{"disabled":true}`, "{}")},
		"changed monitor disk (every)":                  {change("monitors/disk", `{"every":"1m"}`, `{"every":"2m"}`)},
		"added channels chat2, chat10; added route all": {change("channels/chat10", "", "{}"), change("channels/chat2", "", "{}"), change("routes/all", "", "{}")},
	} {
		if got := formatterIn("en").act(parts); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := formatterIn("ja").act(parts); strings.Contains(got, "%!") || !strings.HasPrefix(got, "が ") {
			t.Errorf("in Japanese, %q is %q", want, got)
		}
	}
}

func TestOnlyOwnTimesAreInThePagesZone(t *testing.T) {
	const stamp = "2027-01-05 03:00:00 UTC"
	text := marking(fact.English, (*fact.Language).Text)
	page := text(fact.All(fact.Sentence("silent since "+stamp), fact.Output("login at "+stamp)))
	for zone, want := range map[string]string{"Asia/Tokyo": "2027-01-05 12:00:00 JST", "": stamp, "nowhere": stamp} {
		if got := string(inZone([]byte(page), zone)); got != "silent since "+want+"; login at "+stamp {
			t.Errorf("in %q: %s", zone, got)
		}
	}
}

func TestProblemLeavesOutCommands(t *testing.T) {
	const plugin = "CRITICAL; see futago status"
	failed := fact.All(fact.Sentence("job load failed"), fact.All(workfact.Subject.New("2027-03-01"), workfact.Owed.New("load"), workfact.Continue.New("w1")), jobfact.See.New("s1"))
	for _, c := range []struct {
		f                   *futago.Fact
		heading, background string
	}{
		{failed, "job load failed", "business day 2027-03-01"},
		{alertfact.AgentUnseen.New(nil), "no agent is connected", ""},
		{fact.Output(plugin), plugin, ""},
		{fact.Output("first\nsecond"), "first", "first\nsecond"},
		{alertfact.Failover.New("a", "b", nil, fact.Sentence("manager b took over"), nil), "manager b took over", ""},
		{nil, "", ""},
	} {
		heading, background := problemIn(fact.English)(c.f), backgroundIn(fact.English)(c.f)
		if heading != c.heading || background != c.background {
			t.Errorf("got %q and %q, want %q and %q", heading, background, c.heading, c.background)
		}
	}
}

func TestSettingsHaveACellForEachHeading(t *testing.T) {
	text := func(listedObject) string { return "failing" }
	columns := []column[listedObject]{{Title: "Name", Text: text}, {Text: text}, {Title: "Kind", Text: text}}
	list := objectList{table: &table[listedObject]{columns: columns}}
	if cells := list.Cells(nil); len(cells) != 1 || cells[0].Title != "Kind" {
		t.Errorf("the cells after the name are %+v", cells)
	}
}
