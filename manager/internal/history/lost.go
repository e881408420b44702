package history

import (
	"strings"
	"sync"
	"time"

	"github.com/futago/futago"
)

const (
	// lostFor is how long a dropped sample would have been in the result of a query.
	lostFor = 5 * time.Minute
	// Beyond maxLost metrics on nodes, a loss counts for all.
	maxLost = 20_000
)

// lostMetric is a metric on a node. An empty field stands for any.
type lostMetric struct {
	name string
	node futago.FacilityID
}

// lostSamples remembers what the history had no capacity for, so that no rule is ok without it.
type lostSamples struct {
	mu sync.Mutex
	// onNode has the time of the last loss. anywhere has it by metric name.
	onNode   map[lostMetric]time.Time
	anywhere map[string]time.Time
	last     time.Time
}

func (l *lostSamples) add(name string, node futago.FacilityID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if l.onNode == nil || now.Sub(l.last) > lostFor {
		l.onNode, l.anywhere = map[lostMetric]time.Time{}, map[string]time.Time{}
	}
	key := lostMetric{name, node}
	if _, known := l.onNode[key]; !known && len(l.onNode) >= maxLost {
		key = lostMetric{}
	}
	key.name = strings.Clone(key.name) // it is part of all the sample's labels
	l.onNode[key], l.anywhere[key.name], l.last = now, now, now
}

// Lost reports whether a sample of a metric was dropped for lack of capacity so recently that a
// query would miss it. An empty node stands for all.
func (r *Recorder) Lost(metric string, node futago.FacilityID) bool {
	l := &r.lost
	l.mu.Lock()
	defer l.mu.Unlock()
	recent := func(t time.Time) bool { return time.Since(t) < lostFor }
	switch {
	case metric == "":
		return recent(l.last)
	case node == "":
		return recent(l.anywhere[metric]) || recent(l.anywhere[""])
	}
	return recent(l.onNode[lostMetric{metric, node}]) || recent(l.onNode[lostMetric{}])
}
