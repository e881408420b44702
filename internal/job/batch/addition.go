package batch

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// AdditionsPath is the route that takes an [Addition].
const AdditionsPath = "/api/v1/job-additions"

// SkipIfBusy is the if_busy of a schedule that leaves out a due time without an alert.
const SkipIfBusy = "skip"

// Addition is one command with its schedule. It stands for an ordinary unit and an ordinary trigger of one name.
type Addition struct {
	Name      futago.JobID      `json:"name" doc:"The ID of the unit, and the name of the trigger."`
	On        string            `json:"on" doc:"The node or scope where it runs."`
	Command   string            `json:"command" doc:"The command line."`
	Cron      string            `json:"cron,omitempty" doc:"When it starts. Without it, there is no trigger."`
	TimeZone  string            `json:"time_zone,omitempty" doc:"An IANA name. Default: the site's."`
	User      string            `json:"user,omitempty" doc:"The OS user. Default: the agent's."`
	Timeout   futago.Duration   `json:"timeout,omitempty" doc:"Stop it after this long, as a failure."`
	Shell     string            `json:"shell,omitempty" doc:"The interpreter. Default: bash, if the host has it."`
	Directory string            `json:"directory,omitempty" doc:"The working directory."`
	Env       map[string]string `json:"env,omitempty" doc:"Environment variables."`
	IfBusy    string            `json:"if_busy,omitempty" enum:"skip,wait" doc:"What a due time does while the job still runs. Default: it waits if every run counts, and is otherwise skipped."`
}

// Added is what has become of an [Addition].
type Added struct {
	Next     time.Time `json:"next,omitzero" doc:"The next start, if it has an enabled trigger."`
	Disabled bool      `json:"disabled,omitempty" doc:"Its trigger existed, and stays disabled."`
	Channels []string  `json:"channels" doc:"The channels that would be notified of a failure. It is null for a role that may not read routes."`
	Doubts   []string  `json:"doubts" doc:"Warnings, as for a unit."`
}

// Unit returns its unit.
func (a *Addition) Unit() futago.JobUnit {
	job := futago.Job{
		ID: "run", On: a.On, Timeout: a.Timeout,
		Run: &futago.JobCommand{Command: a.Command, User: a.User, Shell: a.Shell, Directory: a.Directory, Env: a.Env},
	}
	if a.Name == job.ID {
		job.ID = "command"
	}
	u := futago.JobUnit{ID: a.Name, Jobs: []futago.Job{job}, TimeZone: a.TimeZone, Alone: a.IfBusy != ""}
	if a.IfBusy != SkipIfBusy {
		u.IfBusy = a.IfBusy
	}
	return u
}

// Trigger returns its trigger, or nil if it has no schedule.
func (a *Addition) Trigger() *futago.Trigger {
	if a.Cron == "" {
		return nil
	}
	t := &futago.Trigger{Name: string(a.Name), Start: futago.JobStart{Unit: a.Name}, Schedule: &futago.Schedule{Cron: a.Cron, TimeZone: a.TimeZone}}
	if a.IfBusy == SkipIfBusy {
		t.IfBusy = SkipIfBusy
	}
	return t
}

// Began returns when a job began its work: on a node if that is known, and otherwise when its turn came.
func Began(j *futago.SessionJob) time.Time {
	if j.BeganAt.IsZero() || j.BeganAt.Before(j.StartedAt) {
		return j.StartedAt
	}
	return j.BeganAt
}
