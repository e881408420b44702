package sessioncsv

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

type nestedSession struct{ Source }

func (nestedSession) Sessions(context.Context, futago.SessionQuery) (futago.SessionPage, error) {
	var h futago.SessionHead
	h.Trigger = futago.JobTrigger{Kind: "job", Run: "k3f9x2m7~reports~1"}
	return futago.SessionPage{Sessions: []futago.SessionHead{h}}, nil
}

func TestByNamesTheParentSession(t *testing.T) {
	var out strings.Builder
	if err := (Export{Zone: time.UTC}).Write(t.Context(), &out, nestedSession{}); err != nil || !strings.Contains(out.String(), ",job,job reports of session k3f9x2m7,") {
		t.Error(out.String(), err)
	}
}

type oneSession struct {
	Source
	head futago.SessionHead
}

func (s oneSession) Sessions(context.Context, futago.SessionQuery) (futago.SessionPage, error) {
	return futago.SessionPage{Sessions: []futago.SessionHead{s.head}}, nil
}

func TestDurationLeavesOutTheWaitForATurn(t *testing.T) {
	created := time.Date(2027, 1, 5, 1, 0, 0, 0, time.UTC)
	turn, end := created.Add(50*time.Minute), created.Add(time.Hour)
	for want, whole := range map[string]futago.SessionJob{
		",2027-01-05T01:00:00Z,2027-01-05T02:00:00Z,3600.000,": {StartedAt: created, EndedAt: end},
		",2027-01-05T01:50:00Z,2027-01-05T02:00:00Z,600.000,":  {TurnAt: turn, StartedAt: turn, EndedAt: end},
		",,2027-01-05T02:00:00Z,,":                             {Reason: futago.JobStopped, EndedAt: end},
	} {
		var s oneSession
		var out strings.Builder
		s.head.StartedAt, s.head.Whole = created, whole
		if err := (Export{Zone: time.UTC}).Write(t.Context(), &out, s); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("got %q, %v, want %q", out.String(), err, want)
		}
	}
}
