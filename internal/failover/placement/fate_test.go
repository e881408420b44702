package placement

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// What is foretold is what happens then.
func TestIfLost(t *testing.T) {
	s := newStory(
		futago.Group{Name: "files"}, futago.Group{Name: "print", Manual: true}, futago.Group{Name: "local", Hosts: []futago.MemberID{"a"}},
		futago.Group{Name: "web", Hosts: []futago.MemberID{"b", "a"}}, futago.Group{Name: "mail", Apart: []string{"web"}},
	)
	s.pass(time.Minute)
	before := fmt.Sprintf("%+v", s.States)
	told := map[string]futago.GroupFate{}
	for _, f := range IfLost(s.World, "a", s.now) {
		told[f.Group] = f
	}
	if fmt.Sprintf("%+v", s.States) != before || len(told) != 4 || len(IfLost(s.World, "b", s.now)) != 1 {
		t.Fatalf("%+v", told)
	}
	for group, why := range map[string]string{"files": "", "print": "waits for an operator", "local": "no other can run it", "mail": "the two must run apart"} {
		if !strings.Contains(told[group].Why, why) || strings.HasPrefix(told[group].Why, "and ") || why == "" && told[group].Why != "" {
			t.Errorf("%s: %+v", group, told[group])
		}
	}
	s.silent["a"] = true
	s.pass(time.Minute)
	for group, f := range told {
		host := s.state(group).Host
		if f.To == "" && host != "b" || host == f.To {
			continue
		}
		t.Errorf("%s is on %q, and foretold was %+v", group, host, f)
	}
}
