package engine

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// Forecast returns when each job with an end deadline will end, if the remaining jobs take their
// usual time. It is optimistic: overdue jobs end now, and nothing waits for a queue or a release.
func Forecast(now time.Time, stored batch.Session, usual batch.Durations) (list []batch.Estimate) {
	e := New(nil)
	e.Load(stored.Start, stored.Jobs, nil)
	s := e.sessions[stored.Start.ID]
	if s == nil {
		return nil
	}
	f := forecast{s, now, usual, make([]time.Time, len(s.jobs)), make([]time.Time, len(s.jobs))}
	for i := range s.jobs {
		j := &s.jobs[i]
		for n, d := range j.def.Deadlines {
			if by := s.by(i, &d); d.Must == "end" && !by.IsZero() {
				list = append(list, batch.Estimate{Job: j.Job, End: f.end(i), Deadline: by, Passed: slices.Contains(j.Passed, n)})
			}
		}
	}
	return list
}

type forecast struct {
	s            *session
	now          time.Time
	usual        batch.Durations
	starts, ends []time.Time // zero until computed
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

func (f *forecast) start(i int) time.Time {
	j := &f.s.jobs[i]
	switch {
	case j.State == futago.JobRunning:
		return j.StartedAt
	case i == 0:
		return f.now
	case f.starts[i].IsZero():
		at := latest(f.now, f.start(j.parent), f.met(j.def.When))
		for _, k := range j.needs {
			at = latest(at, f.end(k))
		}
		f.starts[i] = at
	}
	return f.starts[i]
}

func (f *forecast) end(i int) time.Time {
	j := &f.s.jobs[i]
	if j.State == futago.JobEnded {
		return j.EndedAt
	}
	if f.ends[i].IsZero() {
		at := f.start(i)
		if j.State == futago.JobRunning || !j.Skip && !slices.Contains(f.s.Closed, j.def.Calendar) {
			if j.def.Jobs == nil || j.def.Repeat != nil {
				at = at.Add(f.usual[j.Job])
			}
			for k := i + 1; k <= j.last; k = f.s.jobs[k].last + 1 {
				at = latest(at, f.end(k))
			}
		}
		f.ends[i] = latest(at, f.now)
	}
	return f.ends[i]
}

// met returns when a condition can be met at the earliest.
func (f *forecast) met(w *futago.JobCondition) time.Time {
	if w == nil || w.Unit != "" || w.Variable != "" {
		return f.now
	}
	var times []time.Time
	for _, inner := range slices.Concat(w.All, w.Any) {
		times = append(times, f.met(&inner))
	}
	switch k, known := f.s.index[w.Job]; {
	case w.All != nil:
		return latest(times...)
	case w.Any != nil:
		return slices.MinFunc(times, time.Time.Compare)
	case known:
		return f.end(k)
	case w.Time != "":
		return f.s.Clock[w.Time]
	default:
		return f.s.origin().Add(w.Elapsed.D())
	}
}
