package alerting_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

var nodes = []futago.FacilityID{"n1", "n2", "n3", "n4"}

// maxFaults of one node keep it from flapping.
const maxFaults = 5

// world is what really happened. It reads nothing from the cluster. Each check's message names
// the node's latest fault, so a notice says which fault it is about whatever the clocks show.
type world struct {
	mu     sync.Mutex
	faults map[futago.FacilityID][]*fault
	events int
	// sensors has the readings of each.
	sensors [][]string
	// unwatched is when each node's monitoring was first removed.
	unwatched map[futago.FacilityID]time.Time
}

type fault struct {
	start, end time.Time
	// known says that the fault lasted long enough to be noticed, and knownOver that the time
	// after it did. A shorter one may pass between two checks or two leaders.
	known, knownOver bool
}

func newWorld() *world {
	return &world{faults: map[futago.FacilityID][]*fault{}, unwatched: map[futago.FacilityID]time.Time{}}
}

// unwatch records that the alerts of nodes may end as removed from now on.
func (w *world) unwatch(nodes ...futago.FacilityID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, node := range nodes {
		if w.unwatched[node].IsZero() {
			w.unwatched[node] = time.Now()
		}
	}
}

// toggle takes a node down or brings it up.
func (w *world) toggle(node futago.FacilityID) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if list := w.faults[node]; len(list) > 0 && list[len(list)-1].end.IsZero() {
		list[len(list)-1].end = time.Now()
	} else if len(list) < maxFaults {
		w.faults[node] = append(list, &fault{start: time.Now()})
	}
	return string(node) + ": " + w.state(node).Message
}

func (w *world) state(node futago.FacilityID) monitoring.Item {
	list := w.faults[node]
	if len(list) > 0 && list[len(list)-1].end.IsZero() {
		return monitoring.Item{Outcome: monitoring.Failed, Message: fmt.Sprint("down in fault ", len(list))}
	}
	return monitoring.Item{Message: fmt.Sprint("up after fault ", len(list))}
}

func (w *world) check(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
	w.mu.Lock()
	defer w.mu.Unlock()
	return monitoring.Result{w.state(n.ID)}
}

// event returns the text of a new event, which must raise an alert of its own.
func (w *world) event() string {
	w.events++
	return fmt.Sprint("event ", w.events)
}

// sensor returns the events for the readings of a new sensor. They differ, so that none is taken for a copy.
func (w *world) sensor(readings []string) (texts []string) {
	for i, value := range readings {
		texts = append(texts, fmt.Sprintf("reading %d: level %d=%s", i, len(w.sensors), value))
	}
	w.sensors = append(w.sensors, readings)
	return texts
}

// judgeSensor reports whether the last priority that was told is the sensor's state, and whether
// critical was told if it was reached and its notification is certain.
func judgeSensor(readings []string, told []alert.Priority, always bool) bool {
	state := alert.OK
	for _, value := range readings {
		if p := map[string]alert.Priority{"10": alert.OK, "32": alert.Warning, "40": alert.Critical}[value]; p != "" {
			state = p
		} else if state == alert.OK {
			state = alert.Unknown
		}
	}
	reached, heard := slices.Contains(readings, "40"), slices.Contains(told, alert.Critical)
	return append([]alert.Priority{alert.OK}, told...)[len(told)] == state && (heard == reached || reached && !always)
}

// mustBeKnown records that the cluster has had the time to notice the present state.
func (w *world) mustBeKnown() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, list := range w.faults {
		f := list[len(list)-1]
		f.known, f.knownOver = f.known || f.end.IsZero(), !f.end.IsZero()
	}
}

// incident is an alert as a receiver saw it: from a fault to the recovery after the same or a later one.
type incident struct {
	id          uint64
	first, last int  // last is 0 while it is open
	removed     bool // then last is only the latest that it can cover
}

// judge returns how a receiver's messages contradict what happened. Without always, its
// route was missing for a time.
func (w *world) judge(accepted []tasktest.Accepted, always bool) (violations []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	fail := func(format string, args ...any) { violations = append(violations, fmt.Sprintf(format, args...)) }
	seen, events, incidents := map[string]bool{}, map[string]int{}, map[futago.FacilityID][]incident{}
	levels := map[string][]alert.Priority{}
	for _, m := range accepted {
		for _, n := range m.Alerts {
			// Delivery is at least once, and the ID tells a receiver so. The parts of a split message extend it.
			id, _, _ := strings.Cut(m.ID, ".")
			id = fmt.Sprint(id, " ", n.ID)
			if seen[id] {
				continue
			}
			seen[id] = true
			switch node := futago.FacilityID(n.Node); n.Source {
			case alert.FromRule:
				if n.Name == "level" {
					levels[n.Key] = append(levels[n.Key], n.Priority)
				} else {
					events[n.Key]++
				}
			case alert.FromMonitor:
				var ok bool
				if incidents[node], ok = follow(incidents[node], w.faults[node], n, m.Time); !ok || n.Priority == alert.Removed && (w.unwatched[node].IsZero() || m.Time.Before(w.unwatched[node])) {
					fail("%+v is false or out of order after %+v", n, incidents[node])
				}
			case alert.FromSystem, alert.FromPrometheus:
			}
		}
	}
	for i := 1; i <= max(w.events, len(events)); i++ {
		if n := events[fmt.Sprint(i)]; n != 1 || i > w.events {
			fail("event %d of %d was told %d times", i, w.events, n)
		}
	}
	for i, readings := range w.sensors {
		if told := levels[fmt.Sprint(i)]; !judgeSensor(readings, told, always) {
			fail("sensor %d read %q, but %q was told", i, readings, told)
		}
	}
	for node, list := range w.faults {
		for i, f := range list {
			number := i + 1
			covers := func(in incident) bool { return in.first <= number && (in.last == 0 || number <= in.last) }
			told := slices.DeleteFunc(slices.Clone(incidents[node]), func(in incident) bool { return !covers(in) })
			if f.known && len(told) == 0 {
				fail("fault %d of %s was not told", number, node)
			} else if f.knownOver && slices.ContainsFunc(told, func(in incident) bool { return !in.removed && in.last != number }) {
				fail("the end of fault %d of %s was not told", number, node)
			} else if f.known && f.end.IsZero() && told[len(told)-1].last != 0 {
				fail("fault %d of %s persists, but its alert has ended", number, node)
			}
		}
	}
	return violations
}

// follow adds a notice to a node's incidents, and reports whether it is true and in order.
func follow(list []incident, faults []*fault, n alert.Notice, at time.Time) (_ []incident, ok bool) {
	if n.Priority == alert.Removed && len(list) > 0 {
		previous := &list[len(list)-1]
		ok = previous.id == n.ID && previous.last == 0 && !n.EndedAt.IsZero()
		previous.removed, previous.last = true, len(slices.DeleteFunc(slices.Clone(faults), func(f *fault) bool { return f.start.After(at) }))
		return list, ok
	}
	format, number := "down in fault %d", 0
	if n.Priority == alert.OK {
		format = "it answers correctly again; up after fault %d"
	}
	_, recovery, relapse := strings.Cut(n.Message, "; before that: ")
	if relapse {
		n.Message = recovery
	}
	if _, err := fmt.Sscanf(n.Message, format, &number); err != nil || number < 1 || number > len(faults) {
		return list, false
	}
	if relapse && (number == len(faults) || at.Before(faults[number].start)) { // no later fault has begun
		return list, false
	}
	f, previous := faults[number-1], &incident{last: -1}
	if len(list) > 0 {
		previous = &list[len(list)-1]
	}
	if n.Priority != alert.OK {
		ok = previous.last != 0 && (number > previous.last || previous.removed && number >= previous.first) && !at.Before(f.start)
		return append(list, incident{id: n.ID, first: number}), ok
	}
	ok = previous.id == n.ID && previous.last == 0 && number >= previous.first && !f.end.IsZero() && !at.Before(f.end)
	previous.last = number
	return list, ok
}
