package httpapi

import (
	"context"
	"io"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/service"
)

// Backend is what the API needs of the manager. Methods are safe for concurrent
// use. Reads answer from this manager's database, which on a standby may be a
// few milliseconds behind; VerifyRead before a read makes it linearizable on
// the leader. Writes go through the log: they return once the change is applied
// on the leader, with CodeUnavailable when nothing was changed, CodeUnknown
// when the outcome is not known, CodeNotLeader when this manager is a standby.
type Backend interface {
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

	Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error)
	Event(ctx context.Context, id uint64) (futago.Event, error)
	// Subscribe returns a channel that receives a value after commits that made
	// or changed events; values are merged when the receiver is slow. It is
	// closed when ctx ends.
	Subscribe(ctx context.Context) <-chan struct{}
	// RunChanges counts the commits that changed runs or sessions of jobs: after a value of
	// Subscribe it says whether those are worth another look.
	RunChanges() uint64

	IntakeSettings(ctx context.Context) (futago.IntakeSettings, error)
	// PutIntakeSettings replaces the settings; Revision is that of the settings
	// which the caller read, and CodeConflict says that they changed since.
	// Masked secrets keep their present value; plain ones are sealed.
	PutIntakeSettings(ctx context.Context, a Actor, s futago.IntakeSettings) (futago.IntakeSettings, error)

	// Calendars are in the order of their names.
	Calendars(ctx context.Context) ([]futago.CalendarState, error)
	// CalendarMonth returns the days of the month that a day is in.
	CalendarMonth(ctx context.Context, name string, of futago.Date) ([]futago.CalendarDay, error)

	// Repository returns the present nodes and scopes; secrets are sealed in it.
	Repository(ctx context.Context) (*node.Index, error)
	// ChangeRepository lets edit make a change, and returns what it did. Where others
	// change the repository meanwhile, edit is called again with what is there then, so
	// that it must do the same each time. Plain secrets are sealed.
	ChangeRepository(ctx context.Context, a Actor, edit func(*node.Edit) error) ([]node.Difference, error)

	Registration(ctx context.Context) (futago.Registration, error)
	// PutRegistration replaces the rules; the revision is as with PutIntakeSettings.
	PutRegistration(ctx context.Context, a Actor, r futago.Registration) (futago.Registration, error)

	Users(ctx context.Context) ([]futago.User, error)
	User(ctx context.Context, name string) (futago.User, error)
	// PutUser creates a user (create) or replaces one.
	PutUser(ctx context.Context, a Actor, u futago.User, create bool) error
	DeleteUser(ctx context.Context, a Actor, name string) error

	Tokens(ctx context.Context) ([]futago.Token, error)
	Token(ctx context.Context, id string) (futago.Token, error)
	PutToken(ctx context.Context, a Actor, t futago.Token) error
	DeleteToken(ctx context.Context, a Actor, id string) error

	// IssueJoinToken makes a one-time token for a member that joins through
	// this manager.
	IssueJoinToken(ctx context.Context, m futago.MemberID, ttl time.Duration) (string, error)
	// SwitchLeader hands leadership to the other manager.
	SwitchLeader(ctx context.Context, a Actor) error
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

	RunBackend
	JobBackend
	TriggerBackend
	GroupBackend

	// Milestone is what was noted down for an entry of the log; CodeNotFound when
	// nothing was.
	Milestone(ctx context.Context, entry uint64) (futago.Milestone, error)
	// Replays tells how far other histories were brought in; Replay takes one step.
	Replays(ctx context.Context) ([]futago.Replay, error)
	Replay(ctx context.Context, a Actor, b futago.ReplayBatch) error

	AgentBackend
}

// Actor is who asks for a change.
type Actor = service.Actor
