package manager

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/futago/futago/internal/access/server/enddates"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/metric/server/history"
	"github.com/futago/futago/internal/recovery/server/backups"
	"github.com/futago/futago/internal/recovery/server/expiry"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

// purgeWait is how long a purge waits for stopped managers to elect a leader.
const purgeWait = 15 * time.Second

// Purge deletes events. It restarts managers that have stopped for lack of space.
func (s clusterService) Purge(ctx context.Context, a service.Actor, req retention.PurgeRequest) (res retention.PurgeResult, err error) {
	if err := req.Validate(); err != nil {
		return res, err
	}
	s.m.space.beginPurge()
	res, err = s.purgeOnce(ctx, req)
	if errors.Is(err, errSessionOver) { // it was already stopping for lack of space
		res, err = s.purgeOnce(ctx, req)
	}
	if res.Events > 0 && !req.DryRun {
		s.m.reports.report("purge", futago.SeverityNotice,
			fmt.Sprintf("%s purged %d events from before %s", a.Name, res.Events, req.Before.UTC().Format(time.RFC3339)))
	}
	return res, err
}

var errSessionOver = errors.New("the manager was stopping")

// purgeOnce wraps errSessionOver if the session ended before anything was done.
func (s clusterService) purgeOnce(ctx context.Context, req retention.PurgeRequest) (retention.PurgeResult, error) {
	ses, err := s.m.awaitLeader(ctx)
	if err != nil {
		return retention.PurgeResult{}, err
	}
	enforcer := expiry.Enforcer{Env: s.m.taskEnv(), Free: func() (uint64, error) { return freeBytes(s.m.dir.Path()) }}
	res, err := enforcer.Purge(ctx, ses.replica, req)
	current, _ := s.m.session() // nil while it is stopped
	deleted := res.Events > 0 && !req.DryRun
	if err != nil && current != ses && !deleted {
		err = errors.Join(err, errSessionOver)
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
	for _, ms := range st.Members {
		switch l := ms.Local; {
		case l.IntakePaused && ms.Member == st.Leader:
			clusterfact.Add(st, clusterfact.IntakePaused.New())
		case l.LowSpace:
			clusterfact.Advise(st, clusterfact.LowSpace.New(ms.Member, l.FreeBytes>>20))
		case l.DaysUntilFull > 0:
			clusterfact.Advise(st, clusterfact.DiskFilling.New(ms.Member, l.DaysUntilFull))
		}
	}
	s, err := m.session()
	if err != nil {
		return
	}
	m.reviews.Report(ctx, s.replica, st)
	st.Budget = m.budget.Use(ctx, s.replica)
	clusterfact.AdviseText(st, catalog.Exceeded(st.Budget)...)
	ends, _ := enddates.Next(ctx, s.replica.Records()) // the replica's failure has its own finding
	for _, end := range ends {
		clusterfact.Advise(st, end)
	}
	decisions, _ := takeover.Decisions(ctx, s.replica) // as above
	clusterfact.Advise(st, decisions...)
	term := m.leadership.Load()
	if term != nil {
		clusterfact.Advise(st, term.Survivors.Findings()...)
		clusterfact.Advise(st, term.Monitors.Findings()...)
	}
	if term != nil && term.Groups != nil {
		clusterfact.Advise(st, term.Groups.LostPairs()...)
	}
	backups.Report(ctx, s.replica.Records(), st)
	history.Report(ctx, s.replica.Records(), st)
	if _, set, err := expiry.Policy(ctx, s.replica); err == nil && !set {
		clusterfact.Advise(st, clusterfact.NoRetention.New())
	}
}
