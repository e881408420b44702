package monitoring

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
)

// A dump stops a replica's SQL thread, and the replica catches up afterwards. The shipped monitors allow for both.
const (
	// ReplicaPause is how long the thread may be stopped without an error.
	ReplicaPause = time.Hour
	// ReplicaCatchUp is how long the lag may then exceed its threshold, if it reaches a new low every longestStall.
	ReplicaCatchUp = time.Hour
	longestStall   = 5 * time.Minute

	lagMetric = "lag_seconds"
)

// pause is the latest time for which a replica's SQL thread was stopped without an error.
type pause struct {
	// ended is zero while it lasts.
	began, ended time.Time
	// leastLag is the lowest excessive lag since the end, and shrank when it was measured.
	leastLag float64
	shrank   time.Time
}

// withPauses has the items of replicas wait while a pause explains their problem.
func (s *State) withPauses(p *Policy, r Result) Result {
	isPaused := func(item Item) bool { return item.Paused }
	hasPauses := len(s.pauses) > 0 || slices.ContainsFunc(r, isPaused)
	if !hasPauses || s.At.IsZero() || p.shippedQuery().metric != lagMetric || !r.complete() {
		return r
	}
	r = slices.Clone(r)
	current := map[string]*pause{}
	for n, item := range r {
		last := s.pauses[item.Key]
		if item.Paused && (last == nil || !last.ended.IsZero()) {
			last = &pause{began: s.At}
		}
		if last == nil {
			continue
		}
		r[n] = last.excuse(p, item, s.At)
		if last.ended.IsZero() || s.At.Sub(last.ended) < ReplicaCatchUp {
			current[item.Key] = last
		}
	}
	s.pauses = current
	return r
}

// excuse returns the item as it is judged during the pause, or after it.
func (x *pause) excuse(p *Policy, item Item, now time.Time) Item {
	if item.Paused {
		if now.Sub(x.began) < ReplicaPause {
			item.Outcome = Pending
		}
		return item.Saying(alertfact.ReplicaPaused.New(x.began.UTC()))
	}
	if x.ended.IsZero() {
		x.ended = now
	}
	lag := slices.IndexFunc(item.Values, func(v Value) bool { return v.Metric == lagMetric })
	if item.Outcome != "" || lag < 0 || !p.ThresholdsOf(item.Key).Reached(item) {
		return item
	}
	if value := item.Values[lag].Value; x.shrank.IsZero() || value < x.leastLag {
		x.leastLag, x.shrank = value, now
	}
	if now.Sub(x.ended) < ReplicaCatchUp && now.Sub(x.shrank) < longestStall {
		item.Outcome = Pending
	}
	return item.Saying(alertfact.ReplicaResumed.New(x.began.UTC(), x.ended.UTC()))
}
