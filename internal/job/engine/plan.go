package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Plan tells what a session would do if all went well. It plays the session on an engine of
// its own, where every run ends at once, people do what is asked of them, and nothing else
// happens. The arguments are as for [Prepare], and Plan fails as that does.
func Plan(w World, start futago.JobSession, calendars []futago.Calendar) ([]futago.JobStep, error) {
	given := map[string]string{}
	for _, v := range start.Unit.Variables {
		if v.Job != "" || v.Ask != "" && v.Type == futago.JobTypeSecret {
			given[v.Name] = "{{" + v.Name + "}}"
		}
	}
	maps.Copy(given, start.Given)
	start.Unit, _ = start.Unit.WithSecrets(func(v *futago.JobVariable) (string, error) { return "{{" + v.Name + "}}", nil }) // never fails
	start.Given, start.Trigger.Run = given, ""
	start, err := Prepare(start, calendars)
	if err != nil {
		return nil, err
	}
	p := planner{e: New(w), now: start.StartedAt, after: map[futago.JobID]string{}}
	p.e.advance(p.now)
	s, refused := p.e.begin(start)
	if refused != nil {
		return nil, refused
	}
	p.s = s
	for p.take(p.e.done()); !s.over(); {
		if len(p.steps) > 2*futago.MaxJobs {
			return nil, futago.Errorf(futago.CodeInvalid, "the plan has more than %d steps", 2*futago.MaxJobs)
		}
		out, err := p.next()
		if err != nil {
			return nil, err
		}
		p.take(out)
	}
	return p.steps, nil
}

type planner struct {
	e     *Engine
	s     *session
	now   time.Time
	open  []string                // runs that have not ended
	after map[futago.JobID]string // what somebody had to do for a job
	steps []futago.JobStep
}

// next does what the session waits for: a run, a person, time, or at last another session.
func (p *planner) next() (Effects, error) {
	if len(p.open) > 0 {
		run := p.open[0]
		p.open = p.open[1:]
		return p.e.Ended(p.now, &futago.RunResult{Run: run, End: futago.RunExited, ExitCode: p.good(run)}), nil
	}
	waits := p.e.Waits(p.now, p.s.ID)
	if i := slices.IndexFunc(waits, func(w futago.JobWait) bool { return w.For == "person" }); i >= 0 {
		return p.person(waits[i])
	}
	if at := p.e.Next(); !at.IsZero() {
		p.now = at
		return p.e.Advance(at), nil
	}
	i := slices.IndexFunc(waits, func(w futago.JobWait) bool { return w.For == "session" })
	if i < 0 {
		return Effects{}, futago.Errorf(futago.CodeInternal, "the plan makes no progress after %v", waits)
	}
	p.after[waits[i].Job] = "after " + waits[i].Detail
	return p.operate(futago.JobOperation{Job: waits[i].Job, Verb: futago.JobVerbStart})
}

// person releases a job, or approves.
func (p *planner) person(w futago.JobWait) (Effects, error) {
	j := &p.s.jobs[p.s.index[w.Job]]
	if j.Held {
		p.after[w.Job] = "after it is released"
		return p.operate(futago.JobOperation{Job: w.Job, Verb: futago.JobVerbRelease})
	}
	op := futago.JobOperation{Job: w.Job, Verb: futago.JobVerbApprove}
	if len(j.def.Approval.Users) > 0 {
		op.By = j.def.Approval.Users[0]
	}
	p.steps = append(p.steps, futago.JobStep{Job: w.Job, At: p.now, Text: w.Detail, Detail: "after it is approved"})
	return p.operate(op)
}

func (p *planner) operate(op futago.JobOperation) (Effects, error) {
	op.Session = p.s.ID
	out, refused := p.e.Operate(p.now, op)
	if refused != nil {
		return out, refused
	}
	return out, nil
}

// good returns the first end value that is normal for the job of a run.
func (p *planner) good(run string) int {
	s, i, _ := p.e.find(run)
	for value := range 1000 {
		if s != nil && s.statusOf(s.jobs[i].def, value) == futago.JobNormal {
			return value
		}
	}
	return 0
}

// take makes steps of what has happened.
func (p *planner) take(out Effects) {
	for _, a := range out.Actions {
		if a.Order != nil {
			p.ordered(a.Order)
		}
	}
	for _, j := range out.Jobs {
		i := p.s.index[j.Job]
		if parent := p.s.jobs[i].parent; j.State != futago.JobEnded || parent >= 0 && p.s.jobs[parent].StartedAt.IsZero() {
			continue // it runs, or its net says it all
		}
		if j.Reason != futago.JobRan {
			p.steps = append(p.steps, futago.JobStep{Job: j.Job, At: p.now, Reason: j.Reason, Detail: j.Detail})
		}
	}
}

// ordered makes a step of an order, or adds its nodes to the step before, where the same is run.
func (p *planner) ordered(o *Order) {
	id := futago.JobID(strings.Split(o.Name, "~")[1])
	step := futago.JobStep{Job: id, At: p.now, Nodes: o.Nodes, Detail: p.after[id]}
	var node *futago.Node
	for _, n := range o.Nodes {
		p.open = append(p.open, o.Name+":"+string(n))
		node = p.e.node(n)
	}
	if o.Nodes == nil {
		p.open = append(p.open, o.Name)
	}
	step.Text = p.s.describe(p.s.index[id], node)
	if n := len(p.steps); n > 0 && p.steps[n-1].Job == id && p.steps[n-1].Text == step.Text && p.steps[n-1].At.Equal(step.At) {
		p.steps[n-1].Nodes = append(p.steps[n-1].Nodes, o.Nodes...)
		return
	}
	p.steps = append(p.steps, step)
}

// describe says what a job runs, with the values of variables in their places.
func (s *session) describe(i int, node *futago.Node) string {
	def := s.jobs[i].def.MapTexts(func(text string, _ bool) string {
		out, err := s.expand(i, node, text)
		if err != nil {
			return text
		}
		return out
	})
	switch {
	case def.Run != nil && def.Run.Script != "":
		first, _, _ := strings.Cut(def.Run.Script, "\n")
		return strings.TrimSpace(def.Run.Command + " <<< " + first)
	case def.Run != nil:
		return def.Run.Command
	case def.File != nil:
		return fmt.Sprintf("wait for %s: %s", def.File.Path, cmp.Or(def.File.Event, "exists"))
	case def.Transfer != nil:
		return fmt.Sprintf("%s %s of %s to %s", def.Transfer.Step, def.Transfer.Path, def.Transfer.From, def.Transfer.Directory)
	case def.HTTP != nil:
		return cmp.Or(def.HTTP.Method, "GET") + " " + def.HTTP.URL
	case def.Monitor != nil:
		return "monitor " + def.Monitor.Name
	case def.Balancer.Drain != "":
		return "drain in " + def.Balancer.Drain
	case def.Balancer.Enable != "":
		return "enable in " + def.Balancer.Enable
	default:
		return strings.TrimSpace(fmt.Sprintf("session of %s %s", def.Start.Unit, def.Start.Job))
	}
}
