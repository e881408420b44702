package takeover

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task"
)

const (
	// reportLife is how long the runs of a silent agent count. It exceeds the longest poll.
	reportLife = 20 * time.Minute
	// maxNamed is how many orphans the status names.
	maxNamed = 5
)

// Ended forgets a run whose result has arrived, because its agent's next poll may be minutes away.
func (s *Survivors) Ended(agent, run string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.reported[agent], run)
	if i >= 0 {
		s.reported[agent] = slices.Delete(slices.Clone(s.reported[agent]), i, i+1)
	}
}

// orphans returns the runs that agents have of sessions which only a lost history knew.
func (s *Survivors) orphans(ctx context.Context, r *task.Replica) (list []string, _ error) {
	found, err := hasLoss(ctx, r)
	s.intact.Store(err == nil && !found)
	if err != nil || !found {
		return nil, err
	}
	var runs []string
	s.mu.Lock()
	for agent, at := range s.polled {
		if time.Since(at) < reportLife {
			runs = append(runs, s.reported[agent]...)
		}
	}
	s.mu.Unlock()
	runs = slices.DeleteFunc(runs, func(run string) bool {
		_, open := r.Machine.OpenRun(run)
		return open || !strings.Contains(run, "~")
	})
	for _, run := range runs {
		id, _ := sessionAndJob(run)
		_, err := r.Store.Session(ctx, id)
		if futago.CodeOf(err) == futago.CodeNotFound {
			list = append(list, run)
		} else if err != nil {
			return nil, err
		}
	}
	slices.Sort(list)
	return list, nil
}

func sessionAndJob(run string) (string, futago.JobID) {
	session, rest, _ := strings.Cut(run, "~")
	job, _, _ := strings.Cut(rest, "~")
	return session, futago.JobID(job)
}

// Findings names the orphans for the status.
func (s *Survivors) Findings() (list []*futago.Fact) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, run := range s.orphaned[:min(len(s.orphaned), maxNamed)] {
		list = append(list, clusterfact.LostRun.New(run))
	}
	return list
}

// CheckStart delays a run within a session that must run alone while an orphan may be of the same unit.
// A run's name has no unit, so an orphan counts for the jobs that resemble it most. The agent repeats its request.
func (s *Survivors) CheckStart(ctx context.Context, r *task.Replica, name string) error {
	run, open := r.Machine.OpenRun(name)
	if !open || run.State != futago.RunStateOrdered || !strings.Contains(name, "~") || s.intact.Load() {
		return nil
	}
	orphans, err := s.orphans(ctx, r)
	if orphans == nil {
		return err
	}
	exclusive, err := exclusiveUnits(ctx, r, name)
	if len(exclusive) == 0 || err != nil {
		return err
	}
	units, errUnits := r.Store.JobUnits(ctx)
	nodes, errNodes := r.Repository(ctx)
	if err := cmp.Or(errUnits, errNodes); err != nil {
		return err
	}
	all := make([]*futago.Job, len(units))
	for i := range units {
		all[i] = &units[i].Job
	}
	for _, orphan := range orphans {
		own := resemblance(exclusive, orphan, nodes)
		if own > 0 && own >= resemblance(all, orphan, nodes) {
			return clusterfact.LostRun.Error(futago.CodeUnavailable, orphan)
		}
	}
	return nil
}

// resemblance ranks the job in some nets that fits a run best: 3 for its name and node, 2 for only its
// name, and 1 for only its node, because the lost history may have renamed or added the job.
func resemblance(nets []*futago.Job, run string, nodes *node.Index) (best int) {
	_, name := sessionAndJob(run)
	_, node := futago.CutRunName(run)
	includesNode := func(target string) bool {
		return strings.Contains(target, "{{") || slices.Contains(nodes.Nodes(futago.FacilityID(target)), node)
	}
	for _, net := range nets {
		batch.First(net, func(j *futago.Job) bool {
			rank := 0
			if j.Jobs == nil && slices.Contains(work.Leaves(j), name) {
				rank += 2
			}
			if includesNode(j.On) || (j.Transfer != nil && includesNode(string(j.Transfer.From))) {
				rank++
			}
			best = max(best, rank)
			return false
		})
	}
	return best
}

// exclusiveUnits returns the units that a run must not overlap: that of each session around it which
// runs alone, and those that they start.
func exclusiveUnits(ctx context.Context, r *task.Replica, run string) ([]*futago.Job, error) {
	var units []*futago.Job
	for run != "" {
		id, _ := sessionAndJob(run)
		session, err := r.Store.Session(ctx, id)
		if futago.CodeOf(err) == futago.CodeNotFound { // an outer session may have expired
			break
		}
		if err != nil {
			return nil, err
		}
		alone, err := runsAlone(ctx, r, &session.Start)
		if err != nil {
			return nil, err
		}
		if alone {
			units = append(units, &session.Start.Unit.Job)
		}
		run = session.Start.Trigger.Run
	}
	return withNestedUnits(ctx, r, units)
}

func withNestedUnits(ctx context.Context, r *task.Replica, units []*futago.Job) (_ []*futago.Job, err error) {
	loaded := map[futago.JobID]bool{}
	for i := 0; i < len(units) && err == nil; i++ {
		batch.First(units[i], func(j *futago.Job) bool {
			if j.Start == nil || loaded[j.Start.Unit] {
				return false
			}
			loaded[j.Start.Unit] = true
			unit, failed := r.Store.JobUnit(ctx, j.Start.Unit)
			if failed == nil {
				units = append(units, &unit.Job)
			} else if futago.CodeOf(failed) != futago.CodeNotFound {
				err = failed
			}
			return err != nil
		})
	}
	return units, err
}

// runsAlone reports whether a session's unit or trigger forbids an overlap.
func runsAlone(ctx context.Context, r *task.Replica, s *futago.JobSession) (bool, error) {
	if s.Unit.Alone || s.Alone {
		return true, nil
	}
	t, err := r.Store.Trigger(ctx, s.Trigger.By)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return false, nil
	}
	return t.Alone && t.Start.Unit == s.Unit.ID, err
}
