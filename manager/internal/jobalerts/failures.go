package jobalerts

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/runoutput"
)

const (
	jobFailed = "job-failed"
	// maxFailures bounds a unit's failures. More count as one failure of the whole unit.
	maxFailures = 80
	maxWhere    = 10
	lastLines   = 10
	// maxOutput is what each stream of the named jobs contributes to an alert's detail.
	maxOutput = alert.MaxDetail/maxNamed/2 - 200
)

var jobPriority = map[futago.JobStatus]alert.Priority{futago.JobWarning: alert.Warning, futago.JobAbnormal: alert.Critical}

// failure is a job that has not succeeded since it failed.
type failure struct {
	Job futago.JobID `json:"job"`
	// Node is set if a variable chooses the job's target: a success elsewhere does not count then.
	Node futago.FacilityID `json:"node,omitempty"`
	// NoNode is set instead if the variable selected no node.
	NoNode bool `json:"no_node,omitempty"`
	// Where lists the first nodes on which it failed, if it must succeed on each. More says
	// that only its session has them all.
	Where   []futago.FacilityID `json:"where,omitempty"`
	More    bool                `json:"more,omitempty"`
	Session string              `json:"session"`
	Day     string              `json:"day,omitempty"`
	Status  futago.JobStatus    `json:"status"`
	At      time.Time           `json:"at"`
	// Origin is the job or schedule that gave its session variables, if any. See [round.otherInput].
	Origin string `json:"origin,omitempty"`
	// Handles lists the first jobs whose failure made it run, if it is an error handler.
	Handles []futago.JobID `json:"handles,omitempty"`
	// Earlier lists the sessions of replaced failures that blocked jobs which Session omits.
	Earlier []string `json:"earlier,omitempty"`

	text string // only while it is raised
}

// unitFailures is why a unit's job-failed alert is open.
type unitFailures struct {
	Failures []failure `json:"failures"` // the latest last
	// Unproven says why the first failures that ended without a success did so.
	Unproven []string `json:"unproven,omitempty"`
	// Repaired names the jobs that succeeded while others still failed.
	Repaired []string `json:"repaired,omitempty"`
}

const classFailures record.Class[unitFailures] = "job unit failures"

func (u *unitFailures) priority() alert.Priority {
	if slices.ContainsFunc(u.Failures, func(f failure) bool { return f.Status == futago.JobAbnormal }) {
		return alert.Critical
	}
	return alert.Warning
}

// jobs names the failed jobs, except those of a session.
func (u *unitFailures) jobs(except string) (names []string) {
	for _, f := range u.Failures {
		name := strings.TrimSuffix(string(f.Job)+" on "+string(f.Node), " on ")
		if f.Session != except && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

const earlierText = "; not succeeded since an earlier session: "

// earlier is the part of a session's message that names the failures of other sessions.
func (u *unitFailures) earlier(session string) string {
	for _, f := range slices.Backward(u.Failures) {
		if f.Session != session {
			last := strings.TrimSuffix(f.Session+" of "+f.Day, " of ")
			return earlierText + few(u.jobs(session), ", ") + " (last in session " + last + ")"
		}
	}
	return ""
}

func failedSubject(unit futago.JobID) alert.Subject {
	return alert.Subject{Source: alert.FromSystem, Name: jobFailed, Key: string(unit)}
}

// unitFailures returns a unit's failures as of this round. Changes count once they are in r.failing.
func (r *round) unitFailures(ctx context.Context, unit futago.JobID) (*unitFailures, error) {
	if u := r.failing[unit]; u != nil {
		return u, nil
	}
	u, _, err := classFailures.Get(ctx, r.replica.Records(), string(unit))
	return &u, err
}

// failures raises a session's new failures. A session is notified once, and again if it gets
// worse or fails after a repair. Other failures only update the alert.
func (r *round) failures(ctx context.Context, s *session, before, note *sessionNote) error {
	note.Failed = map[futago.JobID]time.Time{}
	for id, at := range before.Failed {
		if j := s.job(id); j != nil && j.repeated && !before.Over {
			note.Failed[id] = at // the net's next attempt is no news
		}
	}
	causes := s.causes(s.whole)
	if len(causes) == 0 && s.reported != nil && !before.Told { // it was repaired before it could be read
		note.Told = true
		if s.reported.Job != s.whole.Job {
			note.Failed[s.reported.Job] = s.reported.At
		}
		return r.raise(ctx, s, []failure{*s.reported}, true)
	}
	var list []failure
	standing, fresh, again := 0, 0, false
	for _, j := range causes {
		at, told := before.Failed[j.Job]
		if rank := jobPriority[j.Status].Rank(); told && (at.Equal(j.EndedAt) || j.repeated && !before.Over) {
			standing = max(standing, rank)
		} else {
			fresh, again = max(fresh, rank), again || told || before.Over
		}
		note.Failed[j.Job] = j.EndedAt
		list = append(list, s.failuresOf(j)...)
	}
	if fresh == 0 {
		return nil
	}
	note.Told = true
	for i := range list[:min(len(list), maxFailures)] {
		list[i].Handles = s.handled(s.job(list[i].Job))
	}
	// What is new comes first, because a message names only a few.
	slices.SortStableFunc(list, func(a, b failure) int {
		if old := before.Failed[a.Job].Equal(a.At); old != before.Failed[b.Job].Equal(b.At) {
			return map[bool]int{true: 1, false: -1}[old]
		}
		return jobPriority[b.Status].Rank() - jobPriority[a.Status].Rank()
	})
	return r.raise(ctx, s, list, again || fresh > standing)
}

func (s *session) failuresOf(j *job) (list []failure) {
	f := failure{Job: j.Job, Session: s.id, Day: s.day, Status: j.Status, At: j.EndedAt, Origin: s.origin(), text: s.describe(j)}
	if strings.Contains(j.def.On, "{{") {
		f.NoNode = len(j.runs) == 0 && j.Reason == futago.JobFailed
		for _, run := range j.failedRuns() {
			f.Node = run.Node
			list = append(list, f)
		}
	}
	if list == nil {
		f.Where = j.failedNodes()
		f.Where, f.More = f.Where[:min(len(f.Where), maxWhere)], len(f.Where) > maxWhere
		list = append(list, f)
	}
	return list
}

// raise records failures of a session and updates the unit's alert.
func (r *round) raise(ctx context.Context, s *session, list []failure, notify bool) error {
	u, err := r.unitFailures(ctx, s.unit)
	if err != nil {
		return err
	}
	if len(u.Failures) > 0 && r.failing[s.unit] == nil {
		open, err := r.isOpen(ctx, failedSubject(s.unit))
		if err != nil {
			return err
		}
		if !open { // an operator has resolved them
			*u, notify = unitFailures{}, true
		}
	}
	for _, f := range u.Failures {
		if i := slices.IndexFunc(list, func(next failure) bool { return next.replaces(f) }); i >= 0 {
			if err := cmp.Or(r.noteUntried(ctx, s, u, f), r.inherit(ctx, s, f, &list[i])); err != nil {
				return err
			}
		}
	}
	latest := len(u.Failures) == 0 || u.Failures[len(u.Failures)-1].Session == s.id
	var named []failure
	var texts []string
	for _, f := range list {
		if !slices.Contains(texts, f.text) {
			named, texts = append(named, f), append(texts, f.text)
		}
		u.add(f, s.unit)
	}
	r.failing[s.unit] = u
	detail := ""
	for i, f := range named[:min(len(named), maxNamed)] {
		if j := s.job(f.Job); j != nil {
			cause, output, err := r.evidence(ctx, j)
			if err != nil {
				return err
			}
			texts[i], detail = texts[i]+cause, detail+output
		}
	}
	standing, err := r.unrepaired(ctx, s, u)
	if err != nil {
		return err
	}
	signal := about(s.id, jobSignal(jobFailed, string(s.unit), s.unit, u.priority(), few(texts, "; ")+standing.earlier(s.id)))
	// An update must not replace another session's message, which may not have been sent yet.
	signal.Kind, signal.Event = occurrence(notify || !latest), s.event
	signal.Detail = strings.TrimSpace(detail)
	r.alerts.Send(signal)
	return nil
}

// replaces is false for a later business day's failure, which a repair of f must not end.
func (f failure) replaces(old failure) bool {
	return f.Job == old.Job && f.Node == old.Node && f.Origin == old.Origin && f.Day >= old.Day
}

// add replaces the same job's earlier failure.
func (u *unitFailures) add(f failure, unit futago.JobID) {
	u.Failures = append(slices.DeleteFunc(u.Failures, f.replaces), f)
	if len(u.Failures) > maxFailures {
		for _, old := range u.Failures {
			f.Day = max(f.Day, old.Day)
		}
		if u.priority() == alert.Critical {
			f.Status = futago.JobAbnormal
		}
		f.Job, f.Node, f.Where, f.More, f.Handles = unit, "", nil, false, nil
		u.Failures = []failure{f}
	}
}

// evidence returns the last lines of a failed job. If that started another session, they are
// those of the first job that failed there, which cause describes.
func (r *round) evidence(ctx context.Context, j *job) (cause, output string, err error) {
	for runs := j.failedRuns(); len(runs) > 0 && runs[0].Child != ""; runs = j.failedRuns() {
		child, err := r.session(ctx, runs[0].Child)
		if err != nil || child == nil || child.whole == nil || len(child.causes(child.whole)) == 0 {
			return cause, "", err
		}
		j = child.causes(child.whole)[0]
		cause = ": " + child.describe(j)
	}
	output, err = r.output(ctx, j)
	return cause, output, err
}

// output returns the last lines of a job's worst run, or of one that was stopped.
func (r *round) output(ctx context.Context, j *job) (text string, _ error) {
	runs := append(j.stoppedRuns(), j.failedRuns()...)
	if len(runs) == 0 || runs[0].Node == "" || runs[0].Run == "" {
		return "", nil
	}
	run, err := r.replica.Store.Run(ctx, runs[0].Run)
	if err != nil || run.Result == nil {
		if futago.CodeOf(err) == futago.CodeNotFound {
			err = nil
		}
		return "", err
	}
	// Agents mask secrets, except those of the first release.
	order := run.Batch.Order
	order.Env = maps.Clone(order.Env)
	if r.OpenOrder != nil {
		r.OpenOrder(&order)
	}
	secrets, _ := runoutput.Take(&order)
	for i, stream := range []futago.Output{run.Result.Stdout, run.Result.Stderr} {
		if lines := tail(runoutput.NewMasker(secrets).Next(stream.Tail, true)); lines != "" {
			text += fmt.Sprintf("%s on %s, %s:\n%s\n", runs[0].Job, run.Facility, []string{futago.Stdout, futago.Stderr}[i], lines)
		}
	}
	return text, nil
}

// tail returns the last lines of output as printable text.
func tail(output []byte) string {
	output = bytes.TrimRight(output, " \r\n")
	lines := strings.Split(string(output[max(0, len(output)-maxOutput):]), "\n")
	return strings.Map(func(c rune) rune {
		if unicode.IsControl(c) && c != '\n' && c != '\t' {
			return -1
		}
		return c
	}, strings.Join(lines[max(0, len(lines)-lastLines):], "\n"))
}
