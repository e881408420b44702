package host

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// answers waits for the complete survey that a request asks for.
func (s *site) answers(request uint64) (found []futago.Presence) {
	s.t.Helper()
	var survey futago.GroupSurvey
	s.until("the survey is complete", func() bool {
		survey = s.on("files").Survey
		return survey.Complete && survey.Request == request
	})
	for _, a := range survey.Answers {
		found = append(found, a.Presence)
	}
	return found
}

func TestHost_AnswersEachRequestAnew(t *testing.T) {
	s, _ := steadySite(t)
	db, absent, killed := s.script("db"), s.script("absent"), s.script("killed")
	db.Exec.Status = "test -e " + s.path("primary")
	absent.Exec.Status = s.path("no-such-script")
	killed.Exec.Status = "kill -9 $$"
	onDisk := s.script("on-disk", "unasked")
	onDisk.Exec.Status = absent.Exec.Status
	order := futago.GroupOrder{Group: files(0, db, absent, killed, s.script("unasked"), onDisk), Grant: 1}
	want := []futago.Presence{futago.PresenceStopped, futago.PresenceUnfit, futago.PresenceUnknown, futago.PresenceStopped}
	for order.Survey = 1; order.Survey <= 2; order.Survey++ {
		s.orders(order)
		got := s.answers(order.Survey)
		if !slices.Equal(got, want) {
			t.Errorf("request %d: got %v, want %v", order.Survey, got, want)
		}
		note(s.dir, "primary", "")
		want[0] = futago.PresenceRunning
	}
	on := s.on("files")
	if !on.StrayRuns || on.Unfit != "" {
		t.Errorf("got %+v, want a running resource, and nothing that forbids a last attempt", on)
	}
}

func TestHost_CompletedStopIsAnAnswer(t *testing.T) {
	s, _ := steadySite(t)
	db := s.script("db")
	db.Exec.Start, db.Exec.Stop, db.Exec.Status = "touch "+s.path("up"), "rm "+s.path("up"), "test -e "+s.path("up")
	s.orders(run(1, files(0, db)))
	if s.phase("files", 1, futago.GroupRunning).Survey.Complete {
		t.Error("a running group has a complete survey")
	}
	s.orders(futago.GroupOrder{Group: files(0, db), Grant: 1})
	on := s.phase("files", 1, futago.GroupStopped)
	if !on.Survey.Complete || on.StrayRuns {
		t.Errorf("got %+v, want the answer in the report of the stop", on)
	}
}
