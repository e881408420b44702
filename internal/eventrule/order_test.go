package eventrule

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/mib"
	"github.com/futago/futago/repository"
)

// In a storm, equal messages fold into one event. The alerts must be the same as without folding.
func TestApply_FollowsLastOccurrence(t *testing.T) {
	set := must(NewSet(config(parseRules(`{name: a, event: {pattern: "(?P<key>.) down"}, clear: {pattern: "(?P<key>.) up|boot"}}
---
{name: b, event: {pattern: "(?P<key>.) bad"}, clear: {pattern: "(?P<key>.) good"}, count: {events: 2, within: 5m}}`)...)))
	for messages, open := range map[string]int{
		"1 down,1 up,1 down": 1, "1 up,1 down,1 up": 0, "1 down,1 up,1 down,1 up": 0, "1 down,1 up,1 up,1 down": 1,
		"1 down,2 down,boot,1 down": 1, "boot,1 down,boot,2 down": 1, "1 down,2 up,1 down,1 up": 0,
		"1 bad,1 bad,1 good,1 bad,1 bad": 1, "1 bad,1 bad,1 good": 0, "1 good,1 bad,1 bad,1 good": 0,
	} {
		var events []*Occurrence
		byText := map[string]*Occurrence{}
		for i, text := range strings.Split(messages, ",") {
			if byText[text] == nil {
				byText[text] = &Occurrence{Event: uint64(i + 1), Trap: trap(text)}
				byText[text].Arrivals.First[1] = int64(i + 1)
				events = append(events, byText[text])
			}
			byText[text].Count++
			byText[text].Arrivals.Last[1] = int64(i + 1)
		}
		s := newState()
		for _, o := range events {
			for _, h := range set.Match(*o) {
				s.Apply(h)
			}
		}
		if s.raised != open {
			t.Errorf("%s: %d open alerts, want %d", messages, s.raised, open)
		}
	}
}

func TestUpdateKeepsThePrefilterForOtherNodes(t *testing.T) {
	c := config(parseRules(`{name: a, on: web, event: {pattern: fail}}`)...)
	before := must(NewSet(c))
	c.Nodes = repository.New(nil, nil)
	after := must(before.Update(c))
	if after.filter != before.filter || after.rules[0].event != before.rules[0].event {
		t.Error("a change of nodes rebuilt the patterns")
	}
	if !before.rules[0].nodes["web"] || after.rules[0].nodes["web"] {
		t.Error("the sets do not have their own nodes")
	}
	if c.Names = mib.NewTable(nil); must(after.Update(c)).filter == after.filter {
		t.Error("a change of MIBs kept the prefilter, which has their OIDs")
	}
}
