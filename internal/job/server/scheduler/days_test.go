package scheduler_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// Each step is "run NAME UNIT[/JOB] [TIME] [AFTER]", "revive -", "VERB SESSION JOB", "state SESSION STATE" or "by SESSION OTHER",
// which names the session that made it up. A leading ! expects a refusal, and > a text. The child of P is P/.
func TestSimRunsOfADay(t *testing.T) {
	for name, script := range map[string]string{
		"the parent is made up": "run P p; deny P/ a; run Q p; approve Q/ a; approve Q/ b; approve Q z; " +
			"by P Q; by P/ Q/; !end P/ k; !end P s; !start P s; !start P/ a; !resume P/ k; !resume P p; end P p; end P/ k; state P ended",
		"the child is made up": "run P p; deny P/ a; run K k; approve K a; approve K b; !resume P/ k; !start P s; end P/ k; approve P z",
		"the older one succeeds": "run S k; deny S a; run M k; !run N k; !resume S k; !start S a; deny M a; resume S k; !resume M k; approve S a; approve S b; " +
			"by M S; !resume M k; !end M a; start M a",
		"two runs of a parent": "run P p 06:00; deny P/ a; run Q p 18:00; deny Q/ a; !run K k; run K k 18:00; approve K a; approve K b; " +
			"by P/ -; by Q/ K; run L k; !run R p 06:00; approve L a; approve L b; by P/ L",
		"the parent is yet to start it": "run S k 01:00; run P p 06:00 S; !run K k > $P is still open; stop P p; !run K k; !run K k 06:00; run K k 07:00",
		"a part with a failed child":    "run P p/s; !revive -; approve P/ a; deny P/ b; !revive -; resume P s; approve P/ b; !revive -",
		"a part and the whole":          "run P p/z; deny P z; !revive -; run Q p; !revive -; approve Q/ a; approve Q/ b; approve Q z; by P Q",
		"a run that never began":        "run S k 01:00; run P p 06:00 S; !revive -; stop P p; revive -",
		"only the second reaches the child": "run P q; deny P first; run Q q; approve Q first; approve Q/ a; deny Q/ b; !end P first; " +
			"resume P q; approve NEW/ b; by P NEW; !resume P q",
		"a cancelled range": "run S k; run T k 13:00 S; run U k 14:00 T; stop T k; !resume U k; resume T k; resume U k; state U waiting",
		"a range continues": "run S k; run T k 13:00 S; deny S a; run M k; approve M a; state T waiting; approve M b; state T running",
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				const ask = "approval: {question: q}}"
				setUnits(s,
					"{id: k, jobs: [{id: a, "+ask+", {id: b, when: {job: a}, "+ask+"]}",
					"{id: q, jobs: [{id: first, "+ask+", {id: s, when: {job: first}, start: {unit: k}}]}",
					"{id: p, jobs: [{id: s, start: {unit: k}}, {id: z, when: {job: s}, "+ask+"]}")
				ids := map[string]string{}
				for step := range strings.SplitSeq(script, "; ") {
					time.Sleep(1100 * time.Millisecond)
					words, refused := strings.CutPrefix(step, "!")
					words, advice, _ := strings.Cut(words, " > ")
					err := playAttempt(s, ids, strings.Fields(words))
					if (err != nil) != refused || !strings.Contains(fmt.Sprint(err), os.Expand(advice, func(name string) string { return ids[name] })) {
						s.Fatalf("%s: %v", step, err)
					}
				}
			})
		})
	}
}

func playAttempt(s *tasktest.Sim, ids map[string]string, w []string) error {
	l := s.Leader()
	r := scheduler.Request{Replica: l.Replica, ID: task.NewID(), User: "test"}
	list, err := ledger.Sessions(s.Context(), l.Replica, futago.SessionQuery{})
	s.Must(err)
	s.Must(ledger.Ledger{Replica: l.Replica}.MarkMadeUp(s.Context(), list))
	find := func(name string) futago.SessionHead {
		parent, nested := strings.CutSuffix(name, "/")
		for _, h := range list {
			if h.ID == ids[name] || (nested && strings.HasPrefix(h.Trigger.Run, ids[parent])) {
				return h
			}
		}
		return futago.SessionHead{}
	}
	switch h := find(w[1]); w[0] {
	case "run":
		unit, job, _ := strings.Cut(w[2], "/")
		req := batch.BusinessDays{Unit: futago.JobID(unit), Job: futago.JobID(job), Day: "2026-12-20"}
		if len(w) > 3 {
			req.Time = w[3]
		}
		out, proposals, err := l.Scheduler.StartByHand(s.Context(), r, req)
		if err != nil {
			return err
		}
		proposals[0].Session.After, ids[w[1]] = ids[w[len(w)-1]], out.ID
		return s.Propose(proposals[0])
	case "revive":
		u, err := l.Replica.Store.JobUnit(s.Context(), "p")
		s.Must(err)
		return scheduler.CheckRevived(s.Context(), l.Replica, &u, &futago.Trigger{}, find("P").Trigger.Due)
	case "by", "state":
		if (w[0] == "by" && h.MadeUpBy != find(w[2]).ID) || (w[0] == "state" && string(h.Whole.State) != w[2]) {
			s.Fatalf("%s: got %+v", w, h)
		}
		return nil
	default:
		p, err := l.Scheduler.Operate(s.Context(), r, futago.JobOperation{Session: h.ID, Job: futago.JobID(w[2]), Verb: futago.JobVerb(w[0]), Value: map[string]*int{"end": new(0)}[w[0]]})
		if err != nil {
			return err
		}
		if start, ok := p.(*command.StartSession); ok {
			ids["NEW"] = start.Session.ID
		}
		return s.Propose(p)
	}
}

func TestSimMakeUpFollowsThePlan(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const unit = "{id: u, name: %s, jobs: [{id: a, approval: {question: q}}, {id: b, when: {job: a}, approval: {question: q}}]}"
		setUnits(s, fmt.Sprintf(unit, "first"))
		l, due := s.Leader(), time.Date(2027, 1, 3, 12, 0, 0, 0, time.UTC)
		fail := func(js futago.JobSession) futago.Job {
			s.Must(s.Propose(&command.StartSession{Session: js}))
			s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: js.ID, Job: "a", Verb: "deny", By: "test"}}))
			return js.Unit.Jobs[1]
		}
		makeUp := func() futago.Job {
			r := scheduler.Request{Replica: l.Replica, ID: task.NewID()}
			_, proposals, err := l.Scheduler.StartByHand(s.Context(), r, batch.BusinessDays{Unit: "u", Day: "2027-01-03"})
			s.Must(err)
			return fail(proposals[0].Session)
		}
		planned, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "u"}, futago.JobTrigger{Kind: "schedule", Due: due})
		s.Must(err)
		planned.Unit.Jobs[1].Skip = true
		fail(planned)
		if !makeUp().Skip {
			s.Error("the planned skip was dropped")
		}
		if err := scheduler.CheckRevived(s.Context(), l.Replica, &planned.Unit, &futago.Trigger{}, due); err == nil {
			s.Error("a run that was made up can be restored")
		}
		setUnits(s, fmt.Sprintf(unit, "edited"))
		if b := makeUp(); b.Skip || !b.Hold {
			s.Errorf("after an edit, got %+v", b)
		}
	})
}
