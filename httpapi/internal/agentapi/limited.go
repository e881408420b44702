package agentapi

import (
	"context"
	"io"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Agents // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Agents, limits rest.Limits) service.Agents { return limited{limits, next} }

// Only a role without limits can be granted the routes of these methods.

func (v limited) AgentPackages() fleet.Files {
	return v.next.AgentPackages()
}

func (v limited) ClusterCA() []byte {
	return v.next.ClusterCA()
}

func (v limited) EnrolmentTokens(ctx context.Context) ([]fleet.EnrolmentToken, error) {
	return v.next.EnrolmentTokens(ctx)
}

func (v limited) RevokeEnrolmentToken(ctx context.Context, a service.Actor, id string) error {
	return v.next.RevokeEnrolmentToken(ctx, a, id)
}

func (v limited) CallWinRM(context.Context, service.Actor, winrm.Call) (winrm.CallResult, error) {
	return winrm.CallResult{}, v.Closed("CallWinRM")
}

func (v limited) AttachedRuns(context.Context) ([]string, error) {
	return nil, v.Closed("AttachedRuns")
}

func (v limited) ClaimFiles(context.Context, futago.Agent, consumed.Claim) (consumed.Record, error) {
	return consumed.Record{}, v.Closed("ClaimFiles")
}

func (v limited) ReportFiles(context.Context, futago.Agent, consumed.Report) (consumed.Holder, error) {
	return consumed.Holder{}, v.Closed("ReportFiles")
}

func (v limited) TakeAccount(context.Context, futago.Agent, evidence.Account) error {
	return v.Closed("TakeAccount")
}

func (v limited) ClaimLog(context.Context, futago.Agent, monitoring.LogClaim) (monitoring.LogProgress, error) {
	return monitoring.LogProgress{}, v.Closed("ClaimLog")
}

// RunLog needs no limit, because the run has passed those of the Backend.
func (v limited) RunLog(ctx context.Context, run *futago.Run) (io.ReadCloser, *futago.Fact) {
	return v.next.RunLog(ctx, run)
}

func (v limited) PutRunLog(context.Context, futago.Agent, string, int64, io.Reader) error {
	return v.Closed("PutRunLog")
}
