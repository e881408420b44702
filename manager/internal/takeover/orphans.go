package takeover

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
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

// CheckStart delays a run of a session that must run alone while an orphan may be of the same unit.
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
	id, _ := sessionAndJob(name)
	session, err := r.Store.Session(ctx, id)
	if err != nil {
		return err
	}
	alone, err := runsAlone(ctx, r, &session.Start)
	if !alone {
		return err
	}
	for _, orphan := range orphans {
		_, job := sessionAndJob(orphan)
		if hasJob(&session.Start.Unit.Job, job) {
			return futago.Errorf(futago.CodeUnavailable, "%s", fact.Text(finding.LostRun.New(orphan)))
		}
	}
	return nil
}

func hasJob(j *futago.Job, id futago.JobID) bool {
	return j.ID == id || slices.ContainsFunc(j.Jobs, func(child futago.Job) bool { return hasJob(&child, id) })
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
