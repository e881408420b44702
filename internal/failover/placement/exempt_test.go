package placement

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

func TestPlan_OnlyHostNeedsNoLease(t *testing.T) {
	s := newStory(futago.Group{Name: "files", Hosts: []futago.MemberID{"a"}})
	exempt := func() bool { return s.pass(time.Minute).Orders("a").Groups[0].Exempt }
	if !exempt() {
		t.Fatal("it still needs a lease")
	}

	s.silent["a"] = true
	s.Groups[0].Hosts = nil
	s.pass(time.Hour)
	problem := ProblemFacts(s.World, s.now)["files"]
	if s.States[0].Host != "a" || !fact.Is(problem, groupfact.AwaitsExempt) {
		t.Fatalf("a second host took it from a silent one: %q, %s", s.told, fact.Text(problem))
	}
	if err := s.word(verbRelease, "a"); err != nil {
		t.Fatal(err)
	}
	got := s.pass(time.Minute).States[0]
	if got.Host != "b" || mayBeExempt(&got) {
		t.Errorf("want it on b with a lease, got %+v", got)
	}
}
