package batch

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// DaysPath is the REST path that starts sessions for business days.
const DaysPath = "/api/v1/business-days"

// BusinessDays starts a session for each day of a range. Inside the manager, no Day means the present.
type BusinessDays struct {
	futago.JobStart
	Day     string `json:"day,omitempty" format:"date" doc:"The business day, or the first of a range. Without it, new work starts now."`
	LastDay string `json:"last_day,omitempty" format:"date" doc:"The last day of a range of up to 100 days."`
	Time    string `json:"time,omitempty" maxLength:"5" doc:"The due time, HH:MM. Default: the schedule's first of the day, or 12:00."`
	Trigger string `json:"trigger,omitempty" maxLength:"64" doc:"The schedule that supplies due times and variables, if the unit has several."`

	At time.Time           `json:"at,omitzero" doc:"Start once at this time, instead of now. The reply names the trigger that has the planned run."`
	On []futago.FacilityID `json:"on,omitempty" minItems:"1" maxItems:"1000" doc:"Jobs on scopes run only on these nodes. That finishes no work of the whole unit."`

	Skip []futago.JobID `json:"skip,omitempty" maxItems:"1000" doc:"Jobs to skip in these sessions."`

	Again   bool `json:"again,omitempty" doc:"Run every job, also for a day whose work is unfinished."`
	Missing bool `json:"missing,omitempty" doc:"Leave out the days that owe nothing."`
	DryRun  bool `json:"dry_run,omitempty" doc:"Only say what would happen. Without a day, this is for a plain start."`
}

// Days returns the requested days, each as its midnight in UTC.
func (r *BusinessDays) Days() (days []time.Time, _ error) {
	first, err := time.Parse(time.DateOnly, r.Day)
	last := first
	if err == nil && r.LastDay != "" {
		last, err = time.Parse(time.DateOnly, r.LastDay)
	}
	switch {
	case err != nil || first.Year() < 1971 || last.Year() > 2199:
		return nil, futago.Errorf(futago.CodeInvalid, "a business day must be a date from 1971 to 2199").WithAction("write it like 2027-01-31")
	case last.Before(first):
		return nil, futago.Errorf(futago.CodeInvalid, "the last day, %s, is before the first", r.LastDay)
	case !last.Before(first.AddDate(0, 0, MaxWaiting)):
		return nil, futago.Errorf(futago.CodeInvalid, "a range has at most %d days", MaxWaiting)
	}
	for day := first; !day.After(last); day = day.AddDate(0, 0, 1) {
		days = append(days, day)
	}
	return days, nil
}

// StartedDays answers [BusinessDays].
type StartedDays struct {
	ID      string       `json:"id" doc:"The first session; empty if none was started."`
	Days    []StartedDay `json:"days"`
	Trigger string       `json:"trigger,omitempty" doc:"With at: the temporary trigger that has the planned run."`
}

// MaxNarrowed is how many nodes a start can be narrowed to.
const MaxNarrowed = 1000

// StartedDay is what became of one requested day.
type StartedDay struct {
	Day     string `json:"day"`
	Session string `json:"session,omitempty" doc:"Absent if the day was left out."`
	Note    string `json:"note,omitempty" doc:"Which due time was used, or why the day was left out."`

	Continues  string `json:"continues,omitempty" doc:"The work of which the session runs only what is owed."`
	Repeats    bool   `json:"repeats,omitempty" doc:"The session runs jobs that are done for this day."`
	Unfinished string `json:"unfinished,omitempty" doc:"Without a day: the latest unfinished work with the same inputs."`

	Steps []futago.JobStep `json:"steps,omitempty" doc:"In a dry run of one day, or without a day: what the session would do if every run succeeded at once."`
}
