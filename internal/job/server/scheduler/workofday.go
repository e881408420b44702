package scheduler

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
)

// knownWork finds the work that the days of a request already have.
type knownWork struct {
	ledger.Ledger
	req      *batch.BusinessDays
	stored   func() ([]work.Record, error)
	sessions func() ([]futago.SessionHead, error) // of all days
	triggers func() ([]futago.Trigger, error)
}

func newKnownWork(ctx context.Context, l ledger.Ledger, req *batch.BusinessDays) *knownWork {
	return &knownWork{
		Ledger: l, req: req,
		stored: sync.OnceValues(func() ([]work.Record, error) { return l.StoredOf(ctx, req.Unit) }),
		sessions: sync.OnceValues(func() ([]futago.SessionHead, error) {
			return ledger.Sessions(ctx, l.Replica, futago.SessionQuery{Unit: req.Unit})
		}),
		triggers: sync.OnceValues(func() ([]futago.Trigger, error) { return l.Store.Triggers(ctx) }),
	}
}

// anyRun reports whether the request leaves it open which run of a day it means.
func (k *knownWork) anyRun() bool { return k.req.Time == "" && k.req.Trigger == "" }

// workOfDay returns the work that a session with --day is for, or nil if it is new. Besides that of
// its due time, it may be work of that day with the same inputs, such as a start by hand.
//
// New work has a rival if the day has work that it may duplicate: one with another due time or other
// inputs, which neither the request nor a schedule tells apart. An edit of the trigger leaves such work.
func (k *knownWork) workOfDay(ctx context.Context, js *futago.JobSession, start *Manual) (own, rival *ledger.Entry, err error) {
	if start.nested != "" {
		own, err = k.Find(ctx, start.nested)
		return own, nil, err
	}
	own, err = k.Load(ctx, js.Unit.ID, js.Day, js.Work.ID)
	if err != nil || (own != nil && len(own.Runnable()) > 0) {
		return own, nil, err
	}
	list, err := sameInputs(ctx, k.Ledger, js)
	for _, e := range slices.Backward(list) {
		if e.Day == js.Day && (e.Due.Equal(js.Due()) || (k.anyRun() && e.Cause.Due.IsZero())) {
			own, err = k.Load(ctx, e.Unit, e.Day, e.ID)
			break
		}
	}
	if own != nil || err != nil {
		return own, nil, err
	}
	return k.otherWork(ctx, js, start)
}

// otherWork is [knownWork.workOfDay] among the work that has other IDs, finished or not.
func (k *knownWork) otherWork(ctx context.Context, js *futago.JobSession, start *Manual) (own, rival *ledger.Entry, _ error) {
	ids, err := k.candidates(ctx, js, start)
	if err != nil {
		return nil, nil, err
	}
	inputs := work.Inputs(js)
	for _, id := range ids {
		e, err := k.Find(ctx, id)
		if err != nil {
			return nil, nil, err
		}
		if e == nil || e.Parent != "" {
			continue
		}
		same := maps.Equal(e.Inputs, inputs)
		switch {
		case e.Cause.Due.IsZero():
			if same && k.anyRun() && e.Cause.Kind == "manual" && (e.Part == "" || e.Part == js.Job) {
				own = e
			}
		case same && e.Due.Equal(js.Due()):
			return e, nil, nil
		case !k.setsOtherInput(e, js, inputs):
			rival = e
		}
	}
	if rival != nil {
		return nil, rival, nil
	}
	return own, nil, nil
}

// candidates returns a record's or session's ID for each piece of the day's work that may be the requested run.
func (k *knownWork) candidates(ctx context.Context, js *futago.JobSession, start *Manual) (ids []string, _ error) {
	heads, err := k.sessionsFor(ctx, js, start)
	if err != nil {
		return nil, err
	}
	stored, err := k.stored()
	if err != nil {
		return nil, err
	}
	all, err := k.triggers()
	if err != nil {
		return nil, err
	}
	mayBe := func(cause futago.JobTrigger) bool {
		switch {
		case cause.Run != "", !slices.Equal(cause.Nodes, js.Trigger.Nodes):
			return false
		case cause.Due.IsZero():
			return cause.Kind == "manual"
		case !cause.Due.Equal(js.Due()) && (k.req.Time != "" || start.planned(cause.Due)):
			return false
		}
		return !slices.ContainsFunc(all, func(t futago.Trigger) bool { // it is another trigger's
			active := t.Start.Unit == js.Unit.ID && (!t.Disabled || k.req.Trigger != "")
			return active && t.Name == cause.Values["name"] && t.Name != js.Trigger.Values["name"]
		})
	}
	seen := map[string]bool{}
	for i := range stored {
		r := &stored[i]
		seen[r.ID] = true
		if r.Day == js.Day && mayBe(r.Cause) {
			ids = append(ids, r.ID)
		}
	}
	for _, h := range slices.Backward(heads) {
		if (h.Work == "" || !seen[h.Work]) && mayBe(h.Trigger) {
			ids = append(ids, h.ID)
		}
		seen[h.Work] = true
	}
	return ids, nil
}

// sessionsFor returns the sessions of a start's business day, and those by hand on other days that were given its date.
func (k *knownWork) sessionsFor(ctx context.Context, js *futago.JobSession, start *Manual) ([]futago.SessionHead, error) {
	dates := work.Dates(start.inputsOfDay(js))
	if dates == nil {
		return ledger.Sessions(ctx, k.Replica, futago.SessionQuery{Unit: js.Unit.ID, Day: js.Day})
	}
	all, err := k.sessions()
	return slices.DeleteFunc(slices.Clone(all), func(h futago.SessionHead) bool {
		return h.Day != js.Day && !slices.Contains(work.NamedDates(&h), dates[0])
	}), err
}

// inputsOfDay returns the inputs that follow from the start's day, and that a start by hand can be given.
func (m *Manual) inputsOfDay(js *futago.JobSession) map[string]string {
	inputs := work.Inputs(js)
	maps.DeleteFunc(inputs, func(name, value string) bool {
		computed := m.schedule != nil && strings.Contains(m.schedule.Start.Variables[name], "{{")
		ofDay := computed || strings.HasPrefix(name, "trigger.") || value == js.Day
		return name == work.DayInput || !ofDay
	})
	return inputs
}

// planned reports whether the start's schedule has a run at a time.
func (m *Manual) planned(due time.Time) bool {
	return m.schedule != nil && len(m.schedule.Plan(due, due.Add(time.Second), 1)) > 0
}

// setsOtherInput reports whether the request itself gives an input another value than some work has.
func (k *knownWork) setsOtherInput(e *ledger.Entry, js *futago.JobSession, inputs map[string]string) bool {
	for name := range k.req.Variables {
		was, given := e.Given[name]
		sameGiven := given && was == js.Given[name] // only the default has changed
		if e.Inputs[name] != inputs[name] && !sameGiven {
			return true
		}
	}
	return false
}

// noteRival says that a session may duplicate other work. --missing promises not to, so it is refused.
func noteRival(rival *ledger.Entry, js *futago.JobSession, req *batch.BusinessDays, day *batch.StartedDay) error {
	zone := js.Trigger.Due.Location()
	due, err := time.Parse(time.RFC3339, js.Trigger.Values["due"])
	if err == nil { // --time is in the schedule's zone
		zone = due.Location()
	}
	describe := func(r *work.Record) string {
		return strings.TrimSpace(r.Due.In(zone).Format("15:04 ") + r.Listed(false).InputText())
	}
	if req.Missing {
		return workfact.Ambiguous.Error(futago.CodeConflict, js.Day, rival.ID, describe(rival.Record), describe(work.New(js)))
	}
	job, _ := rival.Progress()
	day.Repeats = job != ""
	day.Note += "; " + fact.Text(workfact.OtherRun.New(rival.ID, describe(rival.Record)))
	return nil
}
