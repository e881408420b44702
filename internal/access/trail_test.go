package access

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

// lostReply applies batches and reports a failure.
type lostReply struct{ record.Log }

func (l lostReply) Write(ctx context.Context, b record.Batch) error {
	return errors.Join(l.Log.Write(ctx, b), errors.New("the reply was lost"))
}

func TestTrail(t *testing.T) {
	log, trail, now := &recordtest.Memory{}, NewTrail("a"), time.Now()
	list := func(outcome string) (all []Entry) {
		t.Helper()
		if err := trail.Flush(t.Context(), log, now); err != nil {
			t.Fatal(err)
		}
		for q := (Query{Outcome: outcome}); ; {
			page, err := List(t.Context(), log, q)
			if err != nil {
				t.Fatal(err)
			}
			all, q.Before = append(all, page.Entries...), page.Next
			if page.Next == 0 {
				return all
			}
		}
	}
	for range 1000 {
		trail.Add(Entry{At: now, Outcome: Done})
		trail.Add(Entry{At: now, Outcome: Refused, From: "192.0.2.1"})
	}
	trail.Add(Entry{At: now, Outcome: SignedIn, From: "192.0.2.1"})
	if trail.Flush(t.Context(), lostReply{log}, now) == nil {
		t.Fatal("the failure was not reported")
	}
	now = now.Add(time.Minute)
	if all := list(""); len(all) != 1000+perAddress+2 || !strings.HasPrefix(all[0].Detail, "980 requests") {
		t.Errorf("%d entries, the newest %+v", len(all), all[0])
	}

	trail.keep[classAttempts] = 1000
	for i := range 100 {
		trail.Add(Entry{At: now, Outcome: Refused, From: fmt.Sprint("192.0.2.", i)})
		if err := trail.Flush(t.Context(), log, now); err != nil {
			t.Fatal(err)
		}
	}
	if refused, done := list(Refused), list(Done); len(refused) > 10 || refused[0].From != "192.0.2.99" || len(done) != 1000 {
		t.Errorf("after expiry, %d refusals and %d changes remain", len(refused), len(done))
	}
}
