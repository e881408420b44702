package mirror

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

func status(t *testing.T, r futago.MirrorRecord, a, b futago.MirrorCopy) *futago.GroupStatus {
	g := &futago.GroupStatus{State: futago.GroupState{Host: "a", Mirror: r}}
	if err := json.Unmarshal([]byte(`{"name": "files", "resources": [{"drbd": {"resource": "data"}}]}`), &g.Group); err != nil {
		t.Fatal(err)
	}
	a.Resource, b.Resource = "data", "data"
	g.On = []futago.GroupOnHostStatus{{Host: "a", Mirror: a}, {Host: "b", Mirror: b}}
	return g
}

func TestDescribeLoss(t *testing.T) {
	hour := func(h int) time.Time { return time.Date(2027, 1, 4, h, 0, 0, 0, time.UTC) }
	own := futago.MirrorCopy{Disk: Consistent, Note: futago.MirrorNote{Stamp: 2, At: hour(9)}}
	marked := futago.MirrorRecord{Resource: "data", Outdated: "b", Since: hour(7)}
	for want, r := range map[string]futago.MirrorRecord{
		"since 2027-01-04 09:00:00 UTC may be missing.":                                 {Resource: "data"},
		"lacks everything that was written since 2027-01-04 07":                         marked,
		"host a may have run alone.\nEverything that was written since 2027-01-04 09:0": AfterLostHistory(futago.MirrorRecord{}, hour(10)),
		"host a may have run alone.\nEverything that was written since 2027-01-04 07:0": AfterLostHistory(marked, hour(10)),
		"Host b has gone back in time":                                                  {Resource: "data", Reverted: "b", Outdated: "a", Lost: true},
	} {
		got := DescribeLoss(status(t, r, futago.MirrorCopy{}, own), "b", time.UTC)
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCopies_Faults(t *testing.T) {
	healthy := futago.MirrorCopy{Role: Secondary, Disk: UpToDate, PeerDisk: UpToDate, Connection: Connected}
	for want, change := range map[*fact.Kind]func(*futago.MirrorRecord, *futago.MirrorCopy){
		groupfact.MirrorDiffers:  func(_ *futago.MirrorRecord, c *futago.MirrorCopy) { c.DiffersKiB = 1604 },
		groupfact.MirrorStalled:  func(_ *futago.MirrorRecord, c *futago.MirrorCopy) { c.Stalled = futago.Duration(StallLimit) },
		groupfact.MirrorUnnoted:  func(_ *futago.MirrorRecord, c *futago.MirrorCopy) { c.NoteProblem = fact.Output("read-only") },
		groupfact.MirrorReverted: func(_ *futago.MirrorRecord, c *futago.MirrorCopy) { c.WentBack = true },
		groupfact.MirrorProtected: func(r *futago.MirrorRecord, c *futago.MirrorCopy) {
			r.Outdated, c.Note.Alone, c.Connection = "b", true, StandAlone
		},
	} {
		r, b := futago.MirrorRecord{Resource: "data"}, healthy
		change(&r, &b)
		copies := Copies(status(t, r, healthy, b))
		if copies[0].Faults != nil || fact.Find(fact.All(copies[1].Faults...), want) == nil {
			t.Errorf("got %+v, want %s only for host b", copies, want.Code)
		}
	}
}
