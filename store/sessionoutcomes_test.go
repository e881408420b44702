package store

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// Sessions start, end, reopen, get another result and expire between reports.
func TestSessionOutcomesAgreeWithTheList(t *testing.T) {
	s, random := open(t, t.TempDir()), rand.New(rand.NewPCG(1, 2))
	describe := func(j *futago.SessionJob) string {
		return fmt.Sprint(j.State, j.Status, j.Reason, j.StartedAt, j.EndedAt)
	}
	anyResult := func(id string) futago.SessionJob {
		if random.IntN(4) == 0 {
			return futago.SessionJob{Session: id, Job: "u", State: futago.JobRunning}
		}
		j := jobOf(id, "u", futago.JobEnded, at(20+random.Int64N(2)))
		j.Status = []futago.JobStatus{futago.JobNormal, futago.JobAbnormal}[random.IntN(2)]
		j.Reason = futago.JobRan
		return j
	}
	var page futago.SessionPage
	for number := uint64(1); number < 60; number++ {
		write(t, s, Applied{Index: number, NextEvent: 1}, func(tx *Tx) error {
			id := fmt.Sprint("s", number)
			errs := []error{tx.InsertSession(number, sessionOf(id, "")), tx.PutSessionJob(anyResult(id))}
			if number%5 != 0 {
				errs = append(errs, tx.PutSessionRun(futago.SessionRun{Session: id, Job: "a", Node: "n"}))
			}
			if len(page.Sessions) > 0 {
				errs = append(errs, tx.PutSessionJob(anyResult(page.Sessions[random.IntN(len(page.Sessions))].ID)))
			}
			return errors.Join(append(errs, tx.DeleteSessions(at(21), random.IntN(2)))...)
		})
		if number%3 == 0 {
			noError(t, s.IndexOutcomes(t.Context()))
		}
		var err error
		page, err = s.Sessions(t.Context(), futago.SessionQuery{Limit: futago.MaxPage})
		noError(t, err)
		got, want := map[string]int{}, map[string]int{}
		for i := range page.Sessions {
			want[describe(&page.Sessions[i].Whole)]++
		}
		count := func(_ futago.JobID, _ uint64, j *futago.SessionJob) { got[describe(j)]++ }
		unit := []futago.JobID{"", "u"}[number%2]
		noError(t, s.SessionOutcomes(t.Context(), futago.Period{From: at(1), Until: at(99)}, unit, count))
		if !maps.Equal(got, want) {
			t.Fatalf("after session %d: got %v, want %v", number, got, want)
		}
	}
	if len(s.outcomes.byNumber) == 0 {
		t.Error("nothing was indexed")
	}
}
