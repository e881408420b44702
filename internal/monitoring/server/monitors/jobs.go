package monitors

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

// agentDelay is how long a job's check waits for an agent to fetch it.
const agentDelay = 2 * time.Minute

// endValues are the exit codes of Nagios plugins.
var endValues = map[alert.Priority]int{alert.OK: 0, alert.Warning: 1, alert.Critical: 2, alert.Unknown: 3, alert.NotMonitored: 3}

// Job returns the performer of a monitor job's run, or nil for any other order.
func (e *Engine) Job(o *futago.RunOrder) task.Job {
	if monitoring.OrderedMonitor(o) == "" {
		return nil
	}
	return e.runJob
}

func (e *Engine) runJob(ctx context.Context, _ *task.Replica, t futago.Topic) *futago.RunResult {
	c, err := e.current(ctx)
	if err != nil {
		return nil
	}
	name, r := monitoring.OrderedMonitor(t.Run), futago.RunResult{Run: t.Run.Run, Facility: t.Facility, End: futago.RunNotStarted}
	node, exists := c.nodes.Node(t.Facility)
	switch d := c.monitors[name]; {
	case d == nil:
		r.Detail = fmt.Sprintf("there is no monitor %q", name)
	case !exists:
		r.Detail = fmt.Sprintf("node %s does not exist", t.Facility)
	default:
		check, cancel := context.WithTimeout(ctx, 2*d.TimeLimit()+agentDelay)
		defer cancel()
		start := time.Now()
		s := e.once(check, c, d, &node, true)
		r.End, r.ExitCode, r.Stdout = futago.RunExited, endValues[s.Worst()], jobOutput(s.Items)
		r.StartedAt, r.EndedAt, r.Elapsed = s.At, e.env.Now().UTC(), futago.Duration(time.Since(start))
	}
	return &r
}

// jobOutput puts the worst item last, because a failed job's message quotes the last line.
func jobOutput(items []monitoring.Verdict) futago.Output {
	slices.SortStableFunc(items, func(a, b monitoring.Verdict) int { return a.Priority.Rank() - b.Priority.Rank() })
	var out []byte
	for _, v := range items {
		out = fmt.Appendln(out, strings.TrimSpace(fmt.Sprintln(v.Key, v.Priority, v.Measurements(), v.Message)))
	}
	return futago.Output{Size: uint64(len(out)), Tail: out[max(0, len(out)-futago.DefaultKeptOutput):]}
}
