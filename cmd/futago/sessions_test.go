package main

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/site/service"
)

// stage is a manager with one session, which goes on with each look at it.
type stage struct {
	*past
	acts  []futago.SessionDetail
	looks atomic.Int32
	asked futago.JobOperation
	unit  futago.JobUnit
}

func (s *stage) JobUnit(context.Context, futago.JobID) (futago.JobUnit, error) { return s.unit, nil }

func (s *stage) StartDays(context.Context, service.Actor, batch.BusinessDays) (batch.StartedDays, error) {
	return batch.StartedDays{Days: []batch.StartedDay{{Session: "k3f9"}}}, nil
}

func (s *stage) Session(context.Context, string) (futago.SessionDetail, error) {
	return s.acts[min(int(s.looks.Add(1)), len(s.acts))-1], nil
}

func (s *stage) OperateSession(_ context.Context, _ service.Actor, op futago.JobOperation) (string, error) {
	s.asked = op
	return op.Session, nil
}

func (s *stage) VerifyRead(context.Context) error { return nil }

func newStage(t *testing.T) *stage {
	s := &stage{past: newPast()}
	at := s.status.Now
	job := func(id futago.JobID, state futago.JobState, more func(*futago.SessionTree)) futago.SessionTree {
		j := futago.SessionTree{SessionJob: futago.SessionJob{Job: id, State: state, StartedAt: at}}
		if state == futago.JobEnded {
			j.EndedAt, j.Reason, j.Status = at.Add(time.Minute), futago.JobRan, futago.JobNormal
		}
		if more != nil {
			more(&j)
		}
		return j
	}
	act := func(state futago.JobState, jobs ...futago.SessionTree) futago.SessionDetail {
		d := futago.SessionDetail{SessionStart: futago.SessionStart{
			ID: "k3f9", Unit: "shop", Trigger: futago.JobTrigger{Kind: "manual", By: "m\x1bai"}, Given: map[string]string{"DAY": "x", "A": "\x07"}, StartedAt: at,
		}, Whole: job("shop", state, nil)}
		d.Whole.Jobs = jobs
		return d
	}
	s.acts = []futago.SessionDetail{
		act(futago.JobRunning, job("a", futago.JobEnded, nil), job("net", futago.JobRunning, func(j *futago.SessionTree) {
			j.Jobs = []futago.SessionTree{
				job("b", futago.JobRunning, func(j *futago.SessionTree) {
					j.Stopping = true
					for _, n := range []futago.FacilityID{"n1", "n2", "n3", "n4", "n5", "n6"} {
						j.Waits = append(j.Waits, futago.JobWait{For: "run", Node: n})
					}
				}),
				job("c", futago.JobWaiting, func(j *futago.SessionTree) {
					j.StartedAt, j.Held, j.Skip = time.Time{}, true, true
					j.Waits = []futago.JobWait{{For: "job", Detail: "b"}, {For: "time", Until: at}, {For: "person", Detail: "it is held"}}
				}),
				job("d", futago.JobEnded, func(j *futago.SessionTree) {
					j.Reason, j.Status, j.Detail = futago.JobUnmet, "", "its conditions cannot be met any more"
				}),
			}
		})),
		act(futago.JobEnded, job("a", futago.JobEnded, nil), job("net", futago.JobEnded, func(j *futago.SessionTree) {
			j.Status, j.Value, j.Detail = futago.JobAbnormal, 3, "on n1: exit 3"
		})),
	}
	s.acts[1].Whole.Status, s.acts[1].Whole.Value = futago.JobAbnormal, -1
	return s
}

func TestSession(t *testing.T) {
	s := newStage(t)
	dir := serve(t, s)
	futagoPrints(t, 0, `
Session k3f9 of shop, started 2026-11-22 03:00:00 by m␛ai
  A=␇
  DAY=x

JOB    STATE                         STARTED              ENDED                MORE
shop   running                       2026-11-22 03:00:00  -                    
  a    succeeded                     2026-11-22 03:00:00  2026-11-22 03:01:00  
  net  running                       2026-11-22 03:00:00  -                    
    b  stopping                      2026-11-22 03:00:00  -                    waits for node n1, node n2, node n3, node n4, and 2 more
    c  waiting, held, to be skipped  -                    -                    waits for b, 2026-11-22 03:00:00, an operator: it is held
    d  unmet                         2026-11-22 03:00:00  2026-11-22 03:01:00  its conditions cannot be met any more
`, "session", "k3f9", "--dir", dir)
	futagoPrints(t, 0, "b: stop. See futago session k3f9\n", "session", "stop", "k3f9", "b", "--value", "4", "-m", "why", "--dir", dir)
	if o := s.asked; o.Session != "k3f9" || o.Job != "b" || o.Verb != futago.JobVerbStop || *o.Value != 4 || o.Comment != "why" {
		t.Errorf("%+v", o)
	}
	futagoPrints(t, 0, "b: start. See futago session k3f9\n", "session", "start", "k3f9", "b", "--node", "n1,n2", "--dir", dir)
	if o := s.asked; len(o.Nodes) != 2 || o.Verb != futago.JobVerbStart || o.Value != nil {
		t.Errorf("%+v", o)
	}
	var out strings.Builder
	if code := run(t.Context(), []string{"session", "end", "k3f9", "b", "--dir", dir}, &out, &out); code != program.ExitUsage {
		t.Errorf("an end without a value: %d, %s", code, out.String())
	}
}

// TestJobsRun_Wait tells of each job once, and of the session last.
func TestJobsRun_Wait(t *testing.T) {
	futagoPrints(t, program.ExitFailed, `
k3f9
03:01:00  a     succeeded after 1m0s
03:01:00  d     unmet: its conditions cannot be met any more
          c     is held: futago session release k3f9 c
03:01:00  net   failed (3) after 1m0s: on n1: exit 3
03:01:00  shop  failed after 1m0s
futago: session k3f9 ended: failed
`, "jobs", "run", "shop", "--wait", "--dir", serve(t, newStage(t)))
}

// laggingStandby has a session's failed attempt until a strong read makes it catch up.
type laggingStandby struct {
	*stage
	current atomic.Bool
}

func (s *laggingStandby) VerifyRead(context.Context) error {
	s.current.Store(true)
	return nil
}

func (s *laggingStandby) Session(context.Context, string) (futago.SessionDetail, error) {
	session := s.acts[len(s.acts)-1]
	if s.current.Load() {
		session.Whole.Status = futago.JobNormal
	}
	return session, nil
}

func TestJobsRun_WaitIgnoresAnOutdatedEnd(t *testing.T) {
	var out strings.Builder
	dir := serve(t, &laggingStandby{stage: newStage(t)})
	if code := run(t.Context(), []string{"jobs", "run", "shop", "--wait", "--dir", dir}, &out, &out); code != 0 {
		t.Errorf("exit code %d:\n%s", code, &out)
	}
}

func TestJobsRun_Missing(t *testing.T) {
	s := newStage(t)
	normal := "normal"
	s.unit.Variables = []futago.JobVariable{
		{Name: "DAY", Ask: "Which day", Type: futago.JobTypeDate}, {Name: "HOW", Ask: "How", Choices: []string{"fast", "well"}}, {Name: "MODE", Ask: "Which mode", Value: &normal},
	}
	futagoPrints(t, program.ExitUsage, `
futago: the unit requires a value for DAY (Which day: a date like 2027-01-31), HOW (How: fast, well); answer with --set DAY=… --set HOW=…, or run this at a terminal
`, "jobs", "run", "shop", "--dir", serve(t, s))
}
