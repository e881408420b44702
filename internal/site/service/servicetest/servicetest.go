// Package servicetest lets a test of the API or of its clients implement only the methods that it needs.
package servicetest

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/keyring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// All has the methods of every service.
type All interface {
	service.Accounts
	service.Agents
	service.Alerts
	service.Calendars
	service.Cluster
	service.Events
	service.Groups
	service.Jobs
	service.Monitors
	service.Nodes
	service.Objects
	service.Runs
}

// Of returns the services that one value implements.
func Of(all All) service.Services {
	return service.Services{
		Accounts:  all,
		Agents:    all,
		Alerts:    all,
		Calendars: all,
		Cluster:   all,
		Events:    all,
		Groups:    all,
		Jobs:      all,
		Monitors:  all,
		Nodes:     all,
		Objects:   all,
		Runs:      all,
	}
}

// Empty is a manager that stores nothing. It has the methods that requests call on the side, and
// the others panic.
type Empty struct{ All }

var errNone = futago.Errorf(futago.CodeNotFound, "it does not exist")

func (Empty) InTurn(ctx context.Context, _ service.Actor, f func(context.Context) error) error {
	return f(ctx)
}

func (Empty) Endpoint(context.Context) *access.Endpoint { return &access.Endpoint{} }

// ForwardChange fails so that a standby names the leader.
func (Empty) ForwardChange(context.Context, http.ResponseWriter, *http.Request, bool) error {
	return futago.Errorf(futago.CodeIncompatible, "there is no other manager")
}

type noRecords struct{}

func (noRecords) Get(context.Context, string, string) (json.RawMessage, error) { return nil, nil }

func (noRecords) Scan(context.Context, string, record.Range) ([]record.Doc, error) { return nil, nil }

func (Empty) ListObjects(context.Context, resource.Kind, record.Range) ([]resource.Object, error) {
	return nil, nil
}

func (Empty) CatchUp(context.Context) error {
	return nil
}

func (Empty) References(context.Context, resource.Kind, string) ([]resource.Link, error) {
	return nil, nil
}

func (Empty) Horizons(context.Context) (retention.Horizons, error) {
	return retention.Horizons{}, nil
}

func (Empty) Alerts(context.Context, alert.Query) (alert.Page, error) {
	return alert.Page{}, nil
}

func (Empty) Delivered(context.Context, []string) (map[string]bool, error) {
	return nil, nil
}

func (Empty) DiscardCounts(context.Context) ([]eventrule.DiscardCount, error) {
	return nil, nil
}

func (Empty) ListEventNotes(context.Context, record.Range) ([]eventnote.Note, error) {
	return nil, nil
}

func (Empty) MonitorStatus(context.Context, monitoring.Query) (monitoring.Page, error) {
	return monitoring.Page{}, nil
}

func (Empty) TemplateOwners(context.Context) (templates.Survey, error) {
	return templates.Survey{}, nil
}

func (Empty) SessionUnit(context.Context, string) (futago.JobUnit, error) {
	return futago.JobUnit{}, nil
}

func (Empty) UnfinishedWork(context.Context, futago.JobID) ([]work.UnfinishedWork, error) {
	return nil, nil
}

func (Empty) AlertWork(context.Context, []uint64) ([]work.UnfinishedWork, error) {
	return nil, nil
}

func (Empty) PastDays(context.Context, futago.Period, func(*work.Day)) ([]futago.Period, error) {
	return nil, nil
}

func (Empty) SessionOutcomes(context.Context, futago.Period, futago.JobID, func(futago.JobID, uint64, *futago.SessionJob)) error {
	return nil
}

func (Empty) LaterStart(context.Context, futago.JobID, string) (batch.LaterStart, error) {
	return batch.LaterStart{}, nil
}

// RetrySeries implements [service.Jobs].
func (Empty) RetrySeries(context.Context, futago.JobID) (work.Series, error) {
	return work.Series{}, nil
}

func (Empty) LastExpired(context.Context, futago.JobID) (futago.SessionHead, error) {
	return futago.SessionHead{}, nil
}

func (Empty) VirtualServices(context.Context, string) ([]lb.Service, error) {
	return nil, nil
}

func (Empty) GuestStatus(context.Context, string) ([]guest.Status, error) {
	return nil, nil
}

func (Empty) ClusterCA() []byte {
	return nil
}

func (Empty) EnrolmentTokens(context.Context) ([]fleet.EnrolmentToken, error) {
	return nil, nil
}

func (Empty) AttachedRuns(context.Context) ([]string, error) {
	return nil, nil
}

func (Empty) AwaitFounding(context.Context) error {
	return nil
}

func (Empty) CutOff() bool {
	return false
}

func (Empty) Audit(access.Entry) {}

func (Empty) AuditTrail(context.Context, access.Query) (access.Page, error) {
	return access.Page{}, nil
}

func (Empty) Directory(context.Context, string) (*access.Directory, string, error) {
	return nil, "", nil
}

func (Empty) SignOut(context.Context, access.SignOut) error { return nil }

func (Empty) IsSignedOut(context.Context, string) (bool, error) { return false, nil }

func (Empty) NoteToken(context.Context, futago.Token) {}

func (Empty) GetObject(context.Context, resource.Kind, string) (resource.Object, error) {
	return resource.Object{}, errNone
}

func (Empty) Alert(context.Context, uint64) (alert.Alert, error) {
	return alert.Alert{}, errNone
}

func (Empty) MetricHistory(context.Context) (timeseries.Source, error) {
	return timeseries.Source{}, errNone
}

func (Empty) EventNotes(_ context.Context, events []futago.Event) ([]eventnote.View, error) {
	return make([]eventnote.View, len(events)), nil
}

func (Empty) SingleSignOn() (sso.Service, error) {
	write := func(context.Context, func(*record.Batch) error) error { return errNone }
	return sso.Service{Records: noRecords{}, Write: write, Now: time.Now}, nil
}

func (Empty) AgentPackages() fleet.Files { return fleet.FilesOf(os.DevNull) }

func (Empty) RevokeEnrolmentToken(context.Context, service.Actor, string) error { return errNone }

func (Empty) TestChannel(context.Context, service.Actor, string, json.RawMessage) error {
	return errNone
}

func (Empty) LargestSenders(context.Context, volume.Query) (volume.LargestSenders, error) {
	return volume.LargestSenders{}, nil
}

func (Empty) ScanRecords() (record.Reader, error) { return noRecords{}, nil }

func (Empty) WriteScans(context.Context, service.Actor, func(record.Reader, *record.Batch) error) error {
	return errNone
}

func (Empty) DiagnoseVirtualServices(context.Context, string) ([]lb.Finding, error) { return nil, nil }

func (Empty) EndSafeMode(context.Context, service.Actor) ([]string, error) { return nil, nil }

func (Empty) SecretKey() keyring.SecretKey { return keyring.SecretKey{} }

func (Empty) RotateSecretKey(context.Context, service.Actor) error { return nil }

func (Empty) Fencing() fence.Service { return noFences{} }

type noFences struct{ fence.Service }

func (noFences) Status(context.Context) []fence.HostFencing { return nil }

func (Empty) TimeZone(context.Context) (sitezone.Zone, error) { return "", nil }

func (Empty) DestinationStatus(context.Context) ([]destination.Status, error) { return nil, nil }

func (Empty) ChannelStatus(context.Context) ([]alert.ChannelStatus, error) { return nil, nil }

func (Empty) Claimed(context.Context, command.ID, bool) (*command.Claim, error) {
	return nil, nil //nolint:nilnil // every key is free
}

func (Empty) RecordClaim(context.Context, service.Actor) error { return nil }

func (Empty) Switchover(context.Context, uint64, futago.MemberID) (futago.Progress, error) {
	return futago.Progress{}, errNone
}

func (Empty) PauseTriggers(context.Context, service.Actor, batch.PauseRequest) error { return errNone }

func (Empty) ResumeTriggers(context.Context, service.Actor, batch.ResumeRequest) ([]work.UnfinishedWork, error) {
	return nil, nil
}
