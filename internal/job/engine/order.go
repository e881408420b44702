package engine

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/run/found"
)

// order orders runs of a job that have their places. Nodes for which the order is the
// same share one.
func (s *session) order(i int, runs []int) {
	j := &s.jobs[i]
	shared := map[bool]*Order{} // for Windows, and for all else
	hasLeft := s.departures(i)
	namesNode := sync.OnceValue(func() bool { return s.namesNode(j.def) })
	for _, n := range runs {
		r := &j.runs[n]
		if hasLeft(r) {
			s.finish(i, n, futago.RunNotStarted, futago.JobNormal, work.NormalValue(j.def), "left out, because it is no longer a managed node of the job")
			continue
		}
		if r.Child != "" {
			s.rejoin(i)
			continue
		}
		var node *futago.Node
		if r.Node != "" {
			if node = s.e.node(r.Node); node == nil {
				s.fail(i, n, fmt.Errorf("node %s does not exist any more", r.Node))
				continue
			}
		}
		windows := node != nil && node.Platform == futago.PlatformWindows
		o := shared[windows]
		if o == nil {
			var err error
			if o, err = s.newOrder(i, node); err != nil {
				s.fail(i, n, err)
				continue
			}
			if o != nil && !namesNode() {
				shared[windows] = o
			}
		}
		r.State, r.Run, r.Start = futago.JobRunning, o.Name, o.Start
		if rolls(j.def) {
			r.OrderedAt = s.e.now
		}
		if r.Node != "" {
			o.Nodes = append(o.Nodes, r.Node)
			r.Run += ":" + string(r.Node)
		}
		s.changedRun(i, n)
	}
}

// fail ends a run that cannot even be ordered. It has its place on the node.
func (s *session) fail(i, n int, err error) {
	s.finish(i, n, futago.RunNotStarted, futago.JobAbnormal, -1, err.Error())
}

// newOrder makes an order and puts it among the actions, without nodes yet. An approval is
// asked for by a report.
func (s *session) newOrder(i int, node *futago.Node) (*Order, error) {
	j := &s.jobs[i]
	var failed error
	env, added := map[string]string{}, 0
	def := j.def.MapTexts(func(text string, shell bool) string {
		if failed != nil {
			return ""
		}
		out, err := s.expandFor(i, node, text, shell, env)
		if added += len(out) - len(text); err == nil && added > maxExpansion && s.ClusterVersion >= 3 {
			err = errExpansion
		}
		failed = cmp.Or(failed, err)
		return out
	})
	if failed == nil && s.SafeDefaults {
		failed = s.applySafeDefaults(i, node, &def)
	}
	if failed != nil {
		return nil, failed
	}
	if def.Run != nil && def.Run.Shell != "" && def.Run.Script == "" && node.Platform == futago.PlatformWindows {
		return nil, errors.New("on Windows, shell applies only to a script")
	}
	j.Orders++
	s.changed(i)
	o := &Order{Name: fmt.Sprintf("%s~%s~%d", s.ID, j.def.ID, j.Orders)}
	if def.Approval != nil {
		j.runs[0].Detail = def.Approval.Question
		s.report(futago.SeverityNotice, i, s.title(i)+" asks: "+def.Approval.Question)
		return o, nil
	}
	if node != nil {
		o.StartBefore = s.e.now.Add(cmp.Or(def.StartWithin, futago.DefaultJobStart).D())
	}
	var err error
	switch {
	case def.Run != nil:
		o.Run = runOrder(def.Run, env)
		o.Run.Strict = s.SafeDefaults && def.Run.IsStrict()
	case def.Start != nil:
		o.Start = def.Start
	case def.Monitor != nil && s.runsMonitors():
		o.Run = &futago.RunOrder{KeepOutput: futago.DefaultKeptOutput}
		o.Run.Task, err = json.Marshal(map[string]*futago.JobMonitor{"monitor": def.Monitor})
	case !def.Balancer.IsZero():
		o.Run = &futago.RunOrder{KeepOutput: futago.DefaultKeptOutput}
		o.Run.Task, err = lb.TaskOf(&def)
	case def.Monitor != nil:
		o.Monitor = def.Monitor
	default:
		o.Run, err = s.taskOrder(i, &def)
	}
	if err != nil {
		return nil, err
	}
	if o.Run != nil {
		o.Run.Session, o.Run.Job = s.ID, string(j.def.ID)
		s.addSearch(j.def.ID, o.Run)
		s.addFileCheck(i, node, o.Run)
	}
	s.e.act(Action{Order: o})
	return o, nil
}

// runsMonitors reports whether monitor jobs are ordered. In cluster version 1 they never start.
func (s *session) runsMonitors() bool { return s.ClusterVersion >= 2 }

func runOrder(c *futago.JobCommand, env map[string]string) *futago.RunOrder {
	maps.Copy(env, c.Env)
	o := &futago.RunOrder{
		Command: c.Command, Script: c.Script, User: c.User, Login: c.Login, Directory: c.Directory, Env: env,
		KeepOutput: cmp.Or(c.KeepOutput, futago.DefaultKeptOutput), OutputFile: c.OutputFile, AppendFile: c.AppendFile,
		StopCommand: c.StopCommand, Grace: c.Grace, Shell: c.Shell,
	}
	if c.Script != "" && c.Shell != "" {
		o.Command, o.Shell = c.Shell, ""
	}
	return o
}

// taskOrder is for jobs that are no commands. def is changed.
func (s *session) taskOrder(i int, def *futago.Job) (*futago.RunOrder, error) {
	o := &futago.RunOrder{KeepOutput: futago.DefaultKeptOutput}
	if def.HTTP != nil {
		o.KeepOutput = futago.MaxKeptOutput
	}
	if s.namesFoundFile(s.jobs[i].def) {
		o.Env = map[string]string{found.LiteralPath: "1"}
	}
	if t := def.Transfer; t != nil && t.Step == futago.JobReceive {
		if t.Sender = s.sender(def.When.Job); t.Sender == "" {
			return nil, fmt.Errorf("job %s has sent nothing", def.When.Job)
		}
	}
	var err error
	o.Task, err = json.Marshal(futago.JobTask{File: def.File, Transfer: def.Transfer, HTTP: def.HTTP})
	return o, err
}

// sender returns the run by which a job sent files last, "" for none.
func (s *session) sender(id futago.JobID) string {
	k, ok := s.index[id]
	if !ok || len(s.jobs[k].runs) == 0 {
		return ""
	}
	return s.jobs[k].runs[0].Run // the only one, see spread
}

// namesNode reports whether the order is another one for each node.
func (s *session) namesNode(def *futago.Job) (yes bool) {
	def.MapTexts(func(text string, _ bool) string {
		for _, p := range futago.ParseJobText(text) {
			v := s.declared(p.Variable)
			yes = yes || strings.HasPrefix(p.Variable, "node.") || (v != nil && s.variesByNode(v))
		}
		return text
	})
	return yes
}
