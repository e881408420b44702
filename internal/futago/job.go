package futago

import (
	"time"
)

// JobID names a job within its unit, or a unit. It has 1 to 64 characters: letters,
// digits and . _ -, a letter or digit first.
type JobID string

// JobUnit is a tree of jobs that is written, changed and started as one. It is a net
// itself, the outermost one.
type JobUnit struct {
	Job
	// TimeZone is that of the times of day in it, an IANA name like "Asia/Tokyo"; "" is the site's.
	TimeZone  string        `json:"time_zone,omitempty"`
	Variables []JobVariable `json:"variables,omitempty"`
	// Alone refuses a session while another one of this unit is open, however it is started.
	Alone bool `json:"alone,omitempty"`
	// Parallel lets sessions with equal inputs overlap. By default they run one at a time.
	Parallel bool `json:"parallel,omitzero" since:"9"`
	// IfBusy "wait" makes a session that Alone refuses wait for its turn instead.
	IfBusy string `json:"if_busy,omitzero" enum:"wait"`
	// EveryRun says that each due time, file and event counts, although no input tells them apart.
	// A later success then settles no earlier failure.
	EveryRun bool `json:"every_run,omitzero"`
	// LatestOnly says that a success supersedes earlier work with equal inputs, although the unit uses its day or file.
	LatestOnly bool `json:"latest_only,omitzero"`
	// Runbook says what to do if it fails, or links to that. Messages show it.
	Runbook string `json:"runbook,omitzero"`
	// Revision rises by one with each change.
	Revision uint64 `json:"revision,omitempty"`
}

// Job is something to do, or a net of further jobs. Texts in it may contain variables,
// see [JobText].
type Job struct {
	ID          JobID  `json:"id"`
	Name        string `json:"name,omitempty"`
	Description string `json:"description,omitempty"`

	// When is what it waits for, nil for nothing. Hold and Skip are what an operator could
	// have said of it, too: it waits to be released, or is passed over at its turn.
	When *JobCondition `json:"when,omitempty"`
	Hold bool          `json:"hold,omitempty"`
	Skip bool          `json:"skip,omitempty"`
	// Calendar, where one is named, must operate when the session starts, or the job is skipped.
	Calendar string `json:"calendar,omitempty"`
	// Queue bounds how many jobs that name it run at once. A net keeps its slot until it ends.
	Queue string `json:"queue,omitempty"`

	// On is the id of the node or scope where it runs, and Nodes how it is spread there. When
	// no agent asks for the start within StartWithin, the run counts as not started; default
	// is [DefaultJobStart].
	On          string   `json:"on,omitempty"`
	Nodes       JobNodes `json:"nodes,omitempty"`
	StartWithin Duration `json:"start_within,omitempty"`
	// Timeout stops a run that has lasted this long on its node. That is a failure like any other.
	Timeout Duration `json:"timeout,omitzero"`
	// AtOnce is on how many nodes it runs at a time, 0 for all. After a failure it starts on no more.
	AtOnce int `json:"at_once,omitzero"`

	// Exactly one of the following says what it does.
	Run      *JobCommand  `json:"run,omitempty"`
	File     *JobFile     `json:"file,omitempty"`
	Transfer *JobTransfer `json:"transfer,omitempty"`
	HTTP     *JobHTTP     `json:"http,omitempty"`
	Monitor  *JobMonitor  `json:"monitor,omitempty"`
	Balancer jobBalancer  `json:"lb,omitzero"`
	Approval *JobApproval `json:"approval,omitempty"`
	Start    *JobStart    `json:"start,omitempty"`
	Jobs     []Job        `json:"jobs,omitempty"`

	// Ends says which end values are good. DecidedBy names the jobs of a net that decide how
	// it ends: as the worst of them. By default any job that fails does, and otherwise
	// those on whose end, good or bad, no other job of the net depends.
	Ends      *JobEnds      `json:"ends,omitempty"`
	DecidedBy []JobID       `json:"decided_by,omitempty"`
	Repeat    *JobRepeat    `json:"repeat,omitempty"`
	Deadlines []JobDeadline `json:"deadlines,omitempty"`
	// Notify lists what is notified: "start", "end" for a normal end, "failure" for any other, and "late".
	// "output" adds the last lines of output to the message of a normal end.
	Notify []string `json:"notify,omitzero" enum:"start,end,failure,late,output"`

	// IfSkipped is the end value of a job that is skipped. IfUnmet is that of one whose
	// conditions can never be met; without it, the job has no end value, and those that wait
	// for one cannot start either. IfUnknown is that of a run that may or may not have taken
	// place; without it, the job waits for a person.
	IfSkipped int  `json:"if_skipped,omitempty"`
	IfUnmet   *int `json:"if_unmet,omitempty"`
	IfUnknown *int `json:"if_unknown,omitempty"`

	// Undoes names the job or net whose effect this clean-up reverses. A retry of a job that the
	// clean-up has followed repeats both.
	Undoes JobID `json:"undoes,omitzero"`
}

// DefaultJobStart is how long a run waits for an agent to start it.
const DefaultJobStart = Duration(10 * time.Minute)

// JobQueue bounds how many of the jobs that name it run at once, in all sessions.
type JobQueue struct {
	Name   string `json:"name"`
	Places int    `json:"places"` // 0 for any number
}

// JobStatus is how good an end is.
type JobStatus string

// The statuses. JobAny stands in conditions alone, for every end, also of a job that
// could not run.
const (
	JobNormal   JobStatus = "normal"
	JobWarning  JobStatus = "warning"
	JobAbnormal JobStatus = "abnormal"
	JobAny      JobStatus = "any"
)

// JobNodes is how a job is spread over the nodes of a scope.
type JobNodes string

// The ways. One after another means by [Node.JobPriority].
const (
	JobOnAll      JobNodes = "all"      // on each of them, the default
	JobOnFailover JobNodes = "failover" // on one after another until it ends as normal
	JobOnAny      JobNodes = "any"      // on one, preferably with a free slot; on another only if it did not start there
)

// JobValues are whole numbers: "0", "1..3, 7", "..-1" and "10..".
type JobValues string

// JobEnds sorts end values; those in neither list are abnormal. The end value of a command is
// its exit code. One that a signal ended, or that did not start, has the value -1 and is
// abnormal in any case. A net has 0, 1 or -1, as normal, warning or abnormal as the jobs that decide.
type JobEnds struct {
	Normal  JobValues `json:"normal,omitempty"`  // default "0", for HTTP "200..299"
	Warning JobValues `json:"warning,omitempty"` // default none, for a net or session "1"
}

// ClockTime is a time of day, "00:00" to "47:59". From "24:00" on it is one of the day
// after the session's.
type ClockTime string

// JobCondition is a group of conditions, or a single one: exactly one of All, Any, Job or
// Unit, Time, Elapsed and Variable is set.
type JobCondition struct {
	All []JobCondition `json:"all,omitempty"`
	Any []JobCondition `json:"any,omitempty"`

	// Job of the same net must have ended: with one of these statuses, and one of these
	// values if there are any. With neither, it must have ended as normal.
	Job    JobID       `json:"job,omitempty"`
	Ended  []JobStatus `json:"ended,omitempty"`
	Values JobValues   `json:"values,omitempty"`
	// Unit has it wait for another session instead: of that unit, and of Job in it, or the
	// whole. An end up to Within before this session's start counts, too.
	Unit   JobID    `json:"unit,omitempty"`
	Within Duration `json:"within,omitempty"`

	Time    ClockTime `json:"time,omitempty"`
	Elapsed Duration  `json:"elapsed,omitempty"` // since the session's start

	// Variable must be Is, or must not be Not, or must be a number in Values.
	Variable string  `json:"variable,omitempty"`
	Is       *string `json:"is,omitempty"`
	Not      *string `json:"not,omitempty"`

	// UnlessStopped keeps the condition open while the job that it refers to is stopped.
	UnlessStopped bool `json:"unless_stopped,omitzero"`
}

// JobRepeat runs a job again after it has ended, on those nodes where it was not good enough.
type JobRepeat struct {
	Times    int      `json:"times"`              // at most, the first time included; 2 to 1000
	Interval Duration `json:"interval,omitempty"` // at least a second passes
	// Until has the statuses that are good enough. With none, it runs Times times.
	Until []JobStatus `json:"until,omitempty"`
}

// JobDeadline is when a job must have started or ended. What happens else is reported,
// and can be what an operator could do.
type JobDeadline struct {
	Must string `json:"must"` // "start" or "end"
	// Exactly one of these is set. Running counts from the job's own start.
	Time    ClockTime `json:"time,omitempty"`
	Elapsed Duration  `json:"elapsed,omitempty"`
	Running Duration  `json:"running,omitempty"`
	// Else is "" or one of start, hold, skip and stop.
	Else JobVerb `json:"else,omitempty"`
}

// JobVariable is a text with a name that stands for it in the unit.
type JobVariable struct {
	// Name has letters, digits and _, a letter first.
	Name string `json:"name"`
	// Value is what it is when nothing else says so. Without one, a variable that is asked
	// for must be given.
	Value *string `json:"value,omitempty"`
	// Ask is the question to whoever starts a session. The answer is of a Type, and one of
	// Choices if there are any.
	Ask     string   `json:"ask,omitempty"`
	Type    JobType  `json:"type,omitempty"`
	Choices []string `json:"choices,omitempty"`
	// Job takes it from that job's standard output, as far as that is kept: what the first
	// group of Pattern (RE2 syntax) matches first, or all of Pattern. What uses the variable
	// waits for the job.
	Job     JobID  `json:"job,omitempty"`
	Pattern string `json:"pattern,omitempty"`
	// PerNode refuses the variable where no node is known, and gives it to no node on which Job has not run.
	PerNode bool `json:"per_node,omitzero"`
}

// JobType is what can be answered to a question.
type JobType string

// The types.
const (
	JobTypeText   JobType = "text" // the default
	JobTypeNumber JobType = "number"
	JobTypeDate   JobType = "date" // 2027-01-31
	// JobTypeSecret is text that nobody is shown, and can be the type of a Value without a
	// question or of a job's output, too. It is encrypted until an agent gets the order of a run. See [JobUnit.WithSecrets].
	JobTypeSecret JobType = "secret"
)

// JobCommand runs a command or a script on each node. Its fields are those of [RunOrder].
// A script is sent as it is, without its variables replaced: it finds them in Env.
type JobCommand struct {
	Command     string            `json:"command,omitempty"`
	Script      string            `json:"script,omitempty"`
	User        string            `json:"user,omitempty"`
	Login       bool              `json:"login,omitempty"`
	Directory   string            `json:"directory,omitempty"`
	Env         map[string]string `json:"env,omitempty"`
	KeepOutput  int               `json:"keep_output,omitempty"` // bytes, default [DefaultKeptOutput]
	OutputFile  string            `json:"output_file,omitempty"`
	AppendFile  bool              `json:"append_file,omitempty"`
	StopCommand string            `json:"stop_command,omitempty"`
	Grace       Duration          `json:"grace,omitempty"`
	// Shell runs the command or script in place of bash, like "python3" or "/bin/bash -eu".
	Shell string `json:"shell,omitzero"`
	// Strict false runs it under /bin/sh without options, so that only its last command decides.
	Strict *bool `json:"strict,omitzero" since:"9"`
}

// IsStrict reports whether a failure of any of its commands counts.
func (c *JobCommand) IsStrict() bool { return c.Strict == nil || *c.Strict }

// DefaultKeptOutput is how many bytes of the end of each stream a job keeps.
const DefaultKeptOutput = 4 << 10

// JobTask is what an agent does by itself, without a command: one of these.
type JobTask struct {
	File     *JobFile     `json:"file,omitempty"`
	Transfer *JobTransfer `json:"transfer,omitempty"`
	HTTP     *JobHTTP     `json:"http,omitempty"`
}

// JobFile waits on a node until a file is there, was changed or is gone. Its end value is
// 0, or 1 when that did not happen in time. The file's path is its output.
type JobFile struct {
	Path string `json:"path"` // the name may have * and ?
	// Event is "exists" (default), "created", "changed" or "deleted". All but the first count
	// from when the node begins to look.
	Event string `json:"event,omitempty"`
	// Settled is for how long it must not have been written to.
	Settled Duration `json:"settled,omitempty"`
	Timeout Duration `json:"timeout,omitempty"` // 0 for none
}

// JobTransfer copies files from one node to those that the job is for, by way of the
// manager. Their SHA-256 is compared. In a session it is a net of two jobs, ID.send and
// ID.receive.
type JobTransfer struct {
	// From may be a scope: one of its nodes sends.
	From FacilityID `json:"from"`
	Path string     `json:"path"` // the name may have * and ?
	// Directory is where they are put, with Mode ("0644") and for User, by default those of
	// the source and of the agent.
	Directory string `json:"directory"`
	Mode      string `json:"mode,omitempty"`
	User      string `json:"user,omitempty"`
	// Step and Sender are set in sessions: [JobSend] or [JobReceive], and for the latter the
	// run that has sent the files.
	Step   string `json:"step,omitempty"`
	Sender string `json:"sender,omitempty"`
}

// The steps of a transfer.
const (
	JobSend    = "send"
	JobReceive = "receive"
)

// JobHTTP makes a request from a node. Its end value is the status code of the answer,
// whose body is its output.
type JobHTTP struct {
	URL     string            `json:"url"`
	Method  string            `json:"method,omitempty"` // default GET
	Headers map[string]string `json:"headers,omitempty"`
	Body    string            `json:"body,omitempty"`
	Timeout Duration          `json:"timeout,omitempty"` // default 30s
}

// JobMonitor looks once at something that is monitored.
type JobMonitor struct {
	Name string `json:"name"`
}

// jobBalancer drains or enables the job's node as a real server, and waits for the effect.
type jobBalancer struct {
	// Either Drain or Enable names the virtual services: GROUP or GROUP/RESOURCE.
	Drain   string   `json:"drain,omitempty"`
	Enable  string   `json:"enable,omitempty"`
	Timeout Duration `json:"timeout,omitempty"` // default: half of the job's StartWithin
}

// IsZero reports whether the job is of another kind.
func (b jobBalancer) IsZero() bool { return b == jobBalancer{} }

// JobApproval asks a person. Its end value is 0 when approved and 1 when denied.
type JobApproval struct {
	Question string `json:"question"`
	// Users are those who may answer, everybody who may operate jobs when there are none.
	Users []string `json:"users,omitempty"`
	// Binding also keeps everybody but Users from skipping or bypassing it.
	Binding bool `json:"binding,omitempty"`
}

// JobStart runs another unit, or a job in it, as a session of its own, and ends as that does.
type JobStart struct {
	Unit      JobID             `json:"unit"`
	Job       JobID             `json:"job,omitempty"`
	Variables map[string]string `json:"variables,omitempty"`
}
