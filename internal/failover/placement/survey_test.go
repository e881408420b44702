package placement

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

type presences = map[futago.MemberID]futago.Presence

var (
	diskResource = futago.GroupResource{Name: "r", Mount: &futago.GroupMount{}}
	unitResource = futago.GroupResource{Name: "r", Unit: &futago.GroupUnit{}}
)

// surveyedStory has hosts that answer for one resource. A host without a presence has not answered yet.
func surveyedStory(r futago.GroupResource, found presences) *story {
	s := newStory(futago.Group{Name: "files", Resources: []futago.GroupResource{r}})
	s.amend = func(o *futago.GroupOrder, r *futago.GroupReport) {
		p, on := found[r.Host], &r.Groups[0]
		r.Surveys = true
		on.Survey = futago.GroupSurvey{Request: o.Survey, Complete: p != "" && !o.Run}
		if !o.Run {
			on.Survey.Answers = []futago.ResourceAnswer{{Resource: "r", Presence: p, Cause: fact.Output("the cause")}}
			on.StrayRuns = p == futago.PresenceRunning
		}
	}
	return s
}

func TestPlan_FirstGrantFollowsTheAnswers(t *testing.T) {
	const running, stopped, unfit, unknown = futago.PresenceRunning, futago.PresenceStopped, futago.PresenceUnfit, futago.PresenceUnknown
	for name, c := range map[string]struct {
		resource    futago.GroupResource
		a, b        futago.Presence
		soon, later futago.MemberID
		problem     string
	}{
		"stopped on both":        {diskResource, stopped, stopped, "a", "a", ""},
		"mounted on the standby": {diskResource, stopped, running, "b", "b", ""},
		"mounted on both":        {diskResource, running, running, "", "", "runs on host b"},
		"no answer":              {unitResource, stopped, "", "", "", "host b has not yet reported"},
		"unknown disk":           {diskResource, stopped, unknown, "", "", "host b cannot tell"},
		"unknown unit":           {unitResource, stopped, unknown, "", "a", ""},
		"unknown on its host":    {diskResource, unknown, stopped, "a", "a", ""},
		"missing on one":         {unitResource, unfit, stopped, "b", "b", ""},
		"missing on both":        {unitResource, unfit, unfit, "a", "a", ""},
	} {
		s := surveyedStory(c.resource, presences{"a": c.a, "b": c.b})
		soon := s.pass(time.Second).States[0].Host
		later := s.pass(time.Minute).States[0].Host
		problem := fact.Text(ProblemFacts(s.World, s.now)["files"])
		if soon != c.soon || later != c.later || !strings.Contains(problem, c.problem) {
			t.Errorf("%s: on %q, then on %q: %s", name, soon, later, problem)
		}
	}
}

func TestPlan_UnfitStandbyGetsOnlyALastAttempt(t *testing.T) {
	s := surveyedStory(unitResource, presences{"a": futago.PresenceStopped, "b": futago.PresenceUnfit}).pass(time.Minute)
	fate := IfLost(s.World, "a", s.now)[0]
	if fate.To != "" || !strings.Contains(fate.Why, "r: the cause") || Exclusions(s.World, "b", s.now)["files"] == nil {
		t.Errorf("a failover is promised: %+v", fate)
	}
	if err := s.word(futago.GroupVerbMove, "b"); err != nil {
		t.Fatal(err)
	}
	s.pass(time.Minute).Hosts = []futago.GroupHostState{{Host: "a", Barred: true}}
	if s.pass(time.Minute).States[0].Host != "a" {
		t.Errorf("a healthy group has left for an unfit host: %q", s.told)
	}
	s.silent["a"] = true
	if s.pass(time.Minute).States[0].Host != "b" {
		t.Errorf("no last attempt: %q", s.told)
	}
}

func TestIfLost_FollowsTheStandbysAnswer(t *testing.T) {
	for answer, want := range map[futago.Presence]string{
		futago.PresenceStopped: "to b",
		futago.PresenceRunning: "to b",
		futago.PresenceUnknown: "to b, but its start there may fail: host b cannot tell whether r runs there: the cause",
	} {
		for _, r := range []futago.GroupResource{diskResource, unitResource} {
			found := presences{"a": futago.PresenceStopped, "b": futago.PresenceStopped}
			s := surveyedStory(r, found).pass(time.Minute)
			found["b"] = answer
			s.pass(time.Minute)
			fate := IfLost(s.World, "a", s.now)[0]
			s.silent["a"] = true
			host := s.pass(time.Minute).States[0].Host
			if fate.String() != want || host != fate.To {
				t.Errorf("%s on the standby: the forecast is %q, and the plan chooses %q", answer, fate, host)
			}
		}
	}
}

// The holder reboots, and mounts the disk from /etc/fstab.
func TestPlan_MoveWaitsForWhatTheOldHostStillRuns(t *testing.T) {
	found := presences{"a": futago.PresenceStopped, "b": futago.PresenceStopped}
	s := surveyedStory(diskResource, found).pass(time.Minute)
	found["a"] = futago.PresenceRunning
	if err := s.word(futago.GroupVerbMove, "b"); err != nil {
		t.Fatal(err)
	}
	if s.pass(time.Minute).States[0].Host != "a" || strings.Contains(strings.Join(s.told, "\n"), "starts on b") {
		t.Errorf("got %q", s.told)
	}
}
