package takeover

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// clockTolerance is how far a receipt may be ahead of the leader's clock without being of a later history.
	clockTolerance = 5 * time.Second
	// maxCachedWorks bounds a workCache.
	maxCachedWorks = 10_000
)

// Receipt returns the proof of a start that was just granted. It is zero if
// the run cannot be read, which only costs the agent's record of it.
func (a *Accounts) Receipt(ctx context.Context, r *task.Replica, name string) (receipt futago.RunReceipt) {
	run, open := r.Machine.OpenRun(name)
	if !open {
		return receipt
	}
	a.noteKnown(run.Agent, run.Request)
	return futago.RunReceipt{Run: name, Request: run.Request, Agent: run.Agent, At: run.GrantedAt, Work: a.works.of(ctx, r, name)}
}

// workCache has the work of each session. Thousands of a session's runs can start together, and
// reading it takes time in proportion to them.
type workCache struct {
	mu        sync.Mutex
	bySession map[string]string
}

// of returns the work of a run, or "".
func (c *workCache) of(ctx context.Context, r *task.Replica, run string) string {
	id, job := sessionAndJob(run)
	if job == "" {
		return ""
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bySession[id] != "" {
		return c.bySession[id]
	}
	s, err := r.Store.Session(ctx, id)
	if err != nil || s.Start.Work == nil {
		return ""
	}
	if c.bySession == nil || len(c.bySession) >= maxCachedWorks {
		c.bySession = map[string]string{}
	}
	c.bySession[id] = s.Start.Work.ID
	return s.Start.Work.ID
}

func (a *Accounts) noteKnown(agent, request string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.known[agent] = request
}

func (a *Accounts) needsCheck(agent futago.Agent, receipt futago.RunReceipt) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	isOwn := receipt.Request != "" && receipt.Agent == agent.ID // another ID is of another enrolment
	return isOwn && receipt.Request != a.known[agent.ID]
}

// CheckStart records a revert that an agent's newest receipt shows, before that agent gets another start.
func (a *Accounts) CheckStart(ctx context.Context, r *task.Replica, agent futago.Agent, receipt futago.RunReceipt) error {
	if !a.needsCheck(agent, receipt) {
		return nil
	}
	select {
	case <-a.started:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	nodes, _, err := a.agents.Served(agent)
	if err == nil {
		err = a.check(ctx, r, agent, nodes, receipt)
	}
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "cannot compare the agent's last start with the log").Wrap(err).WithAction("retry")
	}
	return nil
}

// check compares a receipt with the log.
func (a *Accounts) check(ctx context.Context, r *task.Replica, agent futago.Agent, nodes []futago.FacilityID, receipt futago.RunReceipt) error {
	if !a.needsCheck(agent, receipt) {
		return nil
	}
	gap, err := a.missingPeriod(ctx, r, receipt)
	if gap != nil && err == nil {
		if err = r.Raft.VerifyRead(ctx); err == nil { // this replica may have been behind
			gap, err = a.missingPeriod(ctx, r, receipt)
		}
	}
	if gap != nil && err == nil {
		err = a.recordRevert(ctx, r, *gap, nodes)
	}
	if err == nil && len(nodes) > 0 {
		a.noteKnown(agent.ID, receipt.Request)
	}
	return err
}

// missingPeriod returns the part of the history that had a start which the log has never held, or nil.
// A run that was only deleted was granted while the log had entries, so its time is in no outage.
func (a *Accounts) missingPeriod(ctx context.Context, r *task.Replica, receipt futago.RunReceipt) (*futago.Period, error) {
	run, err := r.Store.Run(ctx, receipt.Run)
	if run.Request == receipt.Request || (err != nil && futago.CodeOf(err) != futago.CodeNotFound) {
		return nil, err
	}
	losses, err := a.losses.Get(ctx, r)
	recorded := func(p futago.Period) bool {
		return !receipt.At.Before(p.From) && (p.Until.IsZero() || !receipt.At.After(p.Until))
	}
	if err != nil || slices.ContainsFunc(losses.Restores, recorded) {
		return nil, err
	}
	for _, revert := range losses.Reverts { // it may lack this agent's units
		if revert.Within(receipt.At) {
			return &revert.Period, nil
		}
	}
	list, err := a.outages.List(ctx, r)
	for _, outage := range list {
		if receipt.At.After(outage.From) && receipt.At.Before(outage.Until) {
			return &outage, err
		}
	}
	now := a.env.Now().UTC()
	if receipt.At.After(now.Add(clockTolerance)) { // the clock has gone back too
		return &futago.Period{From: now, Until: receipt.At}, err
	}
	return nil, err
}

// recordRevert puts the units on some nodes in doubt, unless they are already.
func (a *Accounts) recordRevert(ctx context.Context, r *task.Replica, gap futago.Period, nodes []futago.FacilityID) error {
	a.writing.Lock()
	defer a.writing.Unlock()
	all, err := r.Store.JobUnits(ctx)
	if err != nil {
		return err
	}
	revert, recorded, err := work.Reverts.Get(ctx, r.Records(), work.RestoreName(gap.From))
	if err != nil {
		return err
	}
	units := slices.DeleteFunc(unitsOn(all, nodes, r.Machine.Index()), func(id futago.JobID) bool { return !revert.Units[id].IsZero() })
	if recorded && len(units) == 0 {
		return nil
	}
	a.env.Log.Warn("an agent has had a start that the log lacks: the managers have gone back in time", "from", gap.From, "until", gap.Until, "nodes", nodes)
	return a.env.Propose(ctx, r, task.NewID(), command.Of(entry.LoseHistory{Parted: gap.From, At: gap.Until, Reverted: true, Units: units}))
}

// unitsOn returns the units with a job that may run on one of some nodes, and those that start such a unit.
func unitsOn(all []futago.JobUnit, nodes []futago.FacilityID, index *node.Index) (list []futago.JobID) {
	includes := func(target string) bool {
		isNamed := func(node futago.FacilityID) bool { return slices.Contains(nodes, node) }
		return strings.Contains(target, "{{") || slices.ContainsFunc(index.Nodes(futago.FacilityID(target)), isNamed)
	}
	concerned := func(j *futago.Job) bool {
		sends := j.Transfer != nil && includes(string(j.Transfer.From))
		return includes(j.On) || sends || (j.Start != nil && slices.Contains(list, j.Start.Unit))
	}
	for known := -1; known < len(list); {
		known = len(list)
		for i := range all {
			if !slices.Contains(list, all[i].ID) && batch.First(&all[i].Job, concerned) != nil {
				list = append(list, all[i].ID)
			}
		}
	}
	return list
}
