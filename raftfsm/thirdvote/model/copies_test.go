package model

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Where the managers keep the register themselves, nothing is lost as long as they
// are not cut apart while both see the outside: not by crashes of both, lost disks
// and messages, nor when one of them is cut off from everything for a while.
func TestModel_Copies_Complete(t *testing.T) {
	for name, b := range map[string]Bounds{
		"crashes":                  {Terms: 2, Log: 2, Messages: 0, Writes: 2, Crashes: 2, Reads: true, Copies: Whole},
		"crashes, late messages":   {Terms: 2, Log: 2, Messages: 1, Writes: 1, Crashes: 1, Copies: Whole},
		"crashes, three terms":     {Terms: 3, Log: 2, Messages: 0, Writes: 1, Crashes: 1, Copies: Whole},
		"disk lost":                {Terms: 2, Log: 2, Messages: 0, Writes: 1, Crashes: 1, DiskLosses: 1, Copies: Whole},
		"one cut off":              {Terms: 2, Log: 2, Messages: 0, Writes: 1, Crashes: 1, Copies: OneCutOff},
		"one cut off, reads":       {Terms: 2, Log: 2, Messages: 0, Writes: 1, Reads: true, Copies: OneCutOff},
		"one cut off, a disk lost": {Terms: 2, Log: 2, Messages: 0, Writes: 1, DiskLosses: 1, Copies: OneCutOff},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "disk lost" {
				tier.Lab(t)
			}
			searched(t, &Model{Bounds: b})
		})
	}
}

// searched makes a search that finds nothing and leaves nothing out.
func searched(t *testing.T, m *Model) {
	t.Helper()
	r := m.mustSearch(t, Limits{States: 4_000_000, Time: 5 * time.Minute})
	if r.Violation != "" {
		t.Fatalf("%s:\n%s", r.Violation, r.Trace)
	}
	if !r.Complete || r.States < 50_000 {
		t.Error("not searched to the end, or too little to search")
	}
}

// apart is a cut between managers that both see the outside.
var apart = Bounds{Terms: 2, Log: 2, Messages: 0, Writes: 1, Copies: CutApart}

// Cut apart, both managers go on, and one of two histories is lost: the handbook says
// so.
func TestModel_Copies_CutApart_Splits(t *testing.T) {
	tier.Lab(t)
	r := (&Model{Bounds: apart}).mustSearch(t, Limits{States: 1_000_000})
	if len(r.Trace) != 8 || !strings.Contains(r.Trace.String(), "cut apart") {
		t.Errorf("%d steps:\n%s", len(r.Trace), r.Trace)
	}
}

// Whenever that happens the copies show it, and the managers neither exchange entries
// nor go on together: one gives its history up.
func TestModel_Copies_CutApart_Noticed(t *testing.T) {
	tier.Lab(t)
	for _, crashes := range []int{0, 1} {
		if testing.Short() && crashes > 0 {
			continue
		}
		m := &Model{Bounds: apart, noticed: true}
		m.Bounds.Crashes = crashes
		var split, ended int
		m.visit = func(s *state) {
			if s.copies.split {
				split++
				if max(s.copies.standing[0], s.copies.standing[1]) == rules.GivenUp {
					ended++
				}
			}
		}
		searched(t, m)
		if split == 0 || ended == 0 {
			t.Errorf("%d states with two histories, %d after one was given up", split, ended)
		}
	}
}

func TestModel_Copies_CutApart_Control(t *testing.T) {
	tier.Lab(t)
	for name, sw := range map[string]rules.Switches{
		"one of two histories is lost without a word": {R10Merge: true},
		"two histories are mixed":                     {R10Mixed: true},
	} {
		r := (&Model{Bounds: apart, Switches: sw, noticed: true}).mustSearch(t, Limits{States: 1_000_000})
		if r.Violation != name || len(r.Trace) != 10 {
			t.Errorf("%q in %d steps:\n%s", r.Violation, len(r.Trace), r.Trace)
		}
	}
}
