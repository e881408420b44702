package futago

import (
	"maps"
	"slices"
	"time"
)

// JobSession is what a session began with; that does not change any more. What became of
// it is in its [SessionJob]s, the first of which stands for the whole.
type JobSession struct {
	// ID has 1 to 40 characters, those of a [JobID].
	ID string `json:"id"`
	// Unit is the unit as it was at the start, and Job what was started of it, "" for all.
	Unit      JobUnit           `json:"unit"`
	Job       JobID             `json:"job,omitempty"`
	Trigger   JobTrigger        `json:"trigger"`
	Given     map[string]string `json:"given,omitempty"` // variables
	StartedAt time.Time         `json:"started_at"`
	// Day is the day for which it runs, in the unit's time zone, like 2027-01-31. Clock is when the
	// times of day in the unit come: the managers' time zones may differ, so that the one who
	// makes the log entry works it out.
	Day   string                  `json:"day"`
	Clock map[ClockTime]time.Time `json:"clock,omitempty"`
	// Closed are those of the unit's calendars that do not operate when it was due.
	Closed []string `json:"closed,omitempty"`
	// Commands maps each command with variables to its form for POSIX shells, in which
	// {{NAME}} stands for the name of the environment variable that holds the value.
	Commands map[string]string `json:"commands,omitempty"`
	// ClusterVersion selects the rules that the session follows to its end. The state
	// machine sets it at the start; 0 means version 1.
	ClusterVersion uint32 `json:"cluster_version,omitempty"`
	// After is a session of the same unit that must succeed before this one begins.
	After string `json:"after,omitzero"`
	// Alone makes it wait while another session of its trigger runs.
	Alone bool `json:"alone,omitzero"`
	// Work is the piece of work that it is an attempt at.
	Work *JobWork `json:"work,omitzero"`
	// Kept are the runs that it takes over from earlier attempts. They are stored with its other runs.
	Kept []SessionRun `json:"kept,omitzero"`
	// RunLimit is how many runs of all open sessions the managers' memory holds. 0 means the most that any may.
	RunLimit int `json:"run_limit,omitzero"`
	// SafeDefaults says that it follows the defaults of 0.9.0: every failure counts, sessions with equal
	// inputs take turns, and values arrive as they are. Its unit was migrated to them.
	SafeDefaults bool `json:"safe_defaults,omitzero" since:"9"`
}

// JobWork names a piece of work: one due time, file, event or start by hand of a unit.
type JobWork struct {
	ID string `json:"id"`
	// Uses names the built-in variables that are its inputs, such as session.day and trigger.file.
	Uses []string `json:"uses,omitempty"`
	// Parent is the work whose job started it.
	Parent string `json:"parent,omitempty"`
	// MakeUp says that an operator started the session, or one around it, for a due time of their choice.
	MakeUp bool `json:"make_up,omitempty"`
	// Continues says that the session runs only what is owed.
	Continues bool `json:"continues,omitempty"`
	// Helps is other work for which the session's results count, although that work is exact.
	Helps string `json:"helps,omitempty"`
	// ByHand says that an operator started a session around this one.
	ByHand bool `json:"by_hand,omitzero"`
	// LogNames are the variables that only name output files, and so are no inputs.
	LogNames []string `json:"log_names,omitzero"`
	// File is the arrival that the work is for, if any.
	File *SessionFile `json:"file,omitzero"`
	// Arrived is when the file that has started this work, or the work around it, was reported.
	Arrived time.Time `json:"arrived,omitzero"`
}

// SessionFile is the file of a session, as its trigger has found it. The node's agent compares
// it with what the path holds when a run starts.
type SessionFile struct {
	// Work is that of the arrival. For a nested session, it is the outermost.
	Work    string     `json:"work"`
	Trigger string     `json:"trigger"`
	Node    FacilityID `json:"node"`
	Path    string     `json:"path"`
	// Size and Changed are the trigger's values of these names.
	Size    string `json:"size"`
	Changed string `json:"changed"`
	// Identity tells the file from a replacement. It is empty if the agent has recorded none.
	Identity string `json:"identity,omitempty"`
	// Begun says that a job has run in a session around this one, and may have moved the file.
	Begun bool `json:"begun,omitempty"`
	// AsIs allows a file that has changed in place, or is gone.
	AsIs bool `json:"as_is,omitempty"`
	// EachChange says that the trigger fires for each change, so only a repair is checked.
	EachChange bool `json:"each_change,omitempty"`
}

// JobTrigger is why a session was started.
type JobTrigger struct {
	Kind string `json:"kind"`         // "manual", "schedule", "file", "event" or "job"
	By   string `json:"by,omitempty"` // the user, schedule or rule
	// Values are what the trigger knows, for variables like trigger.message.
	Values map[string]string `json:"values,omitempty"`
	// Run is that of the job which started this session.
	Run string `json:"run,omitempty"`
	// Due is when the session should have started, zero when that is as good as its start. It
	// is of the day of Due: of yesterday when it begins late, after midnight. One that a job
	// started has the day of the session around it.
	Due time.Time `json:"due,omitzero"`
	// Nodes, which are sorted, narrow the session: a job on a scope runs only on these of its nodes.
	Nodes []FacilityID `json:"nodes,omitzero" since:"9"`
}

// Reaches reports whether a job on a scope may run on one of its nodes.
func (t JobTrigger) Reaches(node FacilityID) bool {
	_, named := slices.BinarySearch(t.Nodes, node)
	return named || len(t.Nodes) == 0
}

// JobState is how far a job has come, or its run on a node.
type JobState string

// The states.
const (
	JobWaiting JobState = "waiting" // for its conditions, or its turn
	JobQueued  JobState = "queued"  // for room in its queue, or on the node
	JobRunning JobState = "running"
	JobEnded   JobState = "ended"
)

// JobReason is how a job came to its end.
type JobReason string

// The reasons.
const (
	JobRan     JobReason = "ran"
	JobFailed  JobReason = "failed"  // it could not be started anywhere
	JobSkipped JobReason = "skipped" // by its definition, its calendar or a person
	JobUnmet   JobReason = "unmet"   // its conditions can never be met
	JobStopped JobReason = "stopped"
	JobSet     JobReason = "set" // a person said how it ended
)

// SessionJob is the state of one job of a session.
type SessionJob struct {
	Session string   `json:"session"`
	Job     JobID    `json:"job"`
	State   JobState `json:"state"`
	// Held jobs take no step: they do not start, start nothing, and do not end. Skip has it
	// passed over at its turn. Forced ones take no notice of conditions, queues and slots.
	Held   bool `json:"held,omitempty"`
	Skip   bool `json:"skip,omitempty"`
	Forced bool `json:"forced,omitempty"`
	// HeldBy, on the first job of a nested session, is the outer session whose hold applies.
	HeldBy string `json:"held_by,omitempty"`
	// WasHeld and WasSkip keep the flags of a job that ended before its turn, for its next one.
	WasHeld bool `json:"was_held,omitempty"`
	WasSkip bool `json:"was_skip,omitempty"`
	// SkipDetail says who asked for WasSkip, and why.
	SkipDetail string `json:"skip_detail,omitempty"`
	// TurnAt, on the first job, is when the session stopped waiting for [JobSession.After].
	TurnAt time.Time `json:"turn_at,omitzero"`
	// Stopping jobs end when what they have under way has ended, with Value.
	Stopping bool `json:"stopping,omitempty"`
	// Deferred jobs have more nodes than one log entry handles, and continue in the next.
	// Listing is set until each node has a run. Halted counts the runs that a stop has reached.
	Deferred bool `json:"deferred,omitempty"`
	Listing  bool `json:"listing,omitempty"`
	Halted   int  `json:"halted,omitempty"`

	// Reason is set at the end; Status and Value, too, but for a job that could not start and
	// has no value for that. Detail is for people.
	Reason JobReason `json:"reason,omitempty"`
	Status JobStatus `json:"status,omitempty"`
	Value  int       `json:"value,omitempty"`
	Detail string    `json:"detail,omitempty"`

	QueuedAt  time.Time `json:"queued_at,omitzero"`
	StartedAt time.Time `json:"started_at,omitzero"`
	EndedAt   time.Time `json:"ended_at,omitzero"`
	// Times is how often it was run in a row, and NextAt when that goes on.
	Times  int       `json:"times,omitempty"`
	NextAt time.Time `json:"next_at,omitzero"`
	// Orders counts what was ordered for it, so that each run has a name of its own.
	Orders int `json:"orders,omitempty"`
	// Passed has the deadlines that say nothing any more, Met the conditions on other sessions
	// that are met, both by their place in the definition.
	Passed []int `json:"passed,omitempty"`
	Met    []int `json:"met,omitempty"`
	// Late has "start" or "end" once such a deadline of a job with notify: [late] was missed.
	Late []string `json:"late,omitempty"`
	// Kept says that it ended with the result of an earlier session, and that nothing in it ran.
	Kept bool `json:"kept,omitzero"`
	// ResultsDue is until when its deadlines wait for results that an outage has held back.
	// ElseDue is the same for the deadlines with an else.
	ResultsDue time.Time `json:"results_due,omitzero"`
	ElseDue    time.Time `json:"else_due,omitzero"`
	// Retried, on the first job of a session with a file, lasts from an operator's retry until the next job has run.
	Retried bool `json:"retried,omitzero"`
	// Lost, on the first job, is the time from which a lost part of the history may have continued the
	// session. What it has not done since is unknown, also after a stop. A release clears it.
	Lost time.Time `json:"lost,omitzero"`
	// BeganAt is when its first run, or the first within it, began on a node.
	BeganAt time.Time `json:"began_at,omitzero"`
	// RetriedBy and RetriedAt, on the first job, say who last had ended jobs run again, and when.
	RetriedBy string    `json:"retried_by,omitzero"`
	RetriedAt time.Time `json:"retried_at,omitzero"`
}

// SessionRun is the state of one job of a session on one node.
type SessionRun struct {
	Session string `json:"session"`
	Job     JobID  `json:"job"`
	// Node is "" for an approval, and for a job that starts another session.
	Node FacilityID `json:"node,omitempty"`
	// Run is the name of the last one ordered.
	Run string `json:"run,omitempty"`
	// State stays waiting on nodes where a job was not tried before it ended.
	State    JobState `json:"state"`
	Priority int      `json:"priority,omitempty"`
	// End is [RunIndeterminate] in state running when it waits for a person to say what is to be done.
	End      RunEnd    `json:"end,omitempty"`
	Status   JobStatus `json:"status,omitempty"`
	Value    int       `json:"value,omitempty"`
	Detail   string    `json:"detail,omitempty"`
	QueuedAt time.Time `json:"queued_at,omitzero"`
	EndedAt  time.Time `json:"ended_at,omitzero"`
	// Output has the variables that were found in its output. One with per_node is named NAME@NODE.
	// A name that ends with ! has the reason why its value cannot be used.
	Output map[string]string `json:"output,omitempty"`
	// Start is the session that was ordered, and Child the one that this became.
	Start *JobStart `json:"start,omitempty"`
	Child string    `json:"child,omitempty"`
	// Resume says that Child is resumed at the job's turn. Without a Child, the new session continues its unit's work.
	Resume bool `json:"resume,omitempty"`
	// Interrupted says that it ended while its job was being stopped.
	Interrupted bool `json:"interrupted,omitempty"`
	// From is the earlier session whose result this is. Without a Node, it stands for all of the job.
	From string `json:"from,omitempty"`
	// Accepted says who has counted the job as done before this session, and why. The run stands for all of the job.
	Accepted string `json:"accepted,omitzero"`
	// BeganAt is when it began on its node, and TimedOutAt when it was told to stop at the job's timeout.
	BeganAt    time.Time `json:"began_at,omitzero"`
	TimedOutAt time.Time `json:"timed_out_at,omitzero"`
	// OrderedAt is when its turn came, and Attempts how often it has ended. Both are set for a job with at_once.
	OrderedAt time.Time `json:"ordered_at,omitzero"`
	Attempts  int       `json:"attempts,omitzero"`
}

// JobVerb is what a person can do to a job of a session.
type JobVerb string

// The verbs.
const (
	JobVerbStart   JobVerb = "start"   // now, whatever it waits for; when it has ended, again, with all that comes after it
	JobVerbHold    JobVerb = "hold"    // has it, and all in it, take no step
	JobVerbRelease JobVerb = "release" // takes back hold, or else skip
	JobVerbSkip    JobVerb = "skip"    // passes it over at its turn
	JobVerbStop    JobVerb = "stop"    // ends what it has under way, and then the job
	JobVerbEnd     JobVerb = "end"     // ends it at once with a value, or changes the value of one that has ended
	JobVerbApprove JobVerb = "approve"
	JobVerbDeny    JobVerb = "deny"
)

// JobOperation is a verb for a job of a session.
type JobOperation struct {
	Session string  `json:"session"`
	Job     JobID   `json:"job"`
	Verb    JobVerb `json:"verb"`
	// Value is for end, where it must be given, and for stop, default -1.
	Value *int `json:"value,omitempty"`
	// Nodes limits start to some of the nodes where the job has run.
	Nodes   []FacilityID `json:"nodes,omitempty"`
	By      string       `json:"by"`
	Comment string       `json:"comment,omitempty"`
	// Fresh makes start begin a new nested session instead of resuming the one that failed.
	Fresh bool `json:"fresh,omitzero"`
	// IfUnknown makes start run again only what has an unknown outcome, in the job or within it.
	// IfFailed refuses a start unless a job of the session has failed.
	IfUnknown bool `json:"if_unknown,omitzero"`
	IfFailed  bool `json:"if_failed,omitzero"`
}

// JobWait is something that a session waits for.
type JobWait struct {
	Job JobID `json:"job"`
	// For is "time", "run", "person", "room" in a queue or on a node, or "session"; in a
	// [SessionTree] also "job", which is another one of the same session.
	For   string     `json:"for"`
	Node  FacilityID `json:"node,omitempty"`
	Until time.Time  `json:"until,omitzero"` // for a time
	// Detail says more, like the evidence of a run that may or may not have taken place.
	Detail string `json:"detail,omitempty"`
	// Agent says that a run has not begun, because the node's agent has not fetched it.
	Agent bool `json:"agent,omitempty"`
}

// JobUnitHead is what a list has of a unit.
type JobUnitHead struct {
	ID          JobID  `json:"id"`
	Name        string `json:"name,omitempty"`
	Description string `json:"description,omitempty"`
	Revision    uint64 `json:"revision"`
	Jobs        int    `json:"jobs"` // in all, without nets
}

// Head returns what a list has of the unit.
func (u *JobUnit) Head() JobUnitHead {
	return JobUnitHead{ID: u.ID, Name: u.Name, Description: u.Description, Revision: u.Revision, Jobs: u.count()}
}

// count returns the number of jobs in a job that are no nets.
func (j *Job) count() (n int) {
	if j.Jobs == nil {
		return 1
	}
	for i := range j.Jobs {
		n += j.Jobs[i].count()
	}
	return n
}

// SessionQuery selects sessions. The zero value selects the newest.
type SessionQuery struct {
	Unit JobID
	// Open selects those that have not ended.
	Open bool
	// Result selects ended sessions: "succeeded", "failed" (also with a warning) or "skipped".
	Result string
	// From and To select those that were open at some time in this period.
	From, To time.Time
	// Day selects a business day, like 2027-01-31.
	Day string
	// Before is a cursor: sessions with a smaller number, 0 for all.
	Before uint64
	Limit  int // 1 to [MaxPage], default 100
}

// SessionPage is a part of the sessions, the newest first.
type SessionPage struct {
	Sessions []SessionHead `json:"sessions"`
	// Next is the cursor of the next page, 0 on the last one.
	Next uint64 `json:"next,omitempty"`
}

// SessionStart is how a session began, without its unit.
type SessionStart struct {
	// Number rises in the order of the starts.
	Number    uint64            `json:"number"`
	ID        string            `json:"id"`
	Unit      JobID             `json:"unit"`
	Trigger   JobTrigger        `json:"trigger"`
	Given     map[string]string `json:"given,omitempty"` // variables
	StartedAt time.Time         `json:"started_at"`
	// Day is its business day.
	Day string `json:"day,omitempty"`
	// Work is the ID of its piece of work. A session from before cluster version 4 has none.
	Work string `json:"work,omitempty"`
}

// Head returns how the session began, without its unit and secrets.
func (s *JobSession) Head(number uint64) SessionStart {
	given := maps.Clone(s.Given)
	for name, v := range given {
		if Secret(v).Sealed() {
			given[name] = Masked
		}
	}
	head := SessionStart{Number: number, ID: s.ID, Unit: s.Unit.ID, Trigger: s.Trigger, Given: given, StartedAt: s.StartedAt, Day: s.Day}
	if s.Work != nil {
		head.Work = s.Work.ID
	}
	return head
}

// HasEarlierValues reports whether the session may have variables that a release before 0.9.0 has left unsealed.
// A repair takes those over from earlier attempts, and so does a start of a part of the unit.
func (s *JobSession) HasEarlierValues() bool {
	return !s.SafeDefaults || s.Job != "" || s.Work != nil && s.Work.Continues
}

// Due returns when the session should have started.
func (s *JobSession) Due() time.Time {
	if s.Trigger.Due.IsZero() {
		return s.StartedAt
	}
	return s.Trigger.Due
}

// SessionHead is what a list has of a session. Whole is its first job, which stands for all of it.
type SessionHead struct {
	SessionStart
	Whole SessionJob `json:"whole"`
	// Worst is the worst status that a job of an open session has ended with, and Persons are
	// those of its runs that wait for a person: without a node, a job that asks, and with one,
	// a run that may or may not have taken place.
	Worst   JobStatus `json:"worst,omitempty"`
	Persons []JobWait `json:"persons,omitempty"`
	// MadeUpBy, on a failed session, is the other one that has done the rest of its work. The API sets it.
	MadeUpBy string `json:"made_up_by,omitempty"`
	// AwaitsAgent says that nothing in it has begun, because no agent has fetched its runs. The API sets it.
	AwaitsAgent bool `json:"awaits_agent,omitempty"`
}

// SessionDetail is a session with all its jobs.
type SessionDetail struct {
	SessionStart
	Whole SessionTree `json:"whole"`
	Progress
}

// SessionTree is a job of a session, with its runs and the jobs in it.
type SessionTree struct {
	SessionJob
	Name string `json:"name,omitempty"`
	// Waits are what it waits for now.
	Waits []JobWait     `json:"waits,omitempty"`
	Runs  []SessionRun  `json:"runs,omitempty"`
	Jobs  []SessionTree `json:"jobs,omitempty"`
	// NextTurn says that it has ended, but can be held or skipped in case a repair makes it wait again.
	NextTurn bool `json:"next_turn,omitempty"`
}

// JobStep is a part of what a session would do if all went well.
type JobStep struct {
	Job JobID `json:"job"`
	// At is when it would start at the earliest: runs are taken to last no time.
	At time.Time `json:"at"`
	// Nodes are where it would run, and Text what. A variable that an output would have is
	// shown by its name.
	Nodes []FacilityID `json:"nodes,omitempty"`
	Text  string       `json:"text,omitempty"`
	// Reason is why it would not run, "" when it would. Detail says more, or what somebody
	// would have to do first.
	Reason JobReason `json:"reason,omitempty"`
	Detail string    `json:"detail,omitempty"`
}
