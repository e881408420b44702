package resource

import (
	"time"
)

// restoredFor is how long a restoration is reported, so that repeated ones are one alert.
const restoredFor = 15 * time.Minute

// tableKeeper is the state of a service's periodic comparison with the kernel's table.
type tableKeeper struct {
	timer *time.Timer
	// differed says that the previous comparison found a difference.
	differed   bool
	restored   string
	restoredAt time.Time
}

// scheduleComparison has the table compared soon. The caller holds mu.
func (v *virtualService) scheduleComparison() {
	if v.keeper.timer == nil {
		v.keeper.timer = time.AfterFunc(revisitDelay, v.keepTable)
	}
	v.keeper.timer.Reset(revisitDelay)
}

// keepTable undoes another program's change. It waits for a second comparison, because that
// program may be reloading the table.
func (v *virtualService) keepTable() {
	problem := v.State().Problem
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.pool == nil {
		return
	}
	v.scheduleComparison()
	differs := problem != "" && v.failure == nil // a failed change is retried anyway
	if differs && v.keeper.differed {
		v.env.Logger.Warn("restoring the IPVS table", "problem", problem)
		v.keeper.restored = problem
		v.keeper.restoredAt = time.Now()
		v.Refresh()
	}
	v.keeper.differed = differs
}

// recent returns the difference that was last undone, while that is news.
func (k *tableKeeper) recent() string {
	if time.Since(k.restoredAt) > restoredFor {
		return ""
	}
	return k.restored
}
