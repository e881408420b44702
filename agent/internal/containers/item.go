package containers

import (
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// maxError bounds the runtime's words about a failed start.
const maxError = 400

// item returns the verdict on a service, if it has one. seen is nil if the check has not read its newest container.
func (s *service) item(name string, seen *sighting, now time.Time) (item monitoring.Item, listed bool) {
	item.Key = name
	r := &s.Run
	runs := !r.ended() && seen != nil && alive(seen.State.Status)
	if runs {
		item = s.measured(item, &seen.stats, now)
	}
	down := r.Settled && s.Fault != nil
	if down {
		item.DownSince = s.Fault.At.Unix()
	}
	switch {
	case s.Looping:
		return saying(item, monitoring.Failed, alertfact.ContainerRestarting.New(name)), true
	case down && s.Fault.Cause == unexplained:
		return saying(item, monitoring.Degraded, alertfact.ContainerDown.New(name)), true
	case down:
		return saying(item, monitoring.Failed, s.Fault.describe(name)), true
	case r.ended():
		// Its next container may follow in moments, and should find the item's other alerts open.
		item.Outcome = monitoring.Pending
		restarts := seen != nil && active(seen.State.Status)
		return item, restarts || s.Fault != nil || s.Established && now.Sub(r.Noticed) < proving
	case runs && !r.Paused.IsZero() && now.Sub(r.Paused) >= lasting:
		return saying(item, monitoring.Degraded, alertfact.ContainerPaused.New(name)), true
	case runs && !r.Paused.IsZero(): // as for a backup
		return saying(item, monitoring.Pending, alertfact.ContainerPaused.New(name)), true
	case runs && r.Unhealthy:
		return saying(item, monitoring.Failed, alertfact.ContainerUnhealthy.New(name)), true
	case !runs || s.Fault != nil || seen.State.Health.Status == "starting" || seen.State.Health.Status == "unhealthy":
		item.Outcome = monitoring.Pending // it has not shown that it works, or is being stopped
	}
	return item.Saying(alertfact.ContainerRuns.New(name)), true
}

func saying(item monitoring.Item, outcome monitoring.Outcome, said *futago.Fact) monitoring.Item {
	item.Outcome = outcome
	return item.Saying(said)
}

func (f *fault) describe(name string) *futago.Fact {
	switch f.Cause {
	case killedForMemory:
		return alertfact.ContainerExited.New(name, alertfact.KilledForMemory.New())
	case stoppedUnhealthy:
		return alertfact.ContainerStoppedUnhealthy.New(name)
	case notStarted:
		return alertfact.ContainerCannotStart.New(name, monitoring.OneLine(f.Error, maxError))
	case leftDown:
		return alertfact.ContainerLeftDown.New(name)
	default:
		return alertfact.ContainerExited.New(name, alertfact.ExitedWith.New(f.Code))
	}
}

// measured adds only the figures that the runtime has. A host may lack control groups, or their memory controller.
func (s *service) measured(item monitoring.Item, figures *stats, now time.Time) monitoring.Item {
	if used := time.Duration(figures.CPU.Usage.Nanoseconds); used > 0 {
		if !s.sampledAt.IsZero() && used >= s.cpu && now.After(s.sampledAt) {
			item = item.With("cpu_percent", 100*float64(used-s.cpu)/float64(now.Sub(s.sampledAt)))
		}
		s.cpu, s.sampledAt = used, now
	}
	if figures.Memory.Usage > 0 {
		item = item.With("memory_bytes", float64(figures.memoryBytes()))
	}
	return item
}
