package work

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// KeptDays is how long a [Day] is kept.
	KeptDays = 400 * 24 * time.Hour
	// MaxDayRuns is how many runs a [Day] lists. Changing it needs a new cluster version.
	MaxDayRuns = 24
	// OnlyDoc names the document of a class that has one.
	OnlyDoc = "latest"
)

// What outlasts the sessions. Apply adds a session to its days in the entry that deletes it, so
// each session is either stored or counted here.
const (
	// Days has the rows by [DayName].
	Days record.Class[Day] = "job day"
	// LastSessions has the newest expired session of each unit, without its inputs.
	LastSessions record.Class[futago.SessionHead] = "last job session"
	// KnownFrom has the time from which the rows are complete. Without it, they always were.
	KnownFrom record.Class[time.Time] = "job days known"
	// BegunFrom has the last date whose sessions may lack [Day.Begun]. Without it, none do.
	BegunFrom record.Class[string] = "job days begun"
	// Restores has the periods between a backup and its restore, by [RestoreName]. The first leader sets Until.
	Restores record.Class[futago.Period] = "restored period"
	// Unannounced has the time of a restored backup, until the channels have been told.
	Unannounced record.Class[time.Time] = "unannounced restore"
)

// DayName names the documents of a unit and day, which sort by the day.
func DayName(day string, unit futago.JobID) string { return day + "/" + string(unit) }

// RestoreName names the period that follows a backup.
func RestoreName(backup time.Time) string { return backup.UTC().Format(time.RFC3339Nano) }

// Day is what remains of a unit's expired sessions for one date.
type Day struct {
	Unit futago.JobID `json:"unit"`
	Day  string       `json:"day"`
	// Runs are the due times and starts by hand of this business day. More says that there were others.
	Runs []DayRun `json:"runs,omitempty"`
	More bool     `json:"more,omitempty"`
	// Named says that a start by hand was given this date.
	Named bool `json:"named,omitempty"`
	// Begun says that a session was started for this business day, which may still be stored.
	Begun bool `json:"begun,omitzero"`
	// Hours count the sessions that started on this date in UTC.
	Hours []Tally `json:"hours,omitempty"`
}

// DayRun is a piece of work whose sessions have expired.
type DayRun struct {
	Work string    `json:"work"`
	Due  time.Time `json:"due,omitzero"`
	// DoneIn is the session in which the whole unit ended normal, if any.
	DoneIn string `json:"done_in,omitempty"`
}

// Tally counts ended sessions.
type Tally struct {
	// At is the start of the first.
	At        time.Time `json:"at"`
	Succeeded int       `json:"succeeded,omitempty"`
	Warned    int       `json:"warned,omitempty"`
	Failed    int       `json:"failed,omitempty"`
	NotRun    int       `json:"not_run,omitempty"`
	// Total and Longest are durations of those that succeeded.
	Total   time.Duration `json:"total,omitempty"`
	Longest time.Duration `json:"longest,omitempty"`
}

// Count adds a session by its first job.
func (t *Tally) Count(j *futago.SessionJob) {
	switch {
	case j.Status == futago.JobAbnormal || j.Reason == futago.JobStopped || j.Reason == futago.JobFailed:
		t.Failed++
	case j.Reason == futago.JobSkipped || j.Reason == futago.JobUnmet || j.StartedAt.IsZero():
		t.NotRun++
	case j.Status == futago.JobNormal:
		took := max(0, j.EndedAt.Sub(j.StartedAt)).Round(time.Millisecond)
		t.Succeeded++
		t.Total += took
		t.Longest = max(t.Longest, took)
	default:
		t.Warned++
	}
}

// Count adds a session that started on this date.
func (d *Day) Count(h *futago.SessionHead) {
	at := h.StartedAt.UTC()
	i := slices.IndexFunc(d.Hours, func(t Tally) bool { return t.At.Hour() == at.Hour() })
	if i < 0 {
		i = len(d.Hours)
		d.Hours = append(d.Hours, Tally{At: at})
	}
	d.Hours[i].Count(&h.Whole)
}

// List adds a session of this business day, unless a file or an event started it.
func (d *Day) List(h *futago.SessionHead) {
	run := DayRun{Work: cmp.Or(h.Work, h.ID), Due: h.Trigger.Due.UTC()}
	if h.Whole.Job == h.Unit && h.Whole.Status == futago.JobNormal && h.Whole.Reason == futago.JobRan {
		run.DoneIn = h.ID
	}
	i := slices.IndexFunc(d.Runs, func(r DayRun) bool { return r.Work == run.Work })
	switch {
	case run.Due.IsZero() && (h.Trigger.Kind != "manual" || len(h.Trigger.Nodes) > 0):
	case i >= 0:
		d.Runs[i].DoneIn = cmp.Or(run.DoneIn, d.Runs[i].DoneIn)
	case len(d.Runs) < MaxDayRuns:
		d.Runs = append(d.Runs, run)
	default:
		d.More = true
	}
}

// maxNamedDates bounds the rows that one session marks. Changing it needs a new cluster version.
const maxNamedDates = 4

// NamedDates returns the dates that a start by hand without --day was given.
func NamedDates(h *futago.SessionHead) []string {
	if h.Trigger.Kind != "manual" || !h.Trigger.Due.IsZero() {
		return nil
	}
	dates := append(Dates(h.Given), Dates(h.Trigger.Values)...)
	return dates[:min(len(dates), maxNamedDates)]
}

// Dates returns the first date within each of some values, like 2027-01-31, the latest first.
func Dates(values map[string]string) (dates []string) {
	for _, value := range values {
		m := date.FindStringSubmatch(value)
		if m != nil {
			dates = append(dates, strings.Join(m[1:], "-"))
		}
	}
	slices.Sort(dates)
	slices.Reverse(dates)
	return dates
}

// Gaps returns the periods whose sessions are not known. That before the rows has no From.
func Gaps(ctx context.Context, r record.Reader, now time.Time) ([]futago.Period, error) {
	list, err := Restores.Scan(ctx, r, record.Range{})
	if err != nil {
		return nil, err
	}
	for i := range list {
		list[i].Until = cmp.Or(list[i].Until, now)
	}
	from, found, err := KnownFrom.Get(ctx, r, OnlyDoc)
	if found {
		list = append(list, futago.Period{Until: from})
	}
	return list, err
}
