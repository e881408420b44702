package futago

import "time"

// Trigger starts sessions of jobs by itself: at times, on events, or when there are files.
type Trigger struct {
	// Name has 1 to 64 characters: letters, digits and . _ @ -, a letter or digit first.
	Name        string `json:"name"`
	Description string `json:"description,omitempty"`
	Disabled    bool   `json:"disabled,omitempty"`
	// Paused says that an operator has disabled it, and not its definition. Setting the definition again keeps it disabled.
	Paused bool `json:"paused,omitzero" since:"9"`
	// Start is what it starts. In texts of the variables, {{trigger.NAME}} stands for what
	// the trigger knows; jobs can name that, too.
	Start JobStart `json:"start"`
	// OnlyOn narrows its starts, see [JobTrigger.Nodes].
	OnlyOn []FacilityID `json:"only_on,omitzero" since:"9"`
	// Temporary marks a start that an operator has ordered for later. It is not configuration, its
	// variables are plain text, and the leader removes it after its time.
	Temporary bool `json:"temporary,omitzero" since:"9"`

	// Exactly one of these says when.
	Schedule *Schedule     `json:"schedule,omitempty"`
	Event    *TriggerEvent `json:"event,omitempty"`
	File     *TriggerFile  `json:"file,omitempty"`

	// Late is by how much a start may be late, when no manager could make it in time: default
	// is [DefaultTriggerLate], or [DefaultFileLate] for files. What is later is reported.
	Late Duration `json:"late,omitempty"`
	// Each has each due time that is late start a session. Otherwise one stands for them all.
	Each bool `json:"each,omitempty"`
	// Alone lets it start none while the last one runs. Limit bounds how many it starts
	// within a time; default is [DefaultTriggerLimit], and none for schedules. Files wait
	// until it may, all else is counted, reported and left out.
	Alone bool          `json:"alone,omitempty"`
	Limit *TriggerLimit `json:"limit,omitempty"`
	// IfBusy "wait" makes a start that Alone would skip wait for its turn. "skip" makes a schedule
	// leave out a due time without an alert while any session of its unit is open.
	IfBusy string `json:"if_busy,omitzero" enum:"wait,skip"`

	// Revision rises by one with each change.
	Revision uint64 `json:"revision,omitempty"`
}

// Defaults of a trigger.
const (
	DefaultTriggerLate = Duration(10 * time.Minute)
	DefaultFileLate    = Duration(24 * time.Hour)
	DefaultFileSettled = Duration(5 * time.Second)
)

// TriggerLimit is so many sessions within a time.
type TriggerLimit struct {
	Sessions int      `json:"sessions"` // 1 to 1000
	Within   Duration `json:"within"`   // 1s to 24h
}

// DefaultTriggerLimit is for triggers by events and files.
func DefaultTriggerLimit() TriggerLimit {
	return TriggerLimit{Sessions: 10, Within: Duration(10 * time.Minute)}
}

// TriggerEvent selects events. What an event collects after it was made (copies, repeats)
// starts nothing more.
type TriggerEvent struct {
	// Kinds are all but internal when there are none. Reports about triggers never count.
	Kinds []Kind `json:"kinds,omitempty"`
	// Severity is the least severe that counts, "" for any.
	Severity string `json:"severity,omitempty"`
	// Source is an address or prefix, and From are nodes and scopes that events are from.
	Source string       `json:"source,omitempty"`
	From   []FacilityID `json:"from,omitempty"`
	// Pattern (RE2 syntax) must match in the message. What its named groups match is
	// trigger.NAME.
	Pattern string `json:"pattern,omitempty"`
}

// TriggerFile looks for files on nodes. Those that are there at the first look do not count.
type TriggerFile struct {
	On   FacilityID `json:"on"`   // a node, or a scope for each of its nodes
	Path string     `json:"path"` // the name may have * and ?
	// Changed has files count again each time they have changed, not only when they appear.
	Changed bool `json:"changed,omitempty"`
	// Settled is for how long size and time must have stayed the same, default
	// [DefaultFileSettled].
	Settled Duration `json:"settled,omitempty"`
}

// TriggerState is how far a trigger has come. The log has it, so that no reason counts twice.
type TriggerState struct {
	Trigger string `json:"trigger"`
	// Step rises by one each time something was decided, and by more with a change of the
	// trigger. What was decided from another step is refused.
	Step uint64 `json:"step"`
	// Seen is up to when a schedule was looked at, by the clock of whoever looked; zero when
	// that is not known, and then nothing before the next look counts. Done are
	// the times whose due times have been dealt with, should clocks be set back.
	Seen time.Time `json:"seen,omitzero"`
	Done []Period  `json:"done,omitempty"`
	// Event is the last event that was dealt with, or that came before the trigger.
	Event uint64 `json:"event,omitempty"`
	// Started is when the last sessions began, as far as the limit asks, and Session the last
	// one of all.
	Started []time.Time `json:"started,omitempty"`
	Session string      `json:"session,omitempty"`
	// LeftOut is what has started nothing and was not reported yet.
	LeftOut *TriggerLeftOut `json:"left_out,omitempty"`
	// Problem is why the last start failed, "" when it did not.
	Problem string `json:"problem,omitempty"`
	// Withheld counts what pauses have kept it from starting since its last start.
	Withheld uint64 `json:"withheld,omitzero" since:"9"`
	// Changes are the planned runs that operators have changed.
	Changes []plannedChange `json:"changes,omitzero"`
}

// plannedChange is identical to Change in internal/job/batch, which documents it.
type plannedChange = struct {
	Due     time.Time `json:"due"`
	At      time.Time `json:"at"`
	Cancel  bool      `json:"cancel,omitempty"`
	Hold    []JobID   `json:"hold,omitempty"`
	Skip    []JobID   `json:"skip,omitempty"`
	By      string    `json:"by"`
	Comment string    `json:"comment,omitempty"`
	Done    bool      `json:"done,omitempty"`
}

// Period is from one time, exclusive, until another, inclusive.
type Period struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

// TriggerLeftOut counts reasons that have started nothing.
type TriggerLeftOut struct {
	Count uint64    `json:"count"`
	Since time.Time `json:"since"`
	Why   string    `json:"why"`
}

// TriggerStatus is a trigger with what it does now.
type TriggerStatus struct {
	Trigger
	// Next is when its schedule is due next; zero when it is not within ten years.
	Next time.Time `json:"next,omitzero"`
	// Session is the last one that it started, and LeftOut what it could start nothing for
	// since the last report.
	Session string          `json:"session,omitempty"`
	LeftOut *TriggerLeftOut `json:"left_out,omitempty"`
	// Problem says why it cannot start anything, or could not the last time.
	Problem string `json:"problem,omitempty"`
	// Warnings say where its schedule may not mean what it seems to.
	Warnings []string `json:"warnings,omitempty"`
	// PausedUntil is the end of its unit's current pause.
	PausedUntil time.Time `json:"paused_until,omitzero"`
	// Waiting counts the files that have arrived, and whose sessions have not started.
	Waiting int `json:"waiting,omitempty"`
}

// PlannedStart is something that a schedule will start.
type PlannedStart struct {
	At      time.Time `json:"at"` // in the schedule's time zone
	Trigger string    `json:"trigger"`
	Unit    JobID     `json:"unit"`
	Job     JobID     `json:"job,omitempty"`
	// Change says what an operator has changed about this run, and Due when it was due if it was moved.
	Change string    `json:"change,omitempty"`
	Due    time.Time `json:"due,omitzero"`
	// ChangeFact is what Change says, and MovedTo is the new time of a run that was moved.
	ChangeFact *Fact     `json:"change_fact,omitzero"`
	MovedTo    time.Time `json:"moved_to,omitzero"`
	// Problem says why nothing will run.
	Problem string `json:"problem,omitempty"`
}

// TriggerPlan is what schedules will start, in order.
type TriggerPlan struct {
	Starts []PlannedStart `json:"starts"`
	// Next is where the plan goes on, zero when it is complete.
	Next time.Time `json:"next,omitzero"`
}

// FileWatch has the agent of a node look for files.
type FileWatch struct {
	Trigger  string     `json:"trigger"`
	Facility FacilityID `json:"facility"`
	Path     string     `json:"path"`
	Changed  bool       `json:"changed,omitempty"`
	Settled  Duration   `json:"settled"`
}

// WatchOrder has an agent look for files, in the place of all that it has looked for. It
// comes until the agent's poll has its Revision, which is "" for none.
type WatchOrder struct {
	Revision string      `json:"revision"`
	Watches  []FileWatch `json:"watches,omitempty"`
}

// FileFound is what an agent reports, as often as it takes until a manager has committed it.
type FileFound struct {
	Trigger  string     `json:"trigger"`
	Facility FacilityID `json:"facility"`
	// Journal is random, and Number counts from 1 in it: together they are a file that was
	// found once.
	Journal string    `json:"journal"`
	Number  uint64    `json:"number"`
	Path    string    `json:"path"`
	Size    int64     `json:"size"`
	ModTime time.Time `json:"mod_time"`
	// Age is how long ago it was found, by the agent's clock.
	Age Duration `json:"age"`
}
