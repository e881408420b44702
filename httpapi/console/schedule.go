package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago"
)

// triggerReader is an optional part of Backend.
type triggerReader interface {
	Triggers(ctx context.Context) ([]futago.TriggerStatus, error)
	PlanTriggers(ctx context.Context, from, until time.Time) (futago.TriggerPlan, error)
}

const maxScheduleDays = 31

type scheduleBody struct {
	Days   int
	From   time.Time
	Starts []futago.PlannedStart
	Later  string // link to the starts after these
	pager
	Triggers []futago.TriggerStatus
}

// firstStarts returns one page of a plan. It widens the period step by step, because planning
// costs time for every start. Starts of the same instant stay together, so the next page can
// begin at a time.
func firstStarts(ctx context.Context, reader triggerReader, from time.Time, period time.Duration) (futago.TriggerPlan, error) {
	for step := time.Hour; ; step *= 4 {
		p, err := reader.PlanTriggers(ctx, from, from.Add(min(step, period)))
		for n := paged; n < len(p.Starts); n++ {
			if !p.Starts[n].At.Equal(p.Starts[n-1].At) {
				return futago.TriggerPlan{Starts: p.Starts[:n], Next: p.Starts[n].At}, err
			}
		}
		if err != nil || step >= period || !p.Next.IsZero() {
			return p, err
		}
	}
}

func (c *console) schedulePage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader, ok := c.o.Backend.(triggerReader)
	if !ok {
		return futago.Errorf(futago.CodeNotFound, "this server has no triggers")
	}
	v := r.URL.Query()
	days, _ := strconv.Atoi(v.Get("days")) // else one
	from, err := parseTime(typed(v.Get("from")), c.localNow(r))
	if err != nil {
		return err
	}
	b := scheduleBody{Days: min(max(days, 1), maxScheduleDays), From: cmp.Or(from, c.o.Now())}
	until := b.From.Add(time.Duration(b.Days) * 24 * time.Hour)
	plan, err := firstStarts(r.Context(), reader, b.From, until.Sub(b.From))
	if err != nil {
		return err
	}
	b.Starts = plan.Starts
	b.Later = link("/schedule", url.Values{"days": {strconv.Itoa(b.Days)}, "from": {cmp.Or(plan.Next, until).UTC().Format(time.RFC3339)}})

	all, err := reader.Triggers(r.Context())
	if err != nil {
		return err
	}
	slices.SortStableFunc(all, func(x, y futago.TriggerStatus) int {
		return cmp.Compare(min(len(y.Problem), 1), min(len(x.Problem), 1))
	})
	b.pager = turn("/schedule", v, len(all))
	b.Triggers = part(all, b.pager)
	return c.show(w, r, "schedule", page{Title: "Schedule", Nav: "/schedule", Caller: who, Body: b})
}
