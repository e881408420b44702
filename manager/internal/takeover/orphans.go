package takeover

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/finding"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/manager/internal/task"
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
	_, found, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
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
		list = append(list, finding.LostRun.New(run))
	}
	return list
}

// CheckStart delays a run within a session that must run alone while an orphan may be of the same unit.
// A run's name has no unit, so the name of its job decides. The agent repeats its request.
func (s *Survivors) CheckStart(ctx context.Context, r *task.Replica, name string) error {
	run, open := r.Machine.OpenRun(name)
	if !open || run.State != futago.RunStateOrdered || !strings.Contains(name, "~") || s.intact.Load() {
		return nil
	}
	orphans, err := s.orphans(ctx, r)
	if orphans == nil {
		return err
	}
	exclusive, err := exclusiveJobs(ctx, r, name)
	if err != nil {
		return err
	}
	for _, orphan := range orphans {
		_, job := sessionAndJob(orphan)
		if exclusive[job] {
			return finding.LostRun.Error(futago.CodeUnavailable, orphan)
		}
	}
	return nil
}

// exclusiveJobs returns the jobs that a run must not overlap: those of each session around it that runs alone.
func exclusiveJobs(ctx context.Context, r *task.Replica, run string) (map[futago.JobID]bool, error) {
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
	return jobsWithin(ctx, r, units)
}

// jobsWithin names some jobs, their children, and the jobs of the units that they start.
func jobsWithin(ctx context.Context, r *task.Replica, queue []*futago.Job) (map[futago.JobID]bool, error) {
	jobs := map[futago.JobID]bool{}
	loaded := map[futago.JobID]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		j := queue[0]
		jobs[j.ID] = true
		for i := range j.Jobs {
			queue = append(queue, &j.Jobs[i])
		}
		if j.Start == nil || loaded[j.Start.Unit] {
			continue
		}
		loaded[j.Start.Unit] = true
		unit, err := r.Store.JobUnit(ctx, j.Start.Unit)
		if err == nil {
			queue = append(queue, &unit.Job)
		} else if futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
	}
	return jobs, nil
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
