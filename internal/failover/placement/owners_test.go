package placement

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// An earlier release has accepted a copy of a group.
func TestPlan_DuplicatesStayTogether(t *testing.T) {
	disk := []futago.GroupResource{{Name: "disk", Mount: &futago.GroupMount{Device: "/dev/sdb1", Path: "/srv"}}}
	for name, c := range map[string]struct {
		play func(*story)
		want futago.MemberID
		told string
	}{
		"a move": {func(s *story) { _ = s.word(futago.GroupVerbMove, "") }, "a", "group copy has the device /dev/sdb1 too"},
		"a start elsewhere": {func(s *story) {
			_ = s.word(futago.GroupVerbStop, "")
			_ = s.pass(time.Minute).word(futago.GroupVerbStart, "b")
		}, "a", ""},
		"a failure":   {func(s *story) { s.broken["a"] = "m" }, "a", "group copy has"},
		"a lost host": {func(s *story) { s.silent["a"] = true }, "b", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(
				futago.Group{Name: "files", Resources: disk, Monitors: []futago.GroupMonitor{{Name: "m"}}},
				futago.Group{Name: "copy", Resources: disk, Hosts: []futago.MemberID{"b", "a"}},
			).pass(time.Minute)
			c.play(s)
			for range 200 {
				files, other := s.pass(s.tick).States[0].Host, s.States[1].Host
				if files != "" && other != "" && files != other {
					t.Fatalf("the disk is on both hosts: %q", s.told)
				}
			}
			told := strings.Join(s.told, "\n")
			if s.States[0].Host != c.want || s.States[1].Host != c.want || !strings.Contains(told, c.told) {
				t.Errorf("want both on %s, and %q; got %+v\n%s", c.want, c.told, s.States, told)
			}
		})
	}
}
