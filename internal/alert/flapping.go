package alert

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/replica/record"
)

// A subject flaps from its flapCount-th failure within flapWindow. That alert stays open
// until the subject has been healthy for flapQuiet.
const (
	flapCount  = 6
	flapWindow = 10 * time.Minute
	flapQuiet  = 5 * time.Minute
)

// failures has the times at which a subject failed within flapWindow. A subject whose only recent
// failure is the start of its open alert has none, so that a flood of new alerts stores nothing more.
type failures struct {
	Subject
	// Alert names the document: it is the alert with which the record began.
	Alert uint64      `json:"alert"`
	At    []time.Time `json:"at"`
}

const classFailures record.Class[failures] = "alert failures"

func (s *State) loadFailures(ctx context.Context, r record.Reader) error {
	list, err := classFailures.Scan(ctx, r, record.Range{})
	for _, f := range list {
		s.failures[f.Subject] = f
	}
	return err
}

// recentFailures returns those of an alert's subject, and whether they have a record.
func (s *State) recentFailures(a *Alert, now time.Time) (f failures, recorded bool) {
	f, recorded = s.failures[a.Subject]
	if !recorded {
		f = failures{Subject: a.Subject, Alert: a.ID}
	}
	if !recorded && a.Count > 0 {
		f.At = []time.Time{a.Since}
	}
	f.At = since(f.At, now.Add(-flapWindow))
	return f, recorded
}

// countFlap counts a failure: a new alert, a higher priority or a loss of data.
func (s *State) countFlap(a *Alert, now time.Time) {
	f, recorded := s.recentFailures(a, now)
	first := !recorded && a.Count == 0
	if a.Flapping || first {
		return
	}
	f.At = append(f.At, now)
	f.At = f.At[max(0, len(f.At)-flapCount):]
	s.recordFailures(f)
	a.Flapping = len(f.At) >= flapCount || a.Condition.isLink() && len(f.At) >= linkFlapCount
	if a.Flapping {
		s.log(a, now, fmt.Sprintf("flapping: it stays open until it has been healthy for %s", flapQuiet))
	}
}

// failsSteadily reports whether the subject of a flapping alert has failed without a break for flapQuiet.
func (a *Alert) failsSteadily(now time.Time) bool {
	isFailing := a.Flapping && a.Open() && !a.Quiet() && !a.NoData
	return isFailing && now.Sub(a.ChangedAt) >= flapQuiet
}

// Easing is a priority that the subject of a flapping alert has improved to. The alert takes it
// after flapQuiet, or else it would hide the subject's next change for the worse.
type Easing struct {
	Priority Priority  `json:"priority" enum:"warning,unknown"`
	Since    time.Time `json:"since"`
}

// noteEasing is called for each problem signal, after the alert has taken any priority that it may.
func (a *Alert) noteEasing(now time.Time, sig Signal) {
	switch {
	case sig.NoData || sig.Priority == a.Priority:
		a.Easing = nil
	case a.Easing == nil || a.Easing.Priority != sig.Priority:
		a.Easing = &Easing{sig.Priority, now}
	}
}

// ease ends the flapping of an alert whose subject has kept a lower priority for flapQuiet.
func (s *State) ease(a *Alert, now time.Time) {
	if a.Easing == nil || !passed(now, a.Easing.Since.Add(flapQuiet), flapQuiet) {
		return
	}
	s.noteWorst(a, a.Easing.Priority)
	a.Priority, a.ChangedAt = a.Easing.Priority, now
	a.Flapping, a.Easing = false, nil
	s.logSignal(a, now, string(a.Priority), Signal{Message: a.Message, Fact: a.Fact})
	s.index(a)
}

// noteWorst keeps the priority that an open alert leaves for a better one.
func (s *State) noteWorst(a *Alert, next Priority) {
	if next.Rank() < a.Priority.Rank() && a.Priority.Rank() > a.Worst.Rank() {
		a.Worst = a.Priority
	}
}

// keepFailures is called when an alert closes, because its start still counts.
func (s *State) keepFailures(a *Alert, now time.Time) {
	f, recorded := s.recentFailures(a, now)
	if !recorded && len(f.At) > 0 {
		s.recordFailures(f)
	}
}

func (s *State) recordFailures(f failures) {
	_, recorded := s.failures[f.Subject]
	if !recorded && len(s.failures) >= MaxLive {
		return
	}
	s.failures[f.Subject] = f
	put(s, classFailures, DocName(f.Alert), f)
}

// expireFailures forgets a bounded number of old records.
func (s *State) expireFailures(now time.Time) {
	left := MaxSignals / 2
	for subject, f := range s.failures {
		if left == 0 {
			return
		}
		if len(since(f.At, now.Add(-flapWindow))) > 0 {
			continue
		}
		delete(s.failures, subject)
		classFailures.Delete(&s.batch, DocName(f.Alert))
		left--
	}
}
