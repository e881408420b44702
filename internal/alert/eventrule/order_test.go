package eventrule

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/compiled"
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
		if s := applyFolded(set, strings.Split(messages, ",")); s.raised != open {
			t.Errorf("%s: %d open alerts, want %d", messages, s.raised, open)
		}
	}
}

func applyFolded(set *Set, messages []string) *State {
	var events []*Occurrence
	byText := map[string]*Occurrence{}
	for i, text := range messages {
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
		for _, h := range set.Match(*o, &compiled.Allowance{}) {
			s.Apply(h)
		}
	}
	return s
}

// Every sequence of up to five readings must end as it would without folding.
func TestApply_UnreadableValueLowersNothing(t *testing.T) {
	set := must(NewSet(config(parseRules(`{name: a, event: {pattern: "t=(?P<value>.+)"}, threshold: {warning: 30, critical: 35}}`)...)))
	readings := map[string]alert.Signal{
		"t=40": {Priority: alert.Critical}, "t=32": {Priority: alert.Warning}, "t=10": {Priority: alert.OK},
		"t=err": {Priority: alert.Unknown, NoData: true}, "t=-Inf": {Priority: alert.Unknown, NoData: true},
	}
	follow := func(state, next alert.Signal) alert.Signal {
		if next.NoData && state.Priority.Rank() > 0 {
			next.Priority = state.Priority
		}
		return alert.Signal{Priority: next.Priority, NoData: next.NoData}
	}
	var extend func(messages []string, want alert.Signal)
	extend = func(messages []string, want alert.Signal) {
		got := readings["t=10"]
		for _, sig := range applyFolded(set, messages).signals {
			got = follow(got, sig)
		}
		if got.Priority != want.Priority || got.NoData != want.NoData {
			t.Fatalf("%q ends as %+v, want %+v", messages, got, want)
		}
		for text, next := range readings {
			if len(messages) < 5 {
				extend(append(messages, text), follow(want, next))
			}
		}
	}
	extend(nil, readings["t=10"])
}

func TestUpdateKeepsThePrefilterForOtherNodes(t *testing.T) {
	c := config(parseRules(`{name: a, on: web, event: {pattern: fail}}`)...)
	before := must(NewSet(c))
	c.Nodes = node.New(nil, nil)
	after := must(before.Update(c))
	if after.filter != before.filter || after.rules[0].event != before.rules[0].event {
		t.Error("a change of nodes rebuilt the patterns")
	}
	if !before.rules[0].nodes["web"] || after.rules[0].nodes["web"] {
		t.Error("the sets do not have their own nodes")
	}
	c.Names = mib.NewTable(nil)
	if must(after.Update(c)).filter == after.filter {
		t.Error("a change of MIBs kept the prefilter, which has their OIDs")
	}
}
