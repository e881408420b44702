// Package service declares a manager's services, one for each feature. The REST API and the console
// call them.
//
// Methods are safe for concurrent use. Reads answer from this manager's database, which may be a moment
// behind on a standby. A change returns once it is applied. It fails with CodeUnavailable if nothing
// was changed, with CodeUnknown if the outcome is not known, and with CodeNotLeader on a standby.
package service

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"io"
	"net/http"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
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

// Services are all that a manager offers. None is nil.
type Services struct {
	Accounts  Accounts
	Agents    Agents
	Alerts    Alerts
	Calendars Calendars
	Cluster   Cluster
	Events    Events
	Groups    Groups
	Jobs      Jobs
	Monitors  Monitors
	Nodes     Nodes
	Objects   Objects
	Runs      Runs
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
	// Admin says that the built-in role admin asks.
	Admin bool
	// Floating says that the client is connected to a floating address. It must have its reply
	// before the leadership moves.
	Floating bool
	// Claim is recorded with the change. It is nil without an idempotency key.
	Claim *command.Claim
	// Repeated says that the request has taken effect before, under that claim.
	Repeated bool
	// Request has the options of a change, and collects its warnings and effects. Every client's
	// actor has one. A manager's own change may have none.
	Request *resource.Request
}

// Trying returns the actor of a dry run on behalf of a.
func (a Actor) Trying() Actor {
	a.Request = a.Request.Trial()
	return a
}

// Releasing returns an actor whose change frees its key, because the request has had no effect.
func (a Actor) Releasing() Actor {
	if a.Claim != nil {
		a.Claim = &command.Claim{Key: a.Claim.Key, Released: true}
	}
	return a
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
	// objects and write them back. The changes that f makes must have the same actor.
	InTurn(ctx context.Context, a Actor, f func(context.Context) error) error
	// CatchUp returns once this manager has all that the leader has confirmed.
	CatchUp(ctx context.Context) error
	// References returns the references to an object, or without a kind those that lead nowhere.
	References(ctx context.Context, k resource.Kind, name string) ([]resource.Link, error)
	// Horizons says from when the retention policy has left each history complete.
	Horizons(ctx context.Context) (retention.Horizons, error)
}

// All decodes the objects of a kind.
func All[T any](ctx context.Context, from Objects, k *resource.Declaration[T]) ([]T, error) {
	return Within(ctx, from, k, record.Range{})
}

// Within returns the objects of a kind that a range selects, and perhaps others.
func Within[T any](ctx context.Context, from Objects, k *resource.Declaration[T], within record.Range) ([]T, error) {
	objects, err := from.ListObjects(ctx, k, within)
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
// It is nil for a list of the newest entries.
func Gap(ctx context.Context, objects Objects, history retention.Name, s Search) *futago.Fact {
	newest := s.From.IsZero() && s.To.IsZero() && !s.Empty
	if newest {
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
	// OperateAlerts returns how many alerts the operation has changed.
	OperateAlerts(ctx context.Context, a Actor, op alert.Operation) (changed int, _ error)
	AcknowledgeByLink(ctx context.Context, a Actor, id uint64, owner string) error
	// TestChannel tests the stored channel, or a draft unless that is nil.
	TestChannel(ctx context.Context, a Actor, name string, draft json.RawMessage) error
	// Delivered is [alert.Delivered].
	Delivered(ctx context.Context, channels []string) (map[string]bool, error)
	ChannelStatus(ctx context.Context) ([]alert.ChannelStatus, error)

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
	// UseTemplate applies, pauses, resumes or drops a template, in one log entry.
	UseTemplate(ctx context.Context, a Actor, in templates.TemplateIntent) (templates.TemplateOutcome, error)
	// UpdateTemplate has a template's monitors match its definition again, in one log entry.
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
	DestinationStatus(ctx context.Context) ([]destination.Status, error)
	// SeriesCensus and PrometheusReceiver fail unless this manager leads.
	SeriesCensus(ctx context.Context) (timeseries.Census, error)
	PrometheusReceiver() (promalert.Receiver, error)

	ScanRecords() (record.Reader, error)
	WriteScans(ctx context.Context, a Actor, fill func(record.Reader, *record.Batch) error) error

	// Agents call these.
	MonitorPlan(ctx context.Context, a futago.Agent) (monitoring.Plan, error)
	MonitorReport(ctx context.Context, a futago.Agent, r monitoring.Report) error
}

// Jobs serves job units, queues, triggers, job sessions and the records of work.
type Jobs interface {
	// JobUnits are in the order of their ids.
	JobUnits(ctx context.Context, within record.Range) ([]futago.JobUnitHead, error)
	JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error)
	// SetJobUnits sets units, all or none, and returns warnings. A unit with a revision fails with
	// CodeConflict if the stored one has changed since.
	SetJobUnits(ctx context.Context, a Actor, list []futago.JobUnit) ([]string, error)
	// AddJob creates a unit and its trigger, both or neither.
	AddJob(ctx context.Context, a Actor, add batch.Addition) (batch.Added, error)
	DeleteJobUnit(ctx context.Context, a Actor, id futago.JobID) error
	// PlanJobs tells what a session that starts at a time would do.
	PlanJobs(ctx context.Context, s futago.JobStart, at time.Time) ([]futago.JobStep, error)
	// JobQueues are in the order of their names.
	JobQueues(ctx context.Context) ([]futago.JobQueue, error)
	PutJobQueue(ctx context.Context, a Actor, q futago.JobQueue) error
	DeleteJobQueue(ctx context.Context, a Actor, name string) error
	Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error)
	Session(ctx context.Context, id string) (futago.SessionDetail, error)
	// OperateSession returns the session that continues.
	OperateSession(ctx context.Context, a Actor, op futago.JobOperation) (string, error)
	// Triggers are in the order of their names.
	Triggers(ctx context.Context, within record.Range) ([]futago.TriggerStatus, error)
	Trigger(ctx context.Context, name string) (futago.Trigger, error)
	// SetTriggers is SetJobUnits for triggers.
	SetTriggers(ctx context.Context, a Actor, list []futago.Trigger) ([]string, error)
	DeleteTrigger(ctx context.Context, a Actor, name string) error
	// PlanTriggers returns what all schedules have due from one time until before another.
	PlanTriggers(ctx context.Context, from, until time.Time, limit batch.PlanLimit) (futago.TriggerPlan, error)

	StartDays(ctx context.Context, a Actor, req batch.BusinessDays) (batch.StartedDays, error)
	// RetrySeries returns a unit's latest retry of several pieces of work, or the zero value.
	RetrySeries(ctx context.Context, unit futago.JobID) (work.Series, error)
	// LaterStart finds the start that StartDays has planned as a temporary trigger, also after that trigger's removal.
	LaterStart(ctx context.Context, unit futago.JobID, trigger string) (batch.LaterStart, error)
	ChangePlannedRun(ctx context.Context, a Actor, trigger string, op batch.PlanOperation) (futago.PlannedStart, error)
	PauseTriggers(ctx context.Context, a Actor, req batch.PauseRequest) error
	// ResumeTriggers returns the unfinished work that pauses have left.
	ResumeTriggers(ctx context.Context, a Actor, req batch.ResumeRequest) ([]work.UnfinishedWork, error)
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
	SessionOutcomes(ctx context.Context, p futago.Period, unit futago.JobID, visit func(futago.JobID, uint64, *futago.SessionJob)) error
	// LastExpired returns the newest expired session of a unit, or zero.
	LastExpired(ctx context.Context, unit futago.JobID) (futago.SessionHead, error)
}

// Groups serves failover groups, the load balancer and guest probes.
type Groups interface {
	// Groups are in the order of their names, the managers' own before all.
	Groups(ctx context.Context) ([]futago.GroupStatus, error)
	Group(ctx context.Context, name string) (futago.Group, error)
	// SetGroups sets groups, all or none. Revisions are as in [Jobs.SetJobUnits].
	SetGroups(ctx context.Context, a Actor, list []futago.Group) error
	DeleteGroup(ctx context.Context, a Actor, name string) error
	// OperateGroup returns once the word is taken, and not when it has been followed.
	OperateGroup(ctx context.Context, a Actor, name string, w futago.GroupWord) (futago.Progress, error)
	// GroupHosts are both managers' hosts, and then the nodes of pairs.
	GroupHosts(ctx context.Context) ([]futago.GroupHostState, error)
	OperateGroupHost(ctx context.Context, a Actor, h futago.MemberID, w futago.GroupHostWord) error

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

// Agents serves agents, their installation, and nodes without one.
type Agents interface {
	// Agents tells of all enrolled agents, on a standby too: it asks the leader.
	Agents(ctx context.Context) ([]futago.AgentStatus, error)
	// RemoveAgent shuts an agent out at once.
	RemoveAgent(ctx context.Context, a Actor, id string) error
	// IssueAgentToken makes a token that is good at both managers; on a standby too. Its
	// ID is filled in, unless the request can be repeated.
	IssueAgentToken(ctx context.Context, t futago.AgentToken) (string, error)
	// EnrolAgent makes an agent of whoever has a token; RenewAgent gives one a new
	// certificate.
	EnrolAgent(ctx context.Context, e futago.Enrolment) (futago.Enrolled, error)
	RenewAgent(ctx context.Context, a futago.Agent, e futago.Enrolment) (futago.Enrolled, error)
	// Agent returns whose certificate was shown; CodeUnauthorized when it is no agent's, or
	// not any more.
	Agent(ctx context.Context, chain []*x509.Certificate) (futago.Agent, error)
	// PollAgent holds the poll of an agent, which connects from an address, up to p.Hold. It
	// does not block, and calls answer once, on any goroutine. left may be called when the agent leaves before that:
	// silent if its host does not answer any more. Then answer is called at most once, in vain.
	PollAgent(a futago.Agent, p futago.AgentPoll, from netip.Addr, answer func(futago.AgentOrders, error)) (left func(silent bool))
	StartAgentRun(ctx context.Context, a futago.Agent, s futago.RunStart) (futago.RunGrant, error)
	EndAgentRun(ctx context.Context, a futago.Agent, r futago.RunResult) error
	// AgentOutput takes parts of the output of runs that somebody follows.
	AgentOutput(ctx context.Context, a futago.Agent, parts []futago.OutputPart) error
	// PutAgentFile takes a part of the files that a run of the agent sends, size bytes of
	// whole, and returns when it cannot get lost. AgentFile opens one for a run that receives.
	// Errors are CodeForbidden when the agent does not do that now, and CodeStorageFull.
	PutAgentFile(ctx context.Context, a futago.Agent, run, part string, size, whole int64, data io.Reader) error
	AgentFile(ctx context.Context, a futago.Agent, run, part string) (data io.ReadCloser, size int64, err error)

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
	// Status asks all members, within a bound of about a second.
	Status(ctx context.Context) (futago.ClusterStatus, error)
	// Member is this manager; Leader is who leads and where its API is, ""
	// when nobody is known.
	Member() futago.MemberID
	Leader() (member futago.MemberID, api string)
	// Ready returns nil when this manager serves its role (leader past its
	// barrier, or a standby that follows one), else why it does not.
	Ready(ctx context.Context) error
	VerifyRead(ctx context.Context) error
	// IssueJoinToken makes a one-time token for a member that joins through
	// this manager.
	IssueJoinToken(ctx context.Context, m futago.MemberID, ttl time.Duration) (string, error)
	// SwitchLeader hands leadership to a manager, or for "" to the other one. At a floating address
	// it returns before the transfer.
	SwitchLeader(ctx context.Context, a Actor, to futago.MemberID) (futago.Progress, error)
	// Switchover returns the outcome of the switchover or drill that ends a term.
	Switchover(ctx context.Context, term uint64, to futago.MemberID) (futago.Progress, error)
	// Claimed returns the use of an idempotency key, or nil. With current, it first waits
	// until this manager has all that the leader has confirmed.
	Claimed(ctx context.Context, key command.ID, current bool) (*command.Claim, error)
	// RecordClaim commits an actor's claim without any other change.
	RecordClaim(ctx context.Context, a Actor) error
	// Drill strikes the leader, a moment later, so that the other manager takes over.
	// Force does it without full redundancy, too.
	Drill(ctx context.Context, a Actor, kind futago.DrillKind, force bool) (futago.Drill, error)
	// MoveRegister has both managers use another register for the third vote, or make
	// the record of the present one anew when register is "".
	MoveRegister(ctx context.Context, a Actor, register, password string) error
	// Switches returns who took over, the newest first: at most limit, of terms
	// below before unless that is 0.
	Switches(ctx context.Context, before uint64, limit int) ([]futago.Switch, error)
	Switch(ctx context.Context, term uint64) (futago.Switch, error)
	// WhatIf asks all members as Status does.
	WhatIf(ctx context.Context) (futago.Forecast, error)
	// PutMaintenance begins or changes a manager's maintenance; By is filled in.
	// It returns once the other manager leads, or after some seconds. Force skips
	// the question whether the service goes on without that manager.
	PutMaintenance(ctx context.Context, a Actor, m futago.Maintenance, force bool) (futago.Maintenance, error)
	EndMaintenance(ctx context.Context, a Actor, m futago.MemberID) error
	// Backup writes a backup (package backup) of this manager's database to the
	// writer that begin returns for a file of that name. The writer fails once
	// the context that begin gets has ended. The cluster's keys are in it when
	// there is a passphrase to seal them. After an error, what was written is no
	// backup.
	Backup(ctx context.Context, passphrase string, begin func(ctx context.Context, name string) io.Writer) error
	// Diary is what all hosts' processes logged since a time. Diag writes the
	// archive for those who help, as Backup writes its file; there is no secret in it.
	Diary(ctx context.Context, since time.Time) (processlog.Report, error)
	Diag(ctx context.Context, since time.Time, begin func(ctx context.Context, name string) io.Writer) error
	// Milestone is what was noted down for an entry of the log; CodeNotFound when
	// nothing was.
	Milestone(ctx context.Context, entry uint64) (futago.Milestone, error)
	// Replays tells how far other histories were brought in; Replay takes one step.
	Replays(ctx context.Context) ([]futago.Replay, error)
	Replay(ctx context.Context, a Actor, b futago.ReplayBatch) error

	Fencing() fence.Service
	ConfirmClock(ctx context.Context, a Actor, of futago.MemberID) (time.Time, error)
	EndSafeMode(ctx context.Context, a Actor) ([]string, error)
	SecretKey() keyring.SecretKey
	RotateSecretKey(ctx context.Context, a Actor) error
	Purge(ctx context.Context, a Actor, r retention.PurgeRequest) (retention.PurgeResult, error)

	// ForwardChange relays a request to the leader. It writes nothing if it fails.
	ForwardChange(ctx context.Context, w http.ResponseWriter, r *http.Request, local bool) error
	// AwaitFounding waits until this manager has the state that the cluster began with, or fails with CodeUnavailable.
	AwaitFounding(ctx context.Context) error
	// CutOff reports whether the accounts that this manager knows may be out of date.
	CutOff() bool
	// Endpoint returns the last known outside addresses and proxies, and never nil.
	Endpoint(ctx context.Context) *access.Endpoint
}

// Accounts serves users, tokens, sign-ins and the audit trail.
type Accounts interface {
	Users(ctx context.Context) ([]futago.User, error)
	User(ctx context.Context, name string) (futago.User, error)
	// PutUser creates a user (create) or replaces one.
	PutUser(ctx context.Context, a Actor, u futago.User, create bool) error
	DeleteUser(ctx context.Context, a Actor, name string) error
	Tokens(ctx context.Context) ([]futago.Token, error)
	// FindTokens returns up to limit tokens that match, from memory.
	FindTokens(limit int, matches func(*futago.Token) bool) ([]futago.Token, error)
	Token(ctx context.Context, id string) (futago.Token, error)
	PutToken(ctx context.Context, a Actor, t futago.Token) error
	DeleteToken(ctx context.Context, a Actor, id string) error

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
	// SignOut ends a password's session on both managers, and IsSignedOut finds that by the session's signature.
	SignOut(ctx context.Context, s access.SignOut) error
	IsSignedOut(ctx context.Context, session string) (bool, error)
}

// Events serves events and the settings of their intake.
type Events interface {
	Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error)
	Event(ctx context.Context, id uint64) (futago.Event, error)
	// Subscribe returns a channel that receives a value after commits that made
	// or changed events; values are merged when the receiver is slow. It is
	// closed when ctx ends.
	Subscribe(ctx context.Context) <-chan struct{}
	IntakeSettings(ctx context.Context) (futago.IntakeSettings, error)
	// PutIntakeSettings replaces the settings; Revision is that of the settings
	// which the caller read, and CodeConflict says that they changed since.
	// Masked secrets keep their present value; plain ones are sealed.
	PutIntakeSettings(ctx context.Context, a Actor, s futago.IntakeSettings) (futago.IntakeSettings, error)
}

// Nodes serves nodes, scopes and the rules that register hosts.
type Nodes interface {
	// Repository returns the present nodes and scopes; secrets are sealed in it.
	Repository(ctx context.Context) (*node.Index, error)
	// ChangeRepository lets edit make a change, and returns what it did. Where others
	// change the repository meanwhile, edit is called again with what is there then, so
	// that it must do the same each time. Plain secrets are sealed.
	ChangeRepository(ctx context.Context, a Actor, edit func(*node.Edit) error) ([]node.Difference, error)
	Registration(ctx context.Context) (futago.Registration, error)
	// PutRegistration replaces the rules; the revision is as with PutIntakeSettings.
	PutRegistration(ctx context.Context, a Actor, r futago.Registration) (futago.Registration, error)
}

// Calendars serves the days and operating hours of calendars. [Objects] changes them.
type Calendars interface {
	// TimeZone returns the site's, which every caller may read.
	TimeZone(ctx context.Context) (sitezone.Zone, error)
	// Calendars are in the order of their names.
	Calendars(ctx context.Context) ([]futago.CalendarState, error)
	// CalendarMonth returns the days of the month that a day is in.
	CalendarMonth(ctx context.Context, name string, of futago.Date) ([]futago.CalendarDay, error)
}

// Runs serves commands on nodes.
type Runs interface {
	// OrderRuns has one run made on each node that the targets name: a target is a node or a
	// scope.
	OrderRuns(ctx context.Context, a Actor, b futago.RunBatch, targets []futago.FacilityID) (OrderedRuns, error)
	Runs(ctx context.Context, q futago.RunQuery) (futago.RunPage, error)
	Run(ctx context.Context, name string) (futago.Run, error)
	// FollowRun tells take what becomes of a run, from a place in its output on, and returns
	// nil after its final state. Each stream comes in order, and nothing twice. It fails with
	// the error of take, and with CodeUnavailable or CodeNotLeader when another manager leads.
	FollowRun(ctx context.Context, name string, from futago.OutputPlace, take func(futago.RunNews) error) error
	// StopRuns stops the run of that name, or all of the batch. Force does not wait for
	// their agents.
	StopRuns(ctx context.Context, a Actor, name string, force bool) error
	// RunChanges counts the commits that changed runs or sessions of jobs: after a value of
	// [Events.Subscribe] it says whether those are worth another look.
	RunChanges() uint64
}
