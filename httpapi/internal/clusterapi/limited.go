package clusterapi

import (
	"context"
	"io"
	"net/http"
	"time"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
	"github.com/futago/futago/internal/replica/keyring"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Cluster // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Cluster, limits rest.Limits) service.Cluster {
	return limited{limits, next}
}

func (v limited) Status(ctx context.Context) (futago.ClusterStatus, error) {
	if !v.Reads("status") {
		return futago.ClusterStatus{}, v.Role.Deny("read status")
	}
	return v.next.Status(ctx)
}

func (v limited) Switches(ctx context.Context, before uint64, limit int) ([]futago.Switch, error) {
	if !v.Reads("status") {
		return nil, nil
	}
	return v.next.Switches(ctx, before, limit)
}

func (v limited) Switchover(ctx context.Context, term uint64, to futago.MemberID) (futago.Progress, error) {
	if !v.Reads("status") {
		return futago.Progress{}, v.Role.Deny("read status")
	}
	return v.next.Switchover(ctx, term, to)
}

// These have no limits beyond the permission of their routes.

func (v limited) Member() futago.MemberID {
	return v.next.Member()
}

func (v limited) Leader() (futago.MemberID, string) {
	return v.next.Leader()
}

func (v limited) VerifyRead(ctx context.Context) error {
	return v.next.VerifyRead(ctx)
}

func (v limited) Switch(ctx context.Context, term uint64) (futago.Switch, error) {
	return v.next.Switch(ctx, term)
}

func (v limited) WhatIf(ctx context.Context) (futago.Forecast, error) {
	return v.next.WhatIf(ctx)
}

// These are closed to custom roles.

func (v limited) Ready(context.Context) error {
	return v.Closed("Ready")
}

func (v limited) IssueJoinToken(context.Context, futago.MemberID, time.Duration) (string, error) {
	return "", v.Closed("IssueJoinToken")
}

func (v limited) SwitchLeader(context.Context, service.Actor, futago.MemberID) (futago.Progress, error) {
	return futago.Progress{}, v.Closed("SwitchLeader")
}

func (v limited) Claimed(context.Context, command.ID, bool) (*command.Claim, error) {
	return nil, v.Closed("Claimed")
}

func (v limited) RecordClaim(context.Context, service.Actor) error {
	return v.Closed("RecordClaim")
}

func (v limited) Drill(context.Context, service.Actor, futago.DrillKind, bool) (futago.Drill, error) {
	return futago.Drill{}, v.Closed("Drill")
}

func (v limited) MoveRegister(context.Context, service.Actor, string, string) error {
	return v.Closed("MoveRegister")
}

func (v limited) PutMaintenance(context.Context, service.Actor, futago.Maintenance, bool) (futago.Maintenance, error) {
	return futago.Maintenance{}, v.Closed("PutMaintenance")
}

func (v limited) EndMaintenance(context.Context, service.Actor, futago.MemberID) error {
	return v.Closed("EndMaintenance")
}

func (v limited) Backup(context.Context, string, func(ctx context.Context, name string) io.Writer) error {
	return v.Closed("Backup")
}

func (v limited) Diary(context.Context, time.Time) (processlog.Report, error) {
	return processlog.Report{}, v.Closed("Diary")
}

func (v limited) Diag(context.Context, time.Time, func(ctx context.Context, name string) io.Writer) error {
	return v.Closed("Diag")
}

func (v limited) Milestone(context.Context, uint64) (futago.Milestone, error) {
	return futago.Milestone{}, v.Closed("Milestone")
}

func (v limited) Replays(context.Context) ([]futago.Replay, error) {
	return nil, v.Closed("Replays")
}

func (v limited) Replay(context.Context, service.Actor, futago.ReplayBatch) error {
	return v.Closed("Replay")
}

func (limited) Fencing() fence.Service {
	return nil
}

func (v limited) ConfirmClock(context.Context, service.Actor, futago.MemberID) (time.Time, error) {
	return time.Time{}, v.Closed("ConfirmClock")
}

func (v limited) EndSafeMode(context.Context, service.Actor) ([]string, error) {
	return nil, v.Closed("EndSafeMode")
}

func (limited) SecretKey() keyring.SecretKey {
	return keyring.SecretKey{}
}

func (v limited) RotateSecretKey(context.Context, service.Actor) error {
	return v.Closed("RotateSecretKey")
}

func (v limited) Purge(context.Context, service.Actor, retention.PurgeRequest) (retention.PurgeResult, error) {
	return retention.PurgeResult{}, v.Closed("Purge")
}

func (v limited) ForwardChange(context.Context, http.ResponseWriter, *http.Request, bool) error {
	return v.Closed("ForwardChange")
}

func (v limited) AwaitFounding(context.Context) error {
	return v.Closed("AwaitFounding")
}

func (limited) CutOff() bool {
	return false
}

func (limited) Endpoint(context.Context) *access.Endpoint {
	return nil
}
