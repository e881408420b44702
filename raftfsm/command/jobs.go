package command

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// PutJobUnit creates a unit of jobs, or replaces it. The revision is the one that the
// change was made from, or 0 for any: with another one present it is refused with
// CodeConflict. The unit gets the next one.
type PutJobUnit struct {
	Meta
	Unit futago.JobUnit `json:"unit"`
}

// DeleteJobUnit removes a unit of jobs. Its sessions go on.
type DeleteJobUnit struct {
	Meta
	Unit futago.JobID `json:"unit"`
}

// PutJobQueue creates a queue of jobs, or replaces it.
type PutJobQueue struct {
	Meta
	Queue futago.JobQueue `json:"queue"`
}

// DeleteJobQueue removes a queue of jobs. Those who stand in it may start.
type DeleteJobQueue struct {
	Meta
	Name string `json:"name"`
}

// StartSession begins a session as the proposer has prepared it. It is refused with
// CodeConflict when the id was used, and when it is for a job that does not wait for it.
type StartSession struct {
	Meta
	Session futago.JobSession `json:"session"`
}

// OperateSession does what a person asked of a job; By is filled in. It is refused with
// CodeConflict when the job is in no state for that.
type OperateSession struct {
	Meta
	Operation futago.JobOperation `json:"operation"`
}

// AdvanceJobs does what has come due in the open sessions.
type AdvanceJobs struct {
	Meta
}

// TidySessions removes sessions that ended before a time: at most Limit.
type TidySessions struct {
	Meta
	Before time.Time `json:"before"`
	Limit  int       `json:"limit"`
}

// EntryType implements [Entry].
func (*PutJobUnit) EntryType() Type { return TypePutJobUnit }

// EntryType implements [Entry].
func (*DeleteJobUnit) EntryType() Type { return TypeDeleteJobUnit }

// EntryType implements [Entry].
func (*PutJobQueue) EntryType() Type { return TypePutJobQueue }

// EntryType implements [Entry].
func (*DeleteJobQueue) EntryType() Type { return TypeDeleteJobQueue }

// EntryType implements [Entry].
func (*StartSession) EntryType() Type { return TypeStartSession }

// EntryType implements [Entry].
func (*OperateSession) EntryType() Type { return TypeOperateSession }

// EntryType implements [Entry].
func (*AdvanceJobs) EntryType() Type { return TypeAdvanceJobs }

// EntryType implements [Entry].
func (*TidySessions) EntryType() Type { return TypeTidySessions }
