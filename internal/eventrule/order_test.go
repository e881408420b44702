package eventrule

import (
	"strings"
	"testing"
)

// In a storm, equal messages fold into one event. The alerts must be the same as without folding.
func TestApply_FollowsLastOccurrence(t *testing.T) {
	set := must(NewSet(config(parseRules(`{name: a, event: {pattern: "(?P<key>.) down"}, clear: {pattern: "(?P<key>.) up|boot"}}`)...)))
	for messages, open := range map[string]int{
		"1 down,1 up,1 down": 1, "1 up,1 down,1 up": 0, "1 down,1 up,1 down,1 up": 0, "1 down,1 up,1 up,1 down": 1,
		"1 down,2 down,boot,1 down": 1, "boot,1 down,boot,2 down": 1, "1 down,2 up,1 down,1 up": 0,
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
