package console

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	ratePeriod    = 5 * time.Minute
	overviewLimit = time.Second
)

// activity is the tiles about events and jobs on the first page. Each is nil if it is not known.
type activity struct {
	Events *eventRate
	Jobs   *recentJobs
	Next   []nextStart
}

type eventRate struct{ PerMinute float64 }

// recentJobs counts the open sessions and those that ended in the last 24 hours, up to a page of each result.
type recentJobs struct {
	Open, Well, Failed, Skipped int
	Failures                    []failedSession // the latest
	// Capped says that a count has reached its limit.
	Capped bool
}

type failedSession struct {
	ID   string
	Unit futago.JobID
	At   time.Time
}

type nextStart struct {
	Unit futago.JobID
	At   time.Time
}

// nextStarts returns the earliest of the triggers' next starts.
func (c *console) nextStarts(ctx context.Context) (list []nextStart) {
	reader := c.o.Services.Jobs
	if !c.reads("triggers") {
		return nil
	}
	triggers, _ := reader.Triggers(ctx, record.Range{}) // the schedule's page reports the error
	for i := range triggers {
		if t := &triggers[i]; !t.Next.IsZero() && !t.Disabled {
			list = append(list, nextStart{t.Start.Unit, t.Next})
		}
	}
	slices.SortStableFunc(list, func(a, b nextStart) int { return a.At.Compare(b.At) })
	return list[:min(len(list), shownBusiest)]
}

func (c *console) activity(ctx context.Context) (a activity, _ error) {
	ctx, cancel := context.WithTimeout(ctx, overviewLimit)
	defer cancel()
	if c.o.Role == nil { // IDs count the events of all nodes
		a.Events = c.eventRate(ctx)
	}
	if c.reads("jobs") {
		a.Jobs, a.Next = c.recentJobs(ctx), c.nextStarts(ctx)
	}
	return a, nil
}

func (c *console) eventRate(ctx context.Context) *eventRate {
	first, err1 := c.o.Services.Events.Events(ctx, futago.EventQuery{From: c.o.Now().Add(-ratePeriod), Ascending: true, Limit: 1})
	last, err2 := c.o.Services.Events.Events(ctx, futago.EventQuery{Limit: 1})
	switch {
	case err1 != nil || err2 != nil || !first.Complete:
		return nil
	case len(first.Events) == 0 || len(last.Events) == 0:
		return &eventRate{}
	}
	return &eventRate{float64(last.Events[0].ID-first.Events[0].ID+1) / ratePeriod.Minutes()}
}

func (c *console) recentJobs(ctx context.Context) *recentJobs {
	open, err := c.open.get(ctx)
	if err != nil {
		return nil
	}
	jobs, since := &recentJobs{Open: len(open.list)}, c.o.Now().Add(-24*time.Hour)
	for result, count := range map[string]*int{"succeeded": &jobs.Well, "failed": &jobs.Failed, "skipped": &jobs.Skipped} {
		page, err := c.o.Services.Jobs.Sessions(ctx, futago.SessionQuery{Result: result, From: since, Limit: futago.MaxPage})
		if err != nil {
			return nil
		}
		*count = len(page.Sessions)
		jobs.Capped = jobs.Capped || *count == futago.MaxPage
		if result != "failed" {
			continue
		}
		for i := range min(*count, shownBusiest) {
			failed := &page.Sessions[i]
			jobs.Failures = append(jobs.Failures, failedSession{failed.ID, failed.Unit, failed.Whole.EndedAt})
		}
	}
	return jobs
}
