package console

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
)

// stage plays a session of jobs, and keeps its parts as the store does.
type stage struct {
	e     *engine.Engine
	now   time.Time
	start futago.JobSession
	jobs  map[futago.JobID]futago.SessionJob
	runs  map[futago.JobID]map[futago.FacilityID]futago.SessionRun
	open  []string // runs that have not ended
}

// Nodes implements [engine.World].
func (*stage) Nodes(id futago.FacilityID) []*futago.Node {
	if id == "pair" {
		return []*futago.Node{{ID: "n1"}, {ID: "n2"}}
	}
	return []*futago.Node{{ID: id}}
}

// Operates implements [engine.World].
func (*stage) Operates(string, time.Time) bool { return true }

// Places implements [engine.World].
func (*stage) Places(string) int { return 1 }

// Ended implements [engine.World].
func (*stage) Ended(futago.JobID, futago.JobID, time.Time) []futago.SessionJob { return nil }

// stagedUnit has a job of each sort that people treat differently.
var stagedUnit = futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{
	{ID: "one", On: "pair", Run: &futago.JobCommand{Command: "x"}},
	{ID: "net", When: &futago.JobCondition{Job: "one", Ended: []futago.JobStatus{futago.JobAny}}, Jobs: []futago.Job{
		{ID: "ask", Approval: &futago.JobApproval{Question: "Go on?"}},
		{ID: "line1", On: "n1", Queue: "q", Run: &futago.JobCommand{Command: "x"}},
		{ID: "line2", On: "n2", Queue: "q", Run: &futago.JobCommand{Command: "x"}},
	}},
	{ID: "again", On: "n3", Run: &futago.JobCommand{Command: "x"}, Repeat: &futago.JobRepeat{Times: 3, Interval: futago.Duration(time.Hour)}},
	{ID: "held", On: "n1", Hold: true, Run: &futago.JobCommand{Command: "x"}},
	{ID: "late", On: "n1", Run: &futago.JobCommand{Command: "x"}, When: &futago.JobCondition{Job: "net"}},
}}}

func newStage(t *rapid.T) *stage {
	s := &stage{
		now:  time.Date(2027, 1, 31, 13, 0, 0, 0, time.UTC),
		jobs: map[futago.JobID]futago.SessionJob{}, runs: map[futago.JobID]map[futago.FacilityID]futago.SessionRun{},
	}
	var err error
	if s.start, err = engine.Prepare(futago.JobSession{ID: "s1", Unit: stagedUnit, StartedAt: s.now}, nil); err != nil {
		t.Fatal(err)
	}
	s.e, s.start.ClusterVersion = engine.New(s), rapid.SampledFrom([]uint32{0, 3}).Draw(t, "version")
	out, refused := s.e.Start(s.now, s.start)
	if refused != nil {
		t.Fatal(refused)
	}
	s.keep(out)
	return s
}

func (s *stage) keep(out engine.Effects) {
	for _, k := range out.Cleared {
		delete(s.runs, k.Job)
	}
	for _, j := range out.Jobs {
		s.jobs[j.Job] = j
	}
	for _, r := range out.Runs {
		if s.runs[r.Job] == nil {
			s.runs[r.Job] = map[futago.FacilityID]futago.SessionRun{}
		}
		s.runs[r.Job][r.Node] = r
	}
	for _, a := range out.Actions {
		if a.Order != nil {
			for _, n := range a.Order.Nodes {
				s.open = append(s.open, a.Order.Name+":"+string(n))
			}
		}
	}
}

func (s *stage) parts() (list []futago.SessionJob, all []futago.SessionRun) {
	for _, id := range slices.Sorted(maps.Keys(s.jobs)) {
		list = append(list, s.jobs[id])
	}
	for _, id := range slices.Sorted(maps.Keys(s.runs)) {
		for _, n := range slices.Sorted(maps.Keys(s.runs[id])) {
			all = append(all, s.runs[id][n])
		}
	}
	return list, all
}

// engine is one that has just loaded the session.
func (s *stage) engine() *engine.Engine {
	e := engine.New(s)
	list, all := s.parts()
	e.Load(s.start, list, all)
	return e
}

// rows are those of the page.
func (s *stage) rows() (rows []*jobRow) {
	list, all := s.parts()
	tree := engine.Tree(s.now, s.start, list, all)
	look(&tree, nil, &tally{}, func(j *jobRow) { rows = append(rows, j) })
	return rows
}

// TestChoices_AreAccepted: whatever has happened in a session, the engine does what a button
// says, but for what only it can know.
func TestChoices_AreAccepted(t *testing.T) {
	seen := map[futago.JobVerb]bool{}
	rapid.Check(t, func(t *rapid.T) {
		s := newStage(t)
		for range rapid.IntRange(0, 12).Draw(t, "steps") {
			s.step(t)
		}
		for _, r := range s.rows() {
			for _, c := range r.Choices() {
				seen[c.Verb] = true
				_, refused := s.engine().Operate(s.now, futago.JobOperation{Session: "s1", Job: r.Job, Verb: c.Verb, Value: c.Value, By: "mai"})
				if refused != nil && !strings.Contains(refused.Message, "comes after") {
					t.Fatalf("%s of job %s, which is %s: %v", c.Verb, r.Job, r.Is.Word, refused)
				}
			}
			if r.Asks() && len(r.Answers()) == 0 {
				t.Fatalf("job %s waits for a person, who can do nothing", r.Job)
			}
		}
	})
	if len(seen) != 8 {
		t.Errorf("only %v were ever offered", slices.Sorted(maps.Keys(seen)))
	}
}

// step ends a run, lets time pass, or presses a button.
func (s *stage) step(t *rapid.T) {
	s.now = s.now.Add(time.Duration(rapid.SampledFrom([]int{1, 90}).Draw(t, "minutes")) * time.Minute)
	s.keep(s.e.Advance(s.now))
	if len(s.open) > 0 && rapid.Bool().Draw(t, "end") {
		i := rapid.IntRange(0, len(s.open)-1).Draw(t, "run")
		res := futago.RunResult{Run: s.open[i], End: futago.RunExited, ExitCode: rapid.IntRange(0, 1).Draw(t, "code")}
		if rapid.IntRange(0, 2).Draw(t, "unknown") == 0 {
			res = futago.RunResult{Run: s.open[i], End: futago.RunIndeterminate, Detail: "the host failed"}
		}
		s.open = slices.Delete(s.open, i, i+1)
		s.keep(s.e.Ended(s.now, &res))
		return
	}
	r := rapid.SampledFrom(s.rows()).Draw(t, "job")
	choices := r.Choices()
	if len(choices) == 0 {
		return
	}
	c := rapid.SampledFrom(choices).Draw(t, "choice")
	if !s.e.Has("s1") {
		s.e = s.engine()
	}
	out, _ := s.e.Operate(s.now, futago.JobOperation{Session: "s1", Job: r.Job, Verb: c.Verb, Value: c.Value, By: "mai"})
	s.keep(out)
}
