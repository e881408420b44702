package queries

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/gap"
	"github.com/futago/futago/internal/task"
)

const (
	// scrapeRound bounds the wait for scrapes and senders, which may never deliver.
	// ruleRound adds time for the recording rules, which wait for those too.
	scrapeRound = 30 * time.Second
	ruleRound   = scrapeRound + 10*time.Second
	roundPoll   = 250 * time.Millisecond
	// senderInterval stands for the unknown interval of a sender's samples.
	senderInterval = 15 * time.Second
)

// Feed is a monitor on one node whose series a query may read.
type Feed struct {
	Policy *monitoring.Policy
	Node   futago.FacilityID
	// Began is when this leader started it, and Delivered when it last had samples.
	Began, Delivered time.Time
	// Measured is the date of its latest result on this leader.
	Measured time.Time
	// Resting says that its calendar does not operate.
	Resting bool
	// HasSeries says that it has stored series, also under an earlier leader.
	HasSeries bool
	// Targets are those that a scrape has stored series for.
	Targets []Target
}

// Target is one exporter of a scrape.
type Target struct {
	Node   futago.FacilityID
	Labels exposition.Labels
}

func (f *Feed) source() gap.Source {
	if f.Policy.Scrape.Targets != nil { // its series belong to other nodes
		return gap.Source{Monitor: f.Policy.Name}
	}
	return gap.Source{Monitor: f.Policy.Name, Node: f.Node}
}

// awaited reports whether the feed has yet to deliver its first result, or one that it missed in an outage of some length.
func (f *Feed) awaited(resumed, date time.Time, missed time.Duration) bool {
	if f.HasSeries && negligible(missed, f.Policy.Interval()) {
		return false
	}
	limit := ruleRound
	if f.Policy.Scrape != nil {
		limit = scrapeRound
	}
	if f.Resting || time.Since(latest(f.Began, resumed)) >= limit {
		return false
	}
	return f.Measured.IsZero() || date.Sub(f.Measured) > max(time.Since(resumed), f.Policy.Interval())
}

// negligible reports whether an outage can have cost at most one sample of an interval, as a switchover does.
func negligible(missed, interval time.Duration) bool { return missed <= min(interval, scrapeRound) }

// MayHaveMissed reports whether the last outage can have cost a monitor more than one sample.
func (r *Runner) MayHaveMissed(p *monitoring.Policy) bool {
	return !negligible(r.o.Outages.Missed(), p.Interval())
}

// round is what the waiting queries share, so that each of them need not visit every feed.
type round struct {
	mu       sync.Mutex
	checked  time.Time
	scraping bool
	// computing has the names of the awaited queries.
	computing map[string]bool
}

// AwaitRound waits for a round of scrapes, and then for the recording rules that a query reads. Call it
// before a monitor's first evaluation, and its first after a pause. It returns at once if nothing is new or was missed.
func (r *Runner) AwaitRound(ctx context.Context, p *monitoring.Policy) {
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, ruleRound)
	defer cancel()
	rules := r.steps(step{monitor: p.Name, query: p.PromQL})[1:]
	missed := r.o.Outages.Missed()
	for ctx.Err() == nil && r.awaits(rules, start, missed) {
		task.Sleep(ctx, roundPoll)
	}
	if r.o.History != nil {
		_ = r.o.History.Commit(ctx) // the query reads what has been stored
	}
}

func (r *Runner) awaits(rules []step, since time.Time, missed time.Duration) bool {
	s := &r.round
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.checked.After(since) || time.Since(s.checked) >= roundPoll {
		resumed, date := r.o.Outages.Resumed(), r.o.Env.Now()
		s.checked = time.Now()
		hasBacklog := !negligible(missed, senderInterval) && time.Since(resumed) < scrapeRound
		s.scraping = r.o.Senders != nil && hasBacklog && r.o.Senders.CatchingUp()
		s.computing = map[string]bool{}
		for _, f := range r.o.Feeds() {
			switch {
			case !f.awaited(resumed, date, missed):
			case f.Policy.Scrape != nil:
				s.scraping = true
			default:
				s.computing[f.Policy.Name] = true
			}
		}
	}
	return s.scraping || slices.ContainsFunc(rules, func(rule step) bool { return s.computing[rule.monitor] })
}
