package jobalerts_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimRetryCorrectsAnInput(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, `{id: u, variables: [{name: DIR, ask: Where}], jobs: [
			{id: a, on: n1, run: {command: 'a {{DIR}}'}}, {id: b, on: n1, when: {job: a}, run: {command: 'b {{DIR}}'}}]}`)
		first, err := byHand(s, parseRun([]string{"u", "DIR=/tpm"}))
		s.Must(err)
		play(s, first, "b n1")
		time.Sleep(2 * time.Second)
		wantCorrected := func(session string, failing ...string) {
			s.Helper()
			stored, err := s.Replica().Store.Session(s.Context(), session)
			s.Must(err)
			if ran := play(s, session, failing...); stored.Start.Given["DIR"] != "/tmp" || !slices.Equal(ran, []string{"b n1"}) {
				s.Fatalf("ran %v with %v", ran, stored.Start.Given)
			}
			time.Sleep(2 * time.Second)
		}
		out := mustPaste(s, "retry u --set DIR=/tmp")
		wantText(s, out.Note, "DIR has a new value, and these kept jobs ran with the old one: a")
		wantCorrected(out.Session, "b n1")
		wantSaid(s, "job-failed", "DIR=/tmp")
		wantCorrected(mustPaste(s, "retry u --from b").Session)
	})
}

func TestSimNestedFailureAdvisesTheOuterWork(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, plainUnit, "{id: p, jobs: [{id: s, start: {unit: u}}, {id: z, when: {job: s}"+onN1+"]}")
		outer := runUnit(s, "p", "a n1")
		sent := ops.Await("job-failed", alert.Critical).Message
		_, advised, _ := strings.Cut(sent, "futago job ")
		advised, _, _ = strings.Cut(advised, ";")
		if advised != "retry "+outer {
			s.Fatalf("the alert says %q, want a retry of %s", sent, outer)
		}
		if ran := play(s, mustPaste(s, advised).Session); !slices.Equal(ran, []string{"a n1", "z n1"}) {
			s.Errorf("ran %v", ran)
		}
		ops.Await("job-failed", alert.OK)
	})
}

func TestSimJobThatMovesToAnotherNodeRecovers(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, plainUnit)
		runUnit(s, "u", "a n1")
		ops.Await("job-failed", alert.Critical)
		setUnit(s, strings.Replace(plainUnit, "n1", "n2", 1))
		play(s, mustPaste(s, "retry u").Session)
		ops.Await("job-failed", alert.OK)
	})
}
