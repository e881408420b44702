package engine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// maxSessionID leaves room for the names of runs.
const maxSessionID = 40

// Prepare completes a session that is to be started: ID, Unit, Job, Trigger, Given and
// StartedAt are set, and there are these calendars. It checks all that can be wrong with
// these, asks nothing of the log, and is therefore for whoever makes the entry. It fails with
// CodeInvalid.
func Prepare(s futago.JobSession, calendars []futago.Calendar) (futago.JobSession, error) {
	if !futago.JobID(s.ID).Valid() || len(s.ID) > maxSessionID {
		return s, futago.Errorf(futago.CodeInvalid, "%q is not a valid session ID", s.ID)
	}
	if err := s.Unit.Validate(); err != nil {
		return s, err
	}
	top := find(&s.Unit.Job, s.Job)
	if s.Job == "" {
		top = &s.Unit.Job
	}
	if top == nil {
		return s, futago.Errorf(futago.CodeNotFound, "unit %q has no job %q", s.Unit.ID, s.Job)
	}
	if err := answers(&s.Unit, s.Given); err != nil {
		return s, err
	}
	home, err := zone.Load(cmp.Or(s.Unit.TimeZone, "UTC"))
	if err != nil {
		return s, err
	}
	due := s.Due()
	if s.Closed, err = closed(top, due, calendars); err != nil {
		return s, err
	}
	s.StartedAt, s.Day, s.Clock = s.StartedAt.UTC(), due.In(home).Format(time.DateOnly), map[futago.ClockTime]time.Time{}
	err = clock(top, due.In(home), s.Clock)
	s.Unit.Job = expandTransfers(s.Unit.Job)
	return s, err
}

// answers checks the variables that were given, and that none is missing.
func answers(u *futago.JobUnit, given map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		i := slices.IndexFunc(u.Variables, func(v futago.JobVariable) bool { return v.Name == name })
		if i < 0 || u.Variables[i].Ask == "" && u.Variables[i].Job == "" {
			return futago.Errorf(futago.CodeInvalid, "variable %q of unit %q cannot be given", name, u.ID)
		}
		if err := u.Variables[i].Accepts(given[name]); err != nil {
			return err
		}
	}
	for _, v := range u.Variables {
		if _, ok := given[v.Name]; !ok && v.Ask != "" && v.Value == nil {
			return futago.Errorf(futago.CodeInvalid, "variable %q is missing: %s", v.Name, v.Ask)
		}
	}
	return nil
}

// closed returns the calendars that a job and those in it name and that do not operate at a
// time. One that does not exist never does.
func closed(top *futago.Job, at time.Time, calendars []futago.Calendar) (names []string, err error) {
	var collect func(j *futago.Job)
	collect = func(j *futago.Job) {
		if j.Calendar != "" {
			names = append(names, j.Calendar)
		}
		for i := range j.Jobs {
			collect(&j.Jobs[i])
		}
	}
	if collect(top); names == nil {
		return nil, nil
	}
	ready, err := calendar.Compile(calendars)
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return ready[name] != nil && ready[name].Operates(at) }), err
}

// clock notes when the times of day in a job come, on the day of due or after it.
func clock(j *futago.Job, due time.Time, at map[futago.ClockTime]time.Time) (err error) {
	note := func(t futago.ClockTime) {
		if t != "" && err == nil {
			at[t], err = t.On(due)
			at[t] = at[t].UTC()
		}
	}
	j.When.Each(func(w *futago.JobCondition) { note(w.Time) })
	for _, d := range j.Deadlines {
		note(d.Time)
	}
	for i := range j.Jobs {
		if err == nil {
			err = clock(&j.Jobs[i], due, at)
		}
	}
	return err
}

// expandTransfers makes each transfer a net of two jobs: one that hands the files to the
// manager, and one that fetches them.
func expandTransfers(j futago.Job) futago.Job {
	if j.Transfer != nil {
		step := func(name futago.JobID, on string) futago.Job {
			t := *j.Transfer
			t.Step = string(name)
			return futago.Job{ID: j.ID + "." + name, On: on, StartWithin: j.StartWithin, Timeout: j.Timeout, IfUnknown: j.IfUnknown, Transfer: &t}
		}
		send, receive := step(futago.JobSend, string(j.Transfer.From)), step(futago.JobReceive, j.On)
		receive.When = &futago.JobCondition{Job: send.ID}
		receive.AtOnce, j.AtOnce, j.Timeout = j.AtOnce, 0, 0
		j.Jobs, j.Transfer, j.On, j.StartWithin = []futago.Job{send, receive}, nil, "", 0
		return j
	}
	j.Jobs = slices.Clone(j.Jobs)
	for i := range j.Jobs {
		j.Jobs[i] = expandTransfers(j.Jobs[i])
	}
	return j
}
