package store

import (
	"errors"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestSessionsByResultAndTime(t *testing.T) {
	s := open(t, t.TempDir())
	write(t, s, Applied{Index: 9, NextEvent: 1}, func(tx *Tx) (err error) {
		for i, j := range []futago.SessionJob{
			{Session: "f", State: futago.JobEnded, Status: futago.JobAbnormal, Detail: `"status":"normal"`, EndedAt: at(15)},
			{Session: "n", State: futago.JobEnded, Status: futago.JobNormal, Reason: futago.JobRan, EndedAt: at(25)},
			{Session: "s", State: futago.JobEnded, Status: futago.JobNormal, Reason: futago.JobSkipped, EndedAt: at(35)},
			{Session: "w", State: futago.JobEnded, Status: futago.JobWarning, EndedAt: at(45)},
			{Session: "o", State: futago.JobRunning},
		} {
			j.Job = "u"
			start := futago.JobSession{ID: j.Session, Unit: futago.JobUnit{Job: futago.Job{ID: "u"}}, StartedAt: at(10).Add(at(10).Sub(at(0)) * time.Duration(i))}
			err = errors.Join(err, tx.InsertSession(uint64(i+1), start), tx.PutSessionJob(j))
		}
		return errors.Join(err, tx.PutSessionRun(futago.SessionRun{Session: "n", Job: "u", Node: "web1", State: futago.JobEnded}))
	})
	for want, q := range map[string]futago.SessionQuery{
		"wf": {Result: "failed"}, "n": {Result: "succeeded"}, "s": {Result: "skipped"}, "ows": {From: at(30)},
		"nf": {To: at(30)}, "sn": {From: at(22), To: at(32)}, "w": {Result: "failed", From: at(20)},
	} {
		got := ""
		for q.Limit = 1; ; {
			p, err := s.Sessions(t.Context(), q)
			if err != nil || len(p.Sessions) != 1 {
				t.Fatal(want, p, err)
			}
			got, q.Before = got+p.Sessions[0].ID, p.Next
			if p.Next == 0 {
				break
			}
		}
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
