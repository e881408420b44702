package takeover

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	// survivorInterval is how often the leader checks whether the job of a survivor was stopped.
	survivorInterval = 2 * time.Second
	// maxReported is how many bytes of run names are kept for one agent.
	maxReported = 32 << 10
)

// Survivors is the leader task that stops the processes of stopped jobs after a lost history. The log
// has ended their runs as indeterminate, or lacks them, so only the agents' polls name them.
type Survivors struct {
	env task.Env
	// wake answers the long polls of nodes.
	wake func(...futago.FacilityID)
	// intact means that the latest check found no lost history, so that starts need none.
	intact atomic.Bool

	mu       sync.Mutex
	reported map[string][]string  // run names, by agent
	polled   map[string]time.Time // when each of those agents reported
	orphaned []string             // at the latest check
	stops    map[futago.FacilityID][]string
}

// NewSurvivors creates the task of one leadership term.
func NewSurvivors(env task.Env, wake func(...futago.FacilityID)) *Survivors {
	return &Survivors{env: env, wake: wake, reported: map[string][]string{}, polled: map[string]time.Time{}}
}

// Report replaces the runs that an agent has.
func (s *Survivors) Report(agent string, runs []string) {
	var kept []string
	size := 0
	for _, name := range runs {
		size += len(name)
		if size <= maxReported && name != "" {
			kept = append(kept, name)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if kept == nil {
		delete(s.reported, agent)
		delete(s.polled, agent)
		return
	}
	s.reported[agent] = kept
	s.polled[agent] = time.Now()
}

// Survives reports whether an agent still has a run of a session.
func (s *Survivors) Survives(session string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for agent, runs := range s.reported {
		isOfSession := func(run string) bool { return strings.HasPrefix(run, session+"~") }
		if time.Since(s.polled[agent]) < reportLife && slices.ContainsFunc(runs, isOfSession) {
			return true
		}
	}
	return false
}

// hasLoss reports whether a part of the history is gone, by any procedure or by a revert.
func hasLoss(ctx context.Context, r *task.Replica) (bool, error) {
	_, found, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if found || err != nil {
		return found, err
	}
	reverts, err := work.Reverts.Scan(ctx, r.Records(), record.Range{Limit: 1})
	return len(reverts) > 0, err
}

// Topics returns the stop orders for some nodes.
func (s *Survivors) Topics(nodes []futago.FacilityID) (topics []futago.Topic) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, node := range nodes {
		for _, run := range s.stops[node] {
			topics = append(topics, futago.Topic{Number: "stop " + run, Facility: node, Stop: &futago.StopOrder{Run: run}})
		}
	}
	return topics
}

// Run works until ctx is done.
func (s *Survivors) Run(ctx context.Context) { s.env.Loop(ctx, "surviving runs", s.check) }

func (s *Survivors) check(ctx context.Context, r *task.Replica) error {
	defer task.Sleep(ctx, survivorInterval)
	s.mu.Lock()
	reported := slices.Collect(maps.Values(s.reported))
	s.mu.Unlock()
	stops, err := stoppedRuns(ctx, r, slices.Concat(reported...))
	if err != nil {
		return err
	}
	var orphans []string
	if len(reported) > 0 {
		orphans, err = s.orphans(ctx, r)
	}
	s.mu.Lock()
	s.stops, s.orphaned = stops, orphans
	s.mu.Unlock()
	for node := range stops {
		s.wake(node)
	}
	return err
}

// stoppedRuns selects the runs whose job was stopped, and for which the log has no stop order.
func stoppedRuns(ctx context.Context, r *task.Replica, runs []string) (map[futago.FacilityID][]string, error) {
	stops := map[futago.FacilityID][]string{}
	if len(runs) == 0 {
		return stops, nil
	}
	found, err := hasLoss(ctx, r)
	if err != nil || !found {
		return stops, err
	}
	sessions := map[string]*batch.Session{}
	for _, run := range runs {
		id, name := sessionAndJob(run)
		_, open := r.Machine.OpenRun(run)
		if open || name == "" {
			continue
		}
		if sessions[id] == nil {
			stored, err := r.Store.Session(ctx, id)
			if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
				return nil, err
			}
			sessions[id] = &batch.Session{Number: stored.Number, Start: stored.Start, Jobs: stored.Jobs, Runs: stored.Runs}
		}
		job := sessions[id].Job(name)
		if job.Stopping || job.Reason == futago.JobStopped {
			_, node := futago.CutRunName(run)
			stops[node] = append(stops[node], run)
		}
	}
	return stops, nil
}

// Fate is what becomes of the process of a run that is not open.
type Fate int

// The fates.
const (
	// Over means that no lost history has ended the run, or that its result has arrived since.
	Over Fate = iota
	// Survives means that the process may still run, and must be left running.
	Survives
	// MustStop means that it may still run, although its job was stopped.
	MustStop
)

// FateOf is for the runs that the leader itself follows on a host without an agent.
func FateOf(ctx context.Context, r *task.Replica, name string) (Fate, error) {
	gap, found, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if err != nil || !found {
		return Over, err
	}
	run, err := r.Store.Run(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return Over, nil
	}
	endedByGap := run.State == futago.RunStateIndeterminate && run.EndedAt.Equal(gap.From)
	if err != nil || !endedByGap || run.Evidence != nil {
		return Over, err
	}
	stops, err := stoppedRuns(ctx, r, []string{name})
	if len(stops) > 0 || run.Stop != nil {
		return MustStop, err
	}
	return Survives, err
}
