package scheduler_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/manager/internal/scheduler"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/manager/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/yamljson"
)

func TestSimMadeUpRunIsNotResumed(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		job := futago.Job{ID: "a", Approval: &futago.JobApproval{Question: "q"}}
		s.Must(s.Propose(&command.PutJobUnit{Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{job}}}}))
		l, due := s.Leader(), time.Now().Add(-12*time.Hour)
		run := func(kind string, offset time.Duration, verb futago.JobVerb) string {
			js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "u"}, futago.JobTrigger{Kind: kind, Due: due.Add(offset)})
			s.Must(err)
			s.Must(s.Propose(&command.StartSession{Session: js}))
			s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: js.ID, Job: "a", Verb: verb, By: "test"}}))
			time.Sleep(time.Second)
			return js.ID
		}
		expect := func(id, after string, refused bool) {
			stored, err := l.Replica.Store.Session(s.Context(), id)
			s.Must(err)
			if err := scheduler.RefuseMadeUp(s.Context(), l.Replica.Store, stored, futago.JobOperation{Verb: "resume"}); (err != nil) != refused {
				s.Errorf("after %s: %v", after, err)
			}
			page, err := l.Replica.Store.Sessions(s.Context(), futago.SessionQuery{Result: "failed", Before: stored.Number + 1})
			s.Must(err)
			if (page.Sessions[0].MadeUpBy != "") != refused {
				s.Errorf("after %s, the list has %+v", after, page.Sessions[0])
			}
		}
		night := run("schedule", 0, futago.JobVerbDeny)
		run("schedule", time.Hour, futago.JobVerbApprove)
		run("manual", 2*time.Hour, futago.JobVerbApprove)
		run("manual", -24*time.Hour, futago.JobVerbApprove)
		run("manual", 0, futago.JobVerbDeny)
		expect(night, "other runs and a failed make-up run", false)
		run("manual", 0, futago.JobVerbApprove)
		expect(night, "a make-up run", true)
		expect(run("manual", 0, futago.JobVerbDeny), "a deliberate second run", false)
	})
}

// Each step is "run NAME UNIT[/JOB] [TIME] [AFTER]", "revive -", "VERB SESSION JOB", "state SESSION STATE" or "by SESSION OTHER",
// which names the session that made it up. A leading ! expects a refusal, and > a text. The child of P is P/.
func TestSimAttemptsAtOneRun(t *testing.T) {
	const parentTwice = "run P p; deny P/ a; run Q p; approve Q/ a; approve Q/ b; approve Q z; "
	for name, script := range map[string]string{
		"the parent is made up": parentTwice + "by P Q; by P/ Q/; !end P/ k; !end P s; !start P s > session end $P --value; !start P/ a; !resume P/ k; !resume P p; end P p; !resume P p > already closed; end P/ k; state P ended",
		"the child is made up":  "run P p; deny P/ a; run K k; approve K a; approve K b; !resume P p; !resume P/ k; !start P s; end P/ k; approve P z",
		"the older one succeeds": "run S k; deny S a; run M k; !run N k; !resume S k; deny M a; resume S k; !resume M k; approve S a; approve S b; " +
			"by M S; !resume M k; !end M a; start M a",
		"a part is made up":      "run S k; deny S a; run M k; approve M a; deny M b; by S -; !resume S k; end S a; approve S b; !resume M k",
		"the failure is skipped": "run S k; approve S a; deny S b; run M k; skip M b; approve M a; by S -; resume S k; approve S b",
		"two runs of a parent": "run P p 06:00; deny P/ a; run Q p 18:00; deny Q/ a; !run K k; run K k 18:00; approve K a; approve K b; " +
			"by P/ -; by Q/ K; !resume Q p; run L k; !run R p 06:00; approve L a; approve L b; by P/ L",
		"the parent is yet to start it": "run S k 01:00; run P p 06:00 S; !run K k > $P is still open; stop P p; !run K k; !run K k 06:00; run K k 07:00",
		"its second attempt is yet to": "run S k 01:00; run P p 06:00; deny P/ a; run Q p 06:00 S; stop Q p; run K k; !resume Q p; approve K a; approve K b; " +
			"!resume Q p; skip Q s; resume Q p",
		"a part with a failed child":    "run P p/s; !revive -; approve P/ a; deny P/ b; !revive -; resume P s; approve P/ b; !revive -",
		"a part whose child is made up": "run P p/s; deny P/ a; run K k; approve K a; approve K b; !revive -; end P s; !revive -",
		"a part and the whole":          "run P p/z; deny P z; !revive -; run Q p; !revive -; approve Q/ a; approve Q/ b; approve Q z; by P Q",
		"the whole and a part":          "run P p; deny P/ a; run Q p/z; approve Q z; by P -",
		"a run that never began":        "run S k 01:00; run P p 06:00 S; !revive -; stop P p; revive -",
		"a success before the failure":  "run S k; approve S a; deny S b; run M k; deny M a; resume S k; approve S b; by M -",
		"its successor is made up": "run P p; approve P/ a; deny P/ b; run Q p; skip Q/ b; approve Q/ a; approve Q z; by P -; " +
			"!resume P p > session skip $P z; skip P z; resume P p; approve P/ b; state P ended",
		"the failure is overruled": "run S k; deny S a; run M k; deny M a; end M a; approve M b; !resume S k > session skip $S b; skip S b; resume S k",
		"only the second reaches the child": "run P q; deny P first; run Q q; approve Q first; approve Q/ a; deny Q/ b; !resume P q > session resume $Q; !end P first; " +
			"resume Q q; approve Q/ b; by P Q",
		"a part reaches the child":        "run P q; deny P first; run Q q/s; approve Q/ a; deny Q/ b; !resume P q; resume Q s; approve Q/ b; !resume P q; skip P s; resume P q",
		"the child does nothing":          "run P q; deny P first; run Q q/s; deny Q/ a; resume P q",
		"a part of the child is made up":  "run P q; deny P first; run Q q/s; deny Q/ a; run K k/a; approve K a; !resume P q > $K has done a part",
		"a repeated part is named":        "run P p; approve P/ a; deny P/ b; run Q p > part of s has already succeeded in session $P",
		"a part leaves the range waiting": "run S k; run T k 13:00 S; deny S a; run M k/a > futago session start $T; approve M a; start T k; state T running",
		"skips come before ends":          "run S k; deny S a; run M k/b; approve M b; run N k/a; approve N a; !resume S k > session skip $S b; skip S b; end S a",
		"a cancelled range":               "run S k; run T k 13:00 S; run U k 14:00 T; stop T k; !resume U k; resume T k; resume U k; state U waiting",
		"a range continues":               "run S k; run T k 13:00 S; deny S a; run M k; approve M a; state T waiting; approve M b; state T running",
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				const ask = "approval: {question: q}}"
				for _, text := range []string{
					"{id: k, jobs: [{id: a, " + ask + ", {id: b, when: {job: a}, " + ask + "]}",
					"{id: q, jobs: [{id: first, " + ask + ", {id: s, when: {job: first}, start: {unit: k}}]}",
					"{id: p, jobs: [{id: s, start: {unit: k}}, {id: z, when: {job: s}, " + ask + "]}",
				} {
					u, err := yamljson.ReadOne[futago.JobUnit]([]byte(text))
					s.Must(err)
					s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
				}
				ids := map[string]string{}
				for step := range strings.SplitSeq(script, "; ") {
					words, refused := strings.CutPrefix(step, "!")
					words, advice, _ := strings.Cut(words, " > ")
					err := playAttempt(s, ids, strings.Fields(words))
					if (err != nil) != refused || !strings.Contains(fmt.Sprint(err, ids["notes"]), os.Expand(advice, func(name string) string { return ids[name] })) {
						s.Fatalf("%s: %v", step, err)
					}
					time.Sleep(time.Second)
				}
			})
		})
	}
}

func playAttempt(s *tasktest.Sim, ids map[string]string, w []string) (refused error) {
	l := s.Leader()
	page, err := l.Replica.Store.Sessions(s.Context(), futago.SessionQuery{})
	s.Must(err)
	find := func(name string) futago.SessionHead {
		for _, h := range page.Sessions {
			if parent, nested := strings.CutSuffix(name, "/"); h.ID == ids[name] || nested && strings.HasPrefix(h.Trigger.Run, ids[parent]) {
				return h
			}
		}
		return futago.SessionHead{}
	}
	switch h := find(w[1]); w[0] {
	case "run":
		unit, job, _ := strings.Cut(w[2], "/")
		req := batch.BusinessDays{JobStart: futago.JobStart{Unit: futago.JobID(unit), Job: futago.JobID(job)}}
		req.Day = "2026-12-20"
		if len(w) > 3 {
			req.Time = w[3]
		}
		starts, err := scheduler.ManualStarts(s.Context(), l.Replica, req, time.Now())
		if err != nil {
			return err
		}
		js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), starts[0].JobStart, starts[0].Cause)
		s.Must(err)
		js.After, ids[w[1]] = ids[w[len(w)-1]], js.ID
		ids["notes"], refused = scheduler.CheckDay(s.Context(), l.Replica.Store, &js)
		if refused == nil {
			s.Must(s.Propose(&command.StartSession{Session: js}))
		}
	case "revive":
		u, err := l.Replica.Store.JobUnit(s.Context(), "p")
		s.Must(err)
		refused = scheduler.CheckRevived(s.Context(), l.Replica.Store, &u, &futago.Trigger{}, find("P").Trigger.Due)
	case "by", "state":
		if w[0] == "by" && h.MadeUpBy != find(w[2]).ID || w[0] == "state" && string(h.Whole.State) != w[2] {
			s.Fatalf("%s: got %+v", w, h)
		}
	default:
		stored, err := l.Replica.Store.Session(s.Context(), h.ID)
		s.Must(err)
		op := futago.JobOperation{Session: h.ID, Job: futago.JobID(w[2]), Verb: futago.JobVerb(w[0]), By: "test"}
		if op.Verb == futago.JobVerbEnd {
			op.Value = new(0)
		}
		refused = scheduler.RefuseMadeUp(s.Context(), l.Replica.Store, stored, op)
		if refused == nil {
			refused = s.Propose(&command.OperateSession{Operation: op})
		}
	}
	return refused
}

func TestSimMakeUpFollowsThePlan(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte("{id: u, jobs: [{id: a, approval: {question: q}}, {id: b, when: {job: a}, approval: {question: q}}]}"))
		s.Must(err)
		s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
		l, due := s.Leader(), time.Now().Add(-time.Hour)
		fail := func(kind string) (b futago.Job) {
			js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "u"}, futago.JobTrigger{Kind: kind, Due: due})
			s.Must(err)
			js.Unit.Jobs[1].Skip = kind == "schedule"
			_, err = scheduler.CheckDay(s.Context(), l.Replica.Store, &js)
			s.Must(err)
			s.Must(s.Propose(&command.StartSession{Session: js}))
			s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: js.ID, Job: "a", Verb: "deny", By: "test"}}))
			return js.Unit.Jobs[1]
		}
		fail("schedule")
		if !fail("manual").Skip {
			s.Error("the planned skip was dropped")
		}
		if err := scheduler.CheckRevived(s.Context(), l.Replica.Store, &u, &futago.Trigger{}, due); err == nil {
			s.Error("a run that was made up can be restored")
		}
		u, err = l.Replica.Store.JobUnit(s.Context(), "u")
		s.Must(err)
		u.Name = "edited"
		s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
		if b := fail("manual"); b.Skip || !b.Hold {
			s.Errorf("after an edit, got %+v", b)
		}
	})
}
