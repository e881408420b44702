package manager

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/manager/internal/backups"
	"github.com/futago/futago/manager/internal/catalog"
	"github.com/futago/futago/manager/internal/expiry"
)

// purgeWait is how long a purge waits for stopped managers to elect a leader.
const purgeWait = 15 * time.Second

// Purge deletes events. It restarts managers that have stopped for lack of space.
func (s service) Purge(ctx context.Context, a httpapi.Actor, req retention.PurgeRequest) (res retention.PurgeResult, err error) {
	if err := req.Validate(); err != nil {
		return res, err
	}
	s.m.space.beginPurge()
	ses, err := s.m.awaitLeader(ctx)
	if err != nil {
		return res, err
	}
	enforcer := expiry.Enforcer{Env: s.m.taskEnv(), Free: func() (uint64, error) { return freeBytes(s.m.dir.Path()) }}
	res, err = enforcer.Purge(ctx, ses.replica, req)
	if res.Events > 0 && !req.DryRun {
		s.m.reports.report("purge", futago.SeverityNotice,
			fmt.Sprintf("%s purged %d events from before %s", a.Name, res.Events, req.Before.UTC().Format(time.RFC3339)))
	}
	return res, err
}

func (m *Manager) awaitLeader(ctx context.Context) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, purgeWait)
	defer cancel()
	for {
		ses, err := m.session()
		if err == nil {
			if _, ok := ses.raft.Leader(); ok {
				return ses, nil
			}
			err = futago.Errorf(futago.CodeUnavailable, "the cluster has no leader").WithAction("see futago status")
		}
		sleep(ctx, spaceCheck)
		if ctx.Err() != nil {
			return nil, err
		}
	}
}

// advise adds the advice on disk space and retention.
func (m *Manager) advise(ctx context.Context, st *futago.ClusterStatus) {
	add := func(format string, args ...any) { st.Advice = append(st.Advice, fmt.Sprintf(format, args...)) }
	for _, ms := range st.Members {
		switch l := ms.Local; {
		case l.IntakePaused && ms.Member == st.Leader:
			st.Findings = append(st.Findings, "traps wait in the spools because disk space is low: free some, or run futago purge")
		case l.LowSpace:
			add("%s has only %d MiB of disk space left: free some, or run futago purge", name(ms.Member), l.FreeBytes>>20)
		case l.DaysUntilFull > 0:
			add("days until the disk of %s is full, at the recent rate: %d", name(ms.Member), l.DaysUntilFull)
		}
	}
	s, err := m.session()
	if err != nil {
		return
	}
	st.Advice = append(st.Advice, m.dangling.Report(ctx, s.replica)...)
	st.Budget = m.budget.Use(ctx, s.replica)
	st.Advice = append(st.Advice, catalog.Exceeded(st.Budget)...)
	m.secrets.Report(ctx, s.replica, m.dir.Keys(), st)
	backups.Report(ctx, s.replica.Records(), st)
	if st.ClusterVersion >= clusterversion.V2 {
		if _, set, err := expiry.Policy(ctx, s.replica); err == nil && !set {
			add("no retention policy is set, so events are kept until the disk is full: see futago retention set --help")
		}
	}
}
