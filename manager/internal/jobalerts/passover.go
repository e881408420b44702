package jobalerts

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// reconnectTime is how long an agent may be away, as for a restart, before a job prefers another node.
const reconnectTime = 30 * time.Second

// passOverAbsent moves a job that needs only one of its nodes from one whose agent is away to the next,
// if an untried node could run it now. A job with its own start_within waits for that long instead.
func (f *finder) passOverAbsent(ctx context.Context, s *session, j *job) error {
	needsOne := j.def.Nodes == futago.JobOnFailover || j.def.Nodes == futago.JobOnAny
	needsAgent := j.def.Monitor == nil && j.def.Balancer.IsZero()
	if !needsOne || !needsAgent || j.def.StartWithin != 0 || s.stored.Start.ClusterVersion < clusterversion.V8 {
		return nil
	}
	i := slices.IndexFunc(j.runs, f.awaitsAbsentAgent)
	if i < 0 || !slices.ContainsFunc(j.runs, f.couldStart) {
		return nil
	}
	return f.Env.Propose(ctx, f.replica, task.NewID(), &command.EndRun{Result: futago.RunResult{
		Run: j.runs[i].Run, Facility: j.runs[i].Node, Request: work.PassOver,
		End: futago.RunNotStarted, Detail: "its agent is not connected",
	}})
}

func (f *finder) awaitsAbsentAgent(run futago.SessionRun) bool {
	open, found := f.replica.Machine.OpenRun(run.Run)
	if !found || open.State != futago.RunStateOrdered {
		return false
	}
	p := f.Agents.Presence(run.Node)
	return !p.Connected && !p.Expected && time.Since(p.Heard) >= reconnectTime && !f.agentless(run.Node)
}

// couldStart reports whether a run has yet to be tried, on a node that can be reached.
func (f *finder) couldStart(run futago.SessionRun) bool {
	if run.State != futago.JobWaiting {
		return false
	}
	p := f.Agents.Presence(run.Node)
	return p.Connected && p.Doubt == "" || f.agentless(run.Node)
}
