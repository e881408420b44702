package agentapi

import (
	"context"
	"crypto/x509"
	"io"
	"net/netip"
	"slices"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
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

// RunLog needs no limit, because the run has passed those of the runs.
func (v limited) RunLog(ctx context.Context, run *futago.Run) (io.ReadCloser, *futago.Fact) {
	return v.next.RunLog(ctx, run)
}

func (v limited) PutRunLog(context.Context, futago.Agent, string, int64, io.Reader) error {
	return v.Closed("PutRunLog")
}

func (v limited) Agents(ctx context.Context) ([]futago.AgentStatus, error) {
	r, err := v.Reach(ctx)
	if err != nil || !v.Reads("agents") {
		return nil, err
	}
	all, err := v.next.Agents(ctx)
	return access.Filter(all, func(a futago.AgentStatus) bool { return r.Scopes == nil || slices.ContainsFunc(a.Serves, r.Covers) }), err
}

// These have no limits beyond the permission of their routes.

func (v limited) RemoveAgent(ctx context.Context, a service.Actor, id string) error {
	return v.next.RemoveAgent(ctx, a, id)
}

func (v limited) IssueAgentToken(ctx context.Context, t futago.AgentToken) (string, error) {
	return v.next.IssueAgentToken(ctx, t)
}

// These are closed to custom roles.

func (v limited) EnrolAgent(context.Context, futago.Enrolment) (futago.Enrolled, error) {
	return futago.Enrolled{}, v.Closed("EnrolAgent")
}

func (v limited) RenewAgent(context.Context, futago.Agent, futago.Enrolment) (futago.Enrolled, error) {
	return futago.Enrolled{}, v.Closed("RenewAgent")
}

func (v limited) Agent(context.Context, []*x509.Certificate) (futago.Agent, error) {
	return futago.Agent{}, v.Closed("Agent")
}

func (limited) PollAgent(futago.Agent, futago.AgentPoll, netip.Addr, func(futago.AgentOrders, error)) func(silent bool) {
	return nil
}

func (v limited) StartAgentRun(context.Context, futago.Agent, futago.RunStart) (futago.RunGrant, error) {
	return futago.RunGrant{}, v.Closed("StartAgentRun")
}

func (v limited) EndAgentRun(context.Context, futago.Agent, futago.RunResult) error {
	return v.Closed("EndAgentRun")
}

func (v limited) AgentOutput(context.Context, futago.Agent, []futago.OutputPart) error {
	return v.Closed("AgentOutput")
}

func (v limited) PutAgentFile(context.Context, futago.Agent, string, string, int64, int64, io.Reader) error {
	return v.Closed("PutAgentFile")
}

func (v limited) AgentFile(context.Context, futago.Agent, string, string) (io.ReadCloser, int64, error) {
	return nil, 0, v.Closed("AgentFile")
}
