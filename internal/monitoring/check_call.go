package monitoring

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/human"
)

var _ = declare(Type{
	Name:       "call",
	OnLeader:   true,
	Metrics:    []string{"duration_seconds"},
	validate:   func(c *Check) error { return c.Call.validate() },
	every:      CallBeat,
	passive:    true,
	oneProblem: true,
})

const (
	// CallPath begins the URL of a call. MONITOR/NODE/SECRET follow.
	CallPath = "/call/"
	// CallBeat is how often calls are evaluated, and how often the leader notes that it can take them.
	CallBeat = 5 * time.Second
	// MaxCalls is how many calls one URL takes in a minute.
	MaxCalls = 60

	defaultGrace  = time.Hour
	longestPeriod = 366 * 24 * time.Hour
	// earlyCall is how far the clock of a job's host may be ahead.
	earlyCall = 5 * time.Second
)

// ErrTooManyCalls refuses a call beyond [MaxCalls].
var ErrTooManyCalls error = futago.Errorf(futago.CodeUnavailable, "this URL takes %d calls a minute", MaxCalls)

// Call expects a job that runs elsewhere to request a URL.
type Call struct {
	Period   futago.Duration `json:"period,omitempty" doc:"The time from one call to the next. Give this or cron."`
	Cron     string          `json:"cron,omitempty" doc:"When the job starts, as in its crontab."`
	TimeZone string          `json:"time_zone,omitempty" doc:"The time zone of cron. Default: the site's."`
	Grace    futago.Duration `json:"grace,omitempty" doc:"How late a call may be, and how long the job may run. Default 1h."`
}

func (c *Call) validate() error {
	switch {
	case (c.Period == 0) == (c.Cron == ""):
		return invalidf("period: give either this or cron")
	case min(c.Period, c.Grace) < 0 || max(c.Period, c.Grace).D() > longestPeriod:
		return invalidf("period and grace: must be between 0 and 366 days")
	case c.Cron == "":
		return require(c.TimeZone == "", "time_zone: needs cron")
	}
	_, err := c.Expectation()
	return err
}

// Expectation is a compiled [Call].
type Expectation struct {
	next  func(after time.Time) time.Time
	grace time.Duration
}

// Expectation compiles the check.
func (c *Call) Expectation() (Expectation, error) {
	x := Expectation{grace: cmp.Or(c.Grace.D(), defaultGrace)}
	if c.Cron == "" {
		x.next = func(after time.Time) time.Time { return after.Add(c.Period.D()) }
		return x, nil
	}
	schedule, err := calendar.NewSchedule(futago.Schedule{Cron: c.Cron, TimeZone: c.TimeZone}, nil)
	x.next = func(after time.Time) time.Time { return schedule.Next(after.Add(earlyCall)) }
	return x, err
}

// CallRequest is one request of a job.
type CallRequest struct {
	Monitor string
	Node    futago.FacilityID
	Secret  string
	// Signal is "", "start", "fail" or an exit code.
	Signal string
}

// CallURLRequest asks for the URL of a monitor.
type CallURLRequest struct {
	Node  futago.FacilityID `json:"node,omitempty" maxLength:"512" doc:"Needed if the monitor has several nodes."`
	Renew bool              `json:"renew,omitempty" doc:"Revoke the existing URL."`
	// Secret, if set, replaces a random one. Asking again for the URL that has it changes nothing.
	Secret string `json:"-"`
}

// CallLog is what one URL has received.
type CallLog struct {
	Monitor string            `json:"monitor"`
	Node    futago.FacilityID `json:"node"`
	// Hash is the SHA-256 of the URL's secret. Since is when the first URL was created.
	Hash  []byte    `json:"hash"`
	Since time.Time `json:"since"`
	// Started is the first start since the last end, and Restarted the latest.
	Started   time.Time     `json:"started,omitzero"`
	Restarted time.Time     `json:"restarted,omitzero"`
	Ended     time.Time     `json:"ended,omitzero"`
	Took      time.Duration `json:"took,omitempty"`
	// Failed says how the last run ended. Code is its exit code, if it gave one.
	Failed bool   `json:"failed,omitempty"`
	Code   string `json:"code,omitempty"`
	// Count is the number of calls in Minute.
	Minute time.Time `json:"minute,omitzero"`
	Count  int       `json:"count,omitempty"`
}

// Add enters a call.
func (l *CallLog) Add(signal string, now time.Time) error {
	code, err := strconv.ParseUint(signal, 10, 8)
	if err != nil && !slices.Contains([]string{"", "start", "fail"}, signal) {
		return invalidf("the URL may end in /start, /fail or an exit code from 0 to 255")
	}
	if !l.Minute.Equal(now.Truncate(time.Minute)) {
		l.Minute = now.Truncate(time.Minute)
		l.Count = 0
	}
	if l.Count == MaxCalls {
		return ErrTooManyCalls
	}
	l.Count++
	if signal == "start" {
		l.Started = cmp.Or(l.Started, now)
		l.Restarted = now
		return nil
	}
	l.Took = now.Sub(cmp.Or(l.Restarted, now))
	l.Started, l.Restarted = time.Time{}, time.Time{}
	l.Ended = now
	l.Failed = signal == "fail" || code != 0
	l.Code = ""
	if code != 0 {
		l.Code = strconv.FormatUint(code, 10)
	}
	return nil
}

// CallItem returns the result of a call check.
func CallItem(outcome Outcome, f *futago.Fact) Item {
	return Item{Outcome: outcome, Message: fact.Text(f), Author: ByFutago, Fact: f}
}

// deadline returns when a call is overdue, and the last outage that has extended its grace, if any.
// Only the time in which the managers could take the call counts towards the grace.
func (x Expectation) deadline(due time.Time, outages []futago.Period) (deadline time.Time, last *futago.Period) {
	deadline = due.Add(x.grace)
	counted := due
	for i, o := range outages {
		if o.Until.After(counted) && o.From.Before(deadline) {
			deadline = deadline.Add(min(o.Until.Sub(o.From), o.Until.Sub(counted)))
			counted, last = o.Until, &outages[i]
		}
	}
	return deadline, last
}

// Judge compares the calls with what is expected. outages are the times without a leader, the
// oldest first. They extend a call's grace, and never cancel its due time.
func (x Expectation) Judge(l *CallLog, outages []futago.Period, now time.Time) Item {
	due := cmp.Or(l.Started, x.next(cmp.Or(l.Ended, l.Since)))
	deadline, outage := x.deadline(due, outages)
	var mayBeLost *futago.Fact
	if outage != nil {
		mayBeLost = jobfact.CallMayBeLost.New(outage.From.In(due.Location()), outage.Until.In(due.Location()))
	}
	overdue := now.After(deadline)
	switch {
	case l.Failed:
		return CallItem(Failed, jobfact.CallFailed.New(l.Ended, l.Code))
	case overdue && due.Equal(l.Started):
		return CallItem(Failed, fact.All(jobfact.CallUnended.New(due, human.Duration(x.grace)), mayBeLost))
	case overdue:
		return CallItem(Failed, fact.All(jobfact.CallMissing.New(due, human.Duration(x.grace)), mayBeLost))
	case now.After(due.Add(x.grace)):
		return CallItem(Pending, jobfact.CallExtended.New(due, deadline))
	case l.Ended.IsZero() || now.After(x.next(l.Ended).Add(x.grace)): // a start is no success
		return CallItem(Pending, jobfact.CallAwaited.New(due))
	case l.Took > 0:
		return CallItem("", jobfact.CallOK.New(l.Ended)).With("duration_seconds", l.Took.Seconds())
	}
	return CallItem("", jobfact.CallOK.New(l.Ended))
}
