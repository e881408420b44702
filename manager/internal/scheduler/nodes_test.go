package scheduler

import (
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
)

func TestResumeRepeatsNoNodeOfALaterAttempt(t *testing.T) {
	attempt := func(hour int, web, db futago.JobStatus) *batch.Session {
		at := time.Date(2027, 1, 5, hour, 0, 0, 0, time.UTC)
		s := &batch.Session{
			Jobs: []futago.SessionJob{{Job: "a", State: futago.JobEnded, Status: futago.JobAbnormal}},
			Runs: []futago.SessionRun{{Job: "a", Node: "web", Status: web, EndedAt: at}, {Job: "a", Node: "db", Status: db, EndedAt: at}},
		}
		s.Start.StartedAt = at
		return s
	}
	first, second := attempt(1, futago.JobNormal, futago.JobAbnormal), attempt(2, futago.JobAbnormal, futago.JobNormal)
	if r := repeatedNode(first, second); r == nil || r.Node != "db" {
		t.Errorf("got %+v, want db", r)
	}
	if r := repeatedNode(second, first); r != nil {
		t.Errorf("the later attempt cannot be resumed: %+v", r)
	}
	if r := repeatedNode(first, attempt(2, futago.JobNormal, futago.JobAbnormal)); r != nil {
		t.Errorf("the same failure blocks a resume: %+v", r)
	}
}
