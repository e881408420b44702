// Package service declares a manager's services, one for each subject. The REST API and the console
// call them, and internal/manager/serve implements them.
package service

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/keyring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/raftfsm/command"
)

// Services are what a manager offers beyond the released httpapi.Backend.
// All are nil with another program's Backend.
type Services struct {
	Objects  Objects
	Alerts   Alerts
	Monitors Monitors
	Jobs     Jobs
	Groups   Groups
	Agents   Agents
	Cluster  Cluster
	Accounts Accounts
}

// Actor is who asks for a change.
type Actor struct {
	// Name is recorded with the change.
	Name string
	// Proposal makes a repetition of the request harmless. It comes from the Idempotency-Key header, or is random.
	Proposal command.ID
	// Local marks the operator at this host's socket, who has no credentials for the other manager.
	// A standby therefore forwards the change, and does not name the leader.
	Local bool
}

// OrderedRuns is the result of an order.
type OrderedRuns struct {
	Runs int
	// Unmanaged are the requested nodes that were skipped.
	Unmanaged []futago.FacilityID
}

// Objects reads and changes configuration. Objects are returned with masked secrets.
type Objects interface {
	ListObjects(ctx context.Context, k resource.Kind, r record.Range) ([]resource.Object, error)
	GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error)
	ChangeObjects(ctx context.Context, a Actor, k resource.Kind, c resource.Change) ([]resource.Object, error)
	// InTurn runs f while no other change of this manager is in progress, so that it can read
	// objects and write them back.
	InTurn(ctx context.Context, f func(context.Context) error) error
	// CatchUp returns once this manager has all that the leader has confirmed.
	CatchUp(ctx context.Context) error
	// References returns the references to an object, or without a kind those that lead nowhere.
	References(ctx context.Context, k resource.Kind, name string) ([]resource.Link, error)
	// Horizons says from when the retention policy has left each history complete.
	Horizons(ctx context.Context) (retention.Horizons, error)

	// These set several objects, all or none, and return warnings.
	SetJobUnits(ctx context.Context, a Actor, list []futago.JobUnit) ([]string, error)
	SetTriggers(ctx context.Context, a Actor, list []futago.Trigger) ([]string, error)
	SetGroups(ctx context.Context, a Actor, list []futago.Group) ([]string, error)
	// AddJob creates a unit and its trigger, both or neither.
	AddJob(ctx context.Context, a Actor, add batch.Addition) (batch.Added, error)
}

// Lister is the part of [Objects] that lists.
type Lister interface {
	ListObjects(ctx context.Context, k resource.Kind, r record.Range) ([]resource.Object, error)
}

// All decodes the objects of a kind.
func All[T any](ctx context.Context, from Lister, k *resource.Declaration[T]) ([]T, error) {
	objects, err := from.ListObjects(ctx, k, record.Range{})
	if err != nil {
		return nil, err
	}
	list := make([]T, len(objects))
	for i, o := range objects {
		if err := json.Unmarshal(o.Value, &list[i]); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// Search is what a list has read of a history.
type Search struct {
	From, To time.Time
	// Empty says that it has read all that is kept, and found nothing.
	Empty bool
}

// Gap says whether a search begins before its history is complete, or why that is not known.
// It is nil for a list of the newest entries, and for a nil service.
func Gap(ctx context.Context, objects Objects, history retention.Name, s Search) *futago.Fact {
	newest := s.From.IsZero() && s.To.IsZero() && !s.Empty
	if objects == nil || newest {
		return nil
	}
	horizons, err := objects.Horizons(ctx)
	if err != nil {
		return fact.Of(err)
	}
	return horizons.Gap(s.From, history)
}

// Alerts serves alerts, their channels, event rules and the notes on events.
type Alerts interface {
	Alerts(ctx context.Context, q alert.Query) (alert.Page, error)
	Alert(ctx context.Context, id uint64) (alert.Alert, error)
	OperateAlerts(ctx context.Context, a Actor, op alert.Operation) error
	AcknowledgeByLink(ctx context.Context, a Actor, id uint64, owner string) error
	// TestChannel tests the stored channel, or a draft unless that is nil.
	TestChannel(ctx context.Context, name string, draft json.RawMessage) error
	// Delivered is [alert.Delivered].
	Delivered(ctx context.Context, channels []string) (map[string]bool, error)

	TestRules(ctx context.Context, d eventrule.Draft) (eventrule.Report, error)
	DiscardCounts(ctx context.Context) ([]eventrule.DiscardCount, error)
	LargestSenders(ctx context.Context, q volume.Query) (volume.LargestSenders, error)
	UploadMIBs(ctx context.Context, a Actor, files []mib.File, dryRun bool) ([]mib.Report, error)

	// EventNotes returns one view for each event.
	EventNotes(ctx context.Context, events []futago.Event) ([]eventnote.View, error)
	// ListEventNotes returns notes in the order of their events.
	ListEventNotes(ctx context.Context, within record.Range) ([]eventnote.Note, error)
	NoteEvents(ctx context.Context, a Actor, op eventnote.Operation) error
}

// Monitors serves checks, their metrics and discovery.
type Monitors interface {
	MonitorStatus(ctx context.Context, q monitoring.Query) (monitoring.Page, error)
	TestMonitor(ctx context.Context, m monitoring.Monitor) ([]monitoring.Status, error)
	WalkSNMP(ctx context.Context, q device.WalkRequest) (device.WalkPage, error)
	// RecordsUses reports whether every manager knows the uses of a monitor.
	RecordsUses() bool
	// UseTemplate applies, pauses, resumes or drops a template, in one log entry.
	UseTemplate(ctx context.Context, a Actor, in templates.TemplateIntent) (templates.TemplateOutcome, error)
	// UpdateTemplate has a template's monitors follow its newest version, in one log entry.
	UpdateTemplate(ctx context.Context, a Actor, in templates.TemplateUpdate) (templates.UpdateOutcome, error)
	// FoundOn asks a node's agent for its host's services, and DismissOffer hides what is offered for one.
	FoundOn(ctx context.Context, node futago.FacilityID) (monitoring.Found, error)
	DismissOffer(ctx context.Context, a Actor, d discovery.OfferDismissal) error
	// TemplateOwners says which templates each node owns.
	TemplateOwners(ctx context.Context) (templates.Survey, error)

	// IssueCallURL returns the path that a job requests, and TakeCall takes such a request.
	IssueCallURL(ctx context.Context, monitor string, req monitoring.CallURLRequest) (string, error)
	TakeCall(ctx context.Context, call monitoring.CallRequest) error

	MetricHistory(ctx context.Context) (timeseries.Source, error)
	// SeriesCensus and PrometheusReceiver fail unless this manager leads.
	SeriesCensus(ctx context.Context) (timeseries.Census, error)
	PrometheusReceiver() (promalert.Receiver, error)

	ScanRecords() (record.Reader, error)
	WriteScans(ctx context.Context, a Actor, fill func(record.Reader, *record.Batch) error) error

	// Agents call these.
	MonitorPlan(ctx context.Context, a futago.Agent) (monitoring.Plan, error)
	MonitorReport(ctx context.Context, a futago.Agent, r monitoring.Report) error
}

// Jobs serves business days, planned runs and the records of work.
type Jobs interface {
	StartDays(ctx context.Context, a Actor, req batch.BusinessDays) (batch.StartedDays, error)
	ChangePlannedRun(ctx context.Context, a Actor, trigger string, op batch.PlanOperation) (futago.PlannedStart, error)
	// SessionUnit returns the definition that a job session started with.
	SessionUnit(ctx context.Context, id string) (futago.JobUnit, error)

	UnfinishedWork(ctx context.Context, unit futago.JobID) ([]work.UnfinishedWork, error)
	// AlertWork lists the unfinished work that keeps some alerts open, the oldest first.
	AlertWork(ctx context.Context, alerts []uint64) ([]work.UnfinishedWork, error)
	// WorkUnits returns the unit of a piece of work, "" if there is none, and the definition in its latest session, if any.
	WorkUnits(ctx context.Context, id string) (futago.JobID, *futago.JobUnit, error)
	OperateWork(ctx context.Context, a Actor, id string, op work.WorkOperation) (work.WorkOutcome, error)

	// PastDays visits the rows of the expired sessions that started in a period, and returns all periods that are not known.
	PastDays(ctx context.Context, p futago.Period, visit func(*work.Day)) ([]futago.Period, error)
	// SessionOutcomes visits the first job of each stored session that started in a period, of one unit or of all.
	SessionOutcomes(ctx context.Context, p futago.Period, unit futago.JobID, visit func(futago.JobID, *futago.SessionJob)) error
	// LastExpired returns the newest expired session of a unit, or zero.
	LastExpired(ctx context.Context, unit futago.JobID) (futago.SessionHead, error)
}

// Groups serves the load balancer and guest probes.
type Groups interface {
	VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error)
	DiagnoseVirtualServices(ctx context.Context, pattern string) ([]lb.Finding, error)
	OperateRealServer(ctx context.Context, a Actor, op lb.Operation) error
	GuestStatus(ctx context.Context, name string) ([]guest.Status, error)

	// Agents call these.
	RealServerPlan(a futago.Agent) (lb.Plan, error)
	RealServerReport(a futago.Agent, r lb.Report) error
	GuestReport(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error)

	// futago-groups calls these on a pair's node, with its agent's identity.
	NodeReport(ctx context.Context, a futago.Agent, r groupdef.NodeReport) (futago.GroupOrders, error)
	NodeEvent(ctx context.Context, a futago.Agent, e groupdef.NodeEvent) error
	NodeGuests(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error)
}

// Agents serves the installation of agents, and nodes without one.
type Agents interface {
	AgentPackages() fleet.Files
	ClusterCA() []byte
	EnrolmentTokens(ctx context.Context) ([]fleet.EnrolmentToken, error)
	RevokeEnrolmentToken(ctx context.Context, a Actor, id string) error
	CallWinRM(ctx context.Context, a Actor, call winrm.Call) (winrm.CallResult, error)
	// AttachedRuns names the runs over SSH that a change of leader would interrupt.
	AttachedRuns(ctx context.Context) ([]string, error)
	// RunLog returns the packed log of a run that the caller has read, or why there is none.
	RunLog(ctx context.Context, run *futago.Run) (io.ReadCloser, *futago.Fact)
	// PutRunLog is for agents.
	PutRunLog(ctx context.Context, a futago.Agent, run string, size int64, packed io.Reader) error

	// Agents call these, to continue where a node's previous host stopped.
	ClaimFiles(ctx context.Context, a futago.Agent, c consumed.Claim) (consumed.Record, error)
	ReportFiles(ctx context.Context, a futago.Agent, r consumed.Report) (consumed.Holder, error)
	ClaimLog(ctx context.Context, a futago.Agent, c monitoring.LogClaim) (monitoring.LogProgress, error)
	// TakeAccount takes what an agent remembers of a lost part of the history.
	TakeAccount(ctx context.Context, a futago.Agent, account evidence.Account) error
}

// Cluster serves the managers themselves.
type Cluster interface {
	Fencing() fence.Service
	ConfirmClock(ctx context.Context, a Actor, of futago.MemberID) (time.Time, error)
	EndSafeMode(ctx context.Context, a Actor) ([]string, error)
	SecretKey() keyring.SecretKey
	RotateSecretKey(ctx context.Context, a Actor) error
	Purge(ctx context.Context, a Actor, r retention.PurgeRequest) (retention.PurgeResult, error)

	// ForwardChange relays a request to the leader. It writes nothing if it fails.
	ForwardChange(ctx context.Context, w http.ResponseWriter, r *http.Request, local bool) error
	// Applied reports whether a proposal has taken effect within the last day.
	Applied(ctx context.Context, id command.ID) bool
	ClusterVersion() clusterversion.Version
	// AwaitFounding waits until this manager has the state that the cluster began with, or fails with CodeUnavailable.
	AwaitFounding(ctx context.Context) error
	// CutOff reports whether the accounts that this manager knows may be out of date.
	CutOff() bool
	// Endpoint returns the last known outside addresses and proxies, and never nil.
	Endpoint(ctx context.Context) *access.Endpoint
}

// Accounts serves sign-ins and the audit trail.
type Accounts interface {
	Audit(e access.Entry)
	AuditTrail(ctx context.Context, q access.Query) (access.Page, error)
	// Directory returns the directory of a name, or nil, and the user's name there, which may be empty.
	Directory(ctx context.Context, name string) (*access.Directory, string, error)
	// NoteMember records a directory's answer about a user, and LastRole returns the role in the last one.
	NoteMember(ctx context.Context, d *access.Directory, m access.Member)
	LastRole(ctx context.Context, d *access.Directory, user string) (futago.Role, error)
	// NoteToken records that a request had a token with an end date.
	NoteToken(ctx context.Context, t futago.Token)
	SingleSignOn() (sso.Service, error)
}
