package alerting

import (
	"maps"
	"slices"
	"sync"

	"github.com/futago/futago/internal/alert"
)

// endedRules has the subjects of rules whose alerts have ended without a signal, and that have had no signal since.
type endedRules struct {
	mu       sync.Mutex
	subjects map[alert.Subject]bool
}

// add takes committed ends. While the rules do not run, those beyond the limit are dropped: the rules then load the open alerts.
func (x *endedRules) add(subjects []alert.Subject) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.subjects == nil {
		x.subjects = map[alert.Subject]bool{}
	}
	for _, s := range subjects[:min(len(subjects), alert.MaxLive-len(x.subjects))] {
		x.subjects[s] = true
	}
}

// withdraw drops the subjects that signals may open again.
func (x *endedRules) withdraw(signals []alert.Signal) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for i := range signals {
		delete(x.subjects, signals[i].Clipped())
	}
}

// TakeEndedRules returns the subjects of the rules' alerts that have expired or were closed by anything but their rule.
func (e *Engine) TakeEndedRules() []alert.Subject {
	x := &e.ended
	x.mu.Lock()
	defer x.mu.Unlock()
	subjects := slices.Collect(maps.Keys(x.subjects))
	x.subjects = nil
	return subjects
}
