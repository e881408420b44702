package history

import (
	"context"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// lostFor is how long a loss is remembered.
	lostFor = 24 * time.Hour
	// Beyond maxLost metrics on nodes, a loss counts for all. Beyond maxSaved, the next leader
	// learns only the metrics, or only the time.
	maxLost  = 20_000
	maxSaved = 500
	// maxLostName is the length from which a metric's name is not kept, and its loss counts for all.
	maxLostName = 256
	// saveInterval is how far a saved loss may be behind one that continues.
	saveInterval = 2 * time.Minute
)

// anyNode is not a valid facility ID.
const anyNode = "*"

// lostMetric is a metric on a node. The zero value stands for any metric on any node.
type lostMetric struct {
	Name string            `json:"name,omitempty"`
	Node futago.FacilityID `json:"node,omitempty"`
}

// savedLoss says that no sample of a metric was lost after a time.
type savedLoss struct {
	lostMetric
	Until time.Time `json:"until"`
}

// classLost has the document [lostDocument], which is written with the samples that lack others.
const classLost record.Class[[]savedLoss] = "lost samples"

const lostDocument = "all"

// lostSamples remembers what the history had no capacity for, so that no rule is ok without it.
type lostSamples struct {
	mu sync.Mutex
	// onNode has the time of the last loss. anywhere has it by metric name.
	onNode   map[lostMetric]time.Time
	anywhere map[string]time.Time
	last     time.Time

	// saved is what the log has, and unsaved says that it lacks a loss.
	saved     map[lostMetric]time.Time
	unsaved   bool
	inherited bool
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// lastOf returns the time of the last loss in a list that may concern a metric on a node.
func lastOf(list map[lostMetric]time.Time, key lostMetric) time.Time {
	return later(list[key], later(list[lostMetric{key.Name, anyNode}], list[lostMetric{}]))
}

// add notes a loss.
func (l *lostSamples) add(name string, node futago.FacilityID, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := l.note(lostMetric{name, node}, now)
	l.unsaved = l.unsaved || now.After(lastOf(l.saved, key))
}

// note returns the key under which it has kept a loss. The caller holds mu.
func (l *lostSamples) note(key lostMetric, at time.Time) lostMetric {
	if l.onNode == nil {
		l.onNode, l.anywhere = map[lostMetric]time.Time{}, map[string]time.Time{}
	}
	_, known := l.onNode[key]
	if !known && (len(l.onNode) >= maxLost || len(key.Name) >= maxLostName) {
		key = lostMetric{}
	}
	key.Name = strings.Clone(key.Name) // it is part of all the sample's labels
	l.onNode[key] = later(l.onNode[key], at)
	l.anywhere[key.Name] = later(l.anywhere[key.Name], at)
	l.last = later(l.last, at)
	return key
}

// remembered is false for an old loss, and for one from before the clock was set back.
func remembered(at, now time.Time) bool {
	return now.Sub(at) < lostFor && at.Sub(now) < maxAhead
}

// forget drops the losses that are no longer remembered. The caller holds mu.
func (l *lostSamples) forget(now time.Time) {
	all := l.onNode
	l.onNode, l.anywhere, l.last = nil, nil, time.Time{}
	for key, at := range all {
		if remembered(at, now) {
			l.note(key, at)
		}
	}
}

// inherit adds the losses of earlier leaders, once.
func (l *lostSamples) inherit(ctx context.Context, r record.Reader, now time.Time) error {
	l.mu.Lock()
	done := l.inherited
	l.mu.Unlock()
	if done {
		return nil
	}
	list, _, err := classLost.Get(ctx, r, lostDocument)
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil || l.inherited {
		return err
	}
	l.inherited = true
	for _, s := range list {
		if s.Until.After(now) && remembered(s.Until, now) { // this leader sees for itself whether it continues
			s.Until = now
		}
		l.note(s.lostMetric, s.Until)
	}
	l.forget(now)
	return nil
}

// resave is for a new appender, because the last entry of its predecessor may have failed.
func (l *lostSamples) resave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unsaved = len(l.onNode) > 0
}

// save adds the losses to an entry, unless the log has them all.
func (l *lostSamples) save(b *record.Batch, now time.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.unsaved {
		return nil
	}
	l.forget(now)
	switch {
	case len(l.onNode) <= maxSaved:
		l.saved = maps.Clone(l.onNode)
	case len(l.anywhere) <= maxSaved:
		l.saved = map[lostMetric]time.Time{}
		for name, at := range l.anywhere {
			l.saved[lostMetric{name, anyNode}] = at
		}
	default:
		l.saved = map[lostMetric]time.Time{{}: l.last}
	}
	list := make([]savedLoss, 0, len(l.saved))
	for key, at := range l.saved {
		if now.Sub(at) < saveInterval {
			at = at.Add(saveInterval)
		}
		l.saved[key] = at
		list = append(list, savedLoss{key, at.UTC()})
	}
	l.unsaved = false
	return classLost.Put(b, lostDocument, list)
}

// LastLoss returns when a leader last dropped a sample of a metric for lack of capacity, or the
// zero time if none has for a day. An empty argument stands for any.
func (r *Recorder) LastLoss(ctx context.Context, metric string, node futago.FacilityID) (time.Time, error) {
	l, now := &r.lost, r.env.Now()
	replica, err := r.env.Replica()
	if err != nil {
		return time.Time{}, err
	}
	err = l.inherit(ctx, replica.Records(), now)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.last.IsZero() && !remembered(l.last, now) {
		l.forget(now)
	}
	at := l.last
	if metric != "" && node == "" {
		at = later(l.anywhere[metric], l.anywhere[""])
	} else if metric != "" {
		at = lastOf(l.onNode, lostMetric{metric, node})
	}
	if !remembered(at, now) {
		return time.Time{}, err
	}
	return at, err
}
