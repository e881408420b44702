package agentservice

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/run/server/remote"
)

// serving returns the leader's tasks if an agent serves a node, or with formerly if it did.
func (s Service) serving(a futago.Agent, node futago.FacilityID, formerly bool) (*term.Term, error) {
	term := s.Term()
	if term == nil {
		return nil, s.NotLeading()
	}
	current, former, err := term.Served(a)
	if err != nil {
		return nil, err
	}
	if slices.Contains(current, node) || formerly && slices.Contains(former, node) {
		return term, nil
	}
	return nil, futago.Errorf(futago.CodeForbidden, "agent %s does not serve node %.64q", a.Name, node).WithAction("see futago agents for what it serves")
}

func (s Service) ClaimFiles(ctx context.Context, a futago.Agent, c consumed.Claim) (consumed.Record, error) {
	if err := (&consumed.Report{Journal: c.Journal}).Check(); err != nil {
		return consumed.Record{}, err
	}
	term, err := s.serving(a, c.Watch.Facility, false)
	if err != nil {
		return consumed.Record{}, err
	}
	return term.Triggers.ClaimFiles(ctx, c)
}

func (s Service) ReportFiles(ctx context.Context, a futago.Agent, r consumed.Report) (consumed.Holder, error) {
	if err := r.Check(); err != nil {
		return consumed.Holder{}, err
	}
	term, err := s.serving(a, r.Watch.Facility, true)
	if err != nil {
		return consumed.Holder{}, err
	}
	if r.Verdict != nil {
		term.Files.Report(r.Watch.Facility, *r.Verdict)
		return consumed.Holder{}, nil
	}
	return term.Triggers.ReportFiles(ctx, a.Name, r)
}

func (s Service) TakeAccount(ctx context.Context, a futago.Agent, account evidence.Account) error {
	if err := account.Check(); err != nil {
		return err
	}
	term := s.Term()
	if term == nil {
		return s.NotLeading()
	}
	err := term.Accounts.Take(ctx, a, &account, term.Triggers.RecordLostFiles)
	if futago.CodeOf(err) == futago.CodeConflict { // with an earlier attempt
		return futago.Errorf(futago.CodeUnavailable, "the report may not have been committed").Wrap(err).WithAction("retry")
	}
	return err
}

func (s Service) ClaimLog(ctx context.Context, a futago.Agent, c monitoring.LogClaim) (monitoring.LogProgress, error) {
	term, err := s.serving(a, c.Node, false)
	if err != nil {
		return monitoring.LogProgress{}, err
	}
	return term.Monitors.ClaimLog(ctx, a, c)
}

func (s Service) AttachedRuns(ctx context.Context) ([]string, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return remote.Attached(ctx, replica)
}
