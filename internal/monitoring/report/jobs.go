package report

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// Jobs is the results of the sessions that started in a period.
type Jobs struct {
	Period
	Rows []UnitRow    `json:"rows" doc:"The most failures first."`
	Gap  *futago.Fact `json:"gap,omitzero" doc:"Says which parts of the period are not known."`
}

// UnitRow counts the sessions of one job unit.
type UnitRow struct {
	Unit      futago.JobID `json:"unit"`
	Sessions  int          `json:"sessions"`
	Succeeded int          `json:"succeeded"`
	Warned    int          `json:"warned"`
	Failed    int          `json:"failed" doc:"Includes stopped sessions."`
	NotRun    int          `json:"not_run"` // includes the missed starts that are still owed
	Open      int          `json:"open"`
	Success   *float64     `json:"success_percent,omitempty" doc:"Of the sessions that ran and ended."`
	Median    *float64     `json:"median_seconds,omitempty" doc:"Of the sessions that succeeded."`
	Longest   *float64     `json:"longest_seconds,omitempty" doc:"Of the sessions that succeeded."`

	AtOnce      int `json:"at_once" doc:"Pieces of work that succeeded at their first attempt. This and the next two count only stored sessions."`
	Repaired    int `json:"repaired" doc:"Pieces of work that failed, and succeeded in a later attempt of the period."`
	NotRepaired int `json:"not_repaired" doc:"Pieces of work that failed, and did not."`

	seconds []float64
	longest time.Duration
}

// JobSource is the service of jobs, within the limits of the reader's role.
type JobSource interface {
	JobUnits(ctx context.Context, within record.Range) ([]futago.JobUnitHead, error)
	Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error)
}

// Work knows the results of stored and expired sessions, and the starts that were missed. It is nil for a server that keeps no records of work.
type Work interface {
	SessionOutcomes(ctx context.Context, p futago.Period, unit futago.JobID, visit func(futago.JobID, uint64, *futago.SessionJob)) error
	UnfinishedWork(ctx context.Context, unit futago.JobID) ([]work.UnfinishedWork, error)
	PastDays(ctx context.Context, p futago.Period, visit func(*work.Day)) ([]futago.Period, error)
}

// addMissed counts the starts that were due in a period, and that no session has taken up.
func addMissed(ctx context.Context, owing Work, p Period, unit futago.JobID, rows map[futago.JobID]UnitRow) error {
	if owing == nil {
		return nil
	}
	list, err := owing.UnfinishedWork(ctx, unit)
	for _, w := range list {
		if w.State == "missed" && !w.Due.Before(p.From) && w.Due.Before(p.To) {
			row := rows[w.Unit]
			row.NotRun++
			rows[w.Unit] = row
		}
	}
	return err
}

// JobResults reports on one unit, or on all if unit is empty. Units that never ran have a row too.
func JobResults(ctx context.Context, source JobSource, owing Work, p Period, unit futago.JobID) (Jobs, error) {
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	units, err := source.JobUnits(ctx, record.Range{})
	rows := map[futago.JobID]UnitRow{}
	for _, u := range units {
		if unit == "" || u.ID == unit {
			rows[u.ID] = UnitRow{}
		}
	}
	pieces := pieces{}
	count := func(of futago.JobID, work uint64, whole *futago.SessionJob) {
		rows[of] = rows[of].with(whole)
		pieces.add(of, work, whole)
	}
	switch {
	case err != nil:
	case owing != nil:
		err = owing.SessionOutcomes(ctx, futago.Period{From: p.From, Until: p.To}, unit, count)
	default:
		err = listOutcomes(ctx, source, p, unit, count)
	}
	if err == nil {
		err = addMissed(ctx, owing, p, unit, rows)
	}
	var gap *futago.Fact
	if err == nil && owing != nil {
		gap, err = addExpired(ctx, owing, p, unit, rows)
	}
	if err != nil {
		return Jobs{}, explainTimeout(ctx, err)
	}
	if unit != "" && len(rows) == 0 {
		return Jobs{}, futago.Errorf(futago.CodeNotFound, "there is no job unit %q", unit)
	}
	out := Jobs{p, []UnitRow{}, gap}
	for id, r := range rows {
		r.Unit = id
		pieces.count(&r)
		if r.Succeeded+r.Warned+r.Failed > 0 {
			r.Success = share(int64(r.Succeeded), int64(r.Succeeded+r.Warned+r.Failed))
		}
		if n := len(r.seconds); n > 0 {
			slices.Sort(r.seconds)
			r.Median, r.Longest = new((r.seconds[(n-1)/2]+r.seconds[n/2])/2), new(r.longest.Seconds())
		}
		out.Rows = append(out.Rows, r)
	}
	slices.SortFunc(out.Rows, func(a, b UnitRow) int { return cmp.Or(cmp.Compare(b.Failed, a.Failed), cmp.Compare(a.Unit, b.Unit)) })
	return out, nil
}

// listOutcomes is the slower [Work.SessionOutcomes] of a server without one.
func listOutcomes(ctx context.Context, source JobSource, p Period, unit futago.JobID, visit func(futago.JobID, uint64, *futago.SessionJob)) error {
	for q := (futago.SessionQuery{Unit: unit, From: p.From, To: p.To, Limit: futago.MaxPage}); ; {
		page, err := source.Sessions(ctx, q)
		for i := range page.Sessions {
			s := &page.Sessions[i]
			if !s.StartedAt.Before(p.From) {
				visit(s.Unit, s.Number, &s.Whole)
			}
		}
		if err != nil || page.Next == 0 {
			return err
		}
		q.Before = page.Next
	}
}

// addExpired counts the sessions that have expired, and says which are not known.
func addExpired(ctx context.Context, past Work, p Period, unit futago.JobID, rows map[futago.JobID]UnitRow) (*futago.Fact, error) {
	gaps, err := past.PastDays(ctx, futago.Period{From: p.From, Until: p.To}, func(d *work.Day) {
		for _, t := range d.Hours {
			within := !t.At.Before(p.From) && t.At.Before(p.To)
			if within && (unit == "" || d.Unit == unit) {
				rows[d.Unit] = rows[d.Unit].plus(t)
			}
		}
	})
	var said []*futago.Fact
	for _, g := range gaps {
		switch {
		case !g.From.Before(p.To) || !g.Until.After(p.From):
		case g.From.IsZero():
			said = append(said, workfact.ReportGap.New(nil, g.Until.Format(time.RFC3339)))
		default:
			said = append(said, workfact.ReportGap.New(g.From.Format(time.RFC3339), g.Until.Format(time.RFC3339)))
		}
	}
	return fact.All(said...), err
}

func (r UnitRow) with(whole *futago.SessionJob) UnitRow {
	if whole.State != futago.JobEnded {
		r.Sessions++
		r.Open++
		return r
	}
	var t work.Tally
	t.Count(whole)
	return r.plus(t)
}

func (r UnitRow) plus(t work.Tally) UnitRow {
	r.Sessions += t.Succeeded + t.Warned + t.Failed + t.NotRun
	r.Succeeded += t.Succeeded
	r.Warned += t.Warned
	r.Failed += t.Failed
	r.NotRun += t.NotRun
	r.longest = max(r.longest, t.Longest)
	for range t.Succeeded {
		r.seconds = append(r.seconds, t.Total.Seconds()/float64(t.Succeeded))
	}
	return r
}

// pieces has what the attempts at each piece of work came to, by unit.
type pieces map[futago.JobID]map[uint64]attempts

type attempts struct{ failed, succeeded bool }

func (p pieces) add(unit futago.JobID, id uint64, whole *futago.SessionJob) {
	if whole.State != futago.JobEnded {
		return
	}
	if p[unit] == nil {
		p[unit] = map[uint64]attempts{}
	}
	var t work.Tally
	t.Count(whole)
	a := p[unit][id]
	a.failed = a.failed || t.Failed > 0 || !whole.RetriedAt.IsZero()
	a.succeeded = a.succeeded || t.Succeeded+t.Warned > 0
	p[unit][id] = a
}

func (p pieces) count(r *UnitRow) {
	for _, a := range p[r.Unit] {
		switch {
		case a.failed && a.succeeded:
			r.Repaired++
		case a.failed:
			r.NotRepaired++
		case a.succeeded:
			r.AtOnce++
		}
	}
}
