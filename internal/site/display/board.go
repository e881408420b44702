package display

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/node"
)

// State is a service's state for customers.
type State string

// The states.
const (
	Operational   State = "operational"
	NotMonitored  State = "not monitored"
	PartialOutage State = "partial outage"
	Outage        State = "outage"
	Maintenance   State = "in maintenance"
	Unknown       State = "unknown"
)

// Status is all that a status page shows, besides the display's title and note. Its only
// texts are the services' public names.
type Status struct {
	// At is when the states were read. It is zero if they never were.
	At       time.Time
	Stale    bool
	Services []ServiceStatus
	Windows  []Window
}

// ServiceStatus is one row.
type ServiceStatus struct {
	Name  string
	State State
	History
}

// History is a service's availability. It is empty if that could not be computed.
type History struct {
	Period    report.Period
	Available *float64
	Days      []string
}

// Window is maintenance that is planned or in progress. From is zero if it began without notice.
type Window struct {
	From, Until time.Time
	Services    []string
}

// Source reads the site.
type Source struct {
	Nodes        func(context.Context) (*node.Index, error)
	Statuses     func(context.Context, monitoring.Query) (monitoring.Page, error)
	Silences     func(context.Context) ([]alert.Silence, error)
	Calendars    func(context.Context) ([]futago.CalendarState, error)
	Availability func(context.Context, report.Period, report.Query) (report.Availability, error)
	Now          func() time.Time
	// Monitors tell a paused node from one without checks. It may be nil.
	Monitors func(context.Context) ([]monitoring.Monitor, error)
}

const (
	statesFor   = 15 * time.Second
	historyFor  = 10 * time.Minute
	readLimit   = 10 * time.Second
	historyDays = 90
)

// Board caches one status page, so that its visitors cause no work. The zero value is ready.
type Board struct {
	mu      sync.Mutex
	status  Status
	history [maxServices]atomic.Pointer[History]
	summing atomic.Bool
	// changedAt is when a state last changed.
	changedAt         time.Time
	triedAt, summedAt time.Time
}

// Get returns the status. It is the last one that was read, marked as stale, if reading fails
// or the manager's data is not current.
func (b *Board) Get(ctx context.Context, v *Visit, s Source) Status {
	b.mu.Lock()
	defer b.mu.Unlock()
	ctx = context.WithoutCancel(ctx) // a visitor who leaves spoils nothing for the others
	now := s.Now()
	if v.Current && now.Sub(b.triedAt).Abs() >= statesFor {
		status, err := readStates(ctx, &v.Display, s)
		b.triedAt, b.status.Stale = now, true
		if err == nil {
			if !slices.EqualFunc(status.Services, b.status.Services, func(x, y ServiceStatus) bool { return x.State == y.State }) {
				b.changedAt = now
			}
			b.status = status
		}
	}
	if v.Current {
		b.renewHistory(ctx, &v.Display, s)
	}
	status := b.status
	status.Stale = status.Stale || !v.Current
	status.Services = make([]ServiceStatus, len(v.Services))
	for i, service := range v.Services {
		status.Services[i] = ServiceStatus{Name: service.Name, State: Unknown}
		if !status.At.IsZero() {
			status.Services[i].State = b.status.Services[i].State
		}
		history := b.history[i].Load()
		if history != nil {
			status.Services[i].History = *history
		}
	}
	return status
}

func readStates(ctx context.Context, d *Display, s Source) (Status, error) {
	ctx, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	status := Status{At: s.Now()}
	nodes, errNodes := s.Nodes(ctx)
	silences, errSilences := s.Silences(ctx)
	calendars, errCalendars := compileCalendars(ctx, s)
	paused, errPaused := pausedChecks(ctx, s)
	if err := cmp.Or(errNodes, errSilences, errCalendars, errPaused); err != nil {
		return Status{}, err
	}
	planned := plannedMaintenance(silences, calendars, status.At)
	windows := make([]Window, len(planned))
	for _, service := range d.Services {
		verdicts, err := verdictsOf(ctx, service, nodes, s, paused)
		if err != nil {
			return Status{}, err
		}
		var current []*alert.Silence
		for i, w := range planned {
			if !slices.ContainsFunc(verdicts, func(v verdict) bool { return w.Covers(nodes, v.node, v.name) }) {
				continue
			}
			windows[i] = Window{w.From, w.Until, append(windows[i].Services, service.Name)}
			if !w.From.After(status.At) {
				current = append(current, w)
			}
		}
		excused := func(v verdict) bool {
			return slices.ContainsFunc(current, func(w *alert.Silence) bool { return w.Covers(nodes, v.node, v.name) })
		}
		status.Services = append(status.Services, ServiceStatus{State: stateOf(verdicts, excused)})
	}
	status.Windows = slices.DeleteFunc(windows, func(w Window) bool { return w.Services == nil })
	return status, nil
}
