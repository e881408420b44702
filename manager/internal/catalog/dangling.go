package catalog

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/futago/futago/internal/clusterversion"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/manager/internal/task"
)

const (
	// scanPatience is how long a status waits for a scan before it uses the previous one.
	scanPatience = 200 * time.Millisecond
	// scanRest times the duration of a scan passes before the next one, if it took that long.
	scanRest = 20
	// unsteppedInterval applies below cluster version 3, where not every change is a step.
	unsteppedInterval = 5 * time.Second
	maxReported       = 10
)

// Dangling reports the stored references that lead nowhere. It scans the configuration only
// after a change. The zero value is ready.
type Dangling struct {
	mu        sync.Mutex
	replica   *task.Replica
	stamp     stamp
	scanned   time.Time
	notBefore time.Time
	done      chan struct{} // of the latest scan
	lines     []string
}

// Report returns the lines for the status.
func (d *Dangling) Report(ctx context.Context, r *task.Replica) []string {
	at, err := stampOf(ctx, r)
	if err != nil {
		return []string{"references cannot be checked: " + err.Error()}
	}
	d.mu.Lock()
	now := time.Now()
	outdated := d.replica != r || d.stamp != at || r.Machine.Version(private.Key{}) < clusterversion.V3 && now.Sub(d.scanned) > unsteppedInterval
	if outdated && now.After(d.notBefore) {
		d.replica, d.stamp, d.scanned, d.notBefore, d.done = r, at, now, now.Add(time.Hour), make(chan struct{})
		go d.scan(context.WithoutCancel(ctx), r)
	}
	done := d.done
	d.mu.Unlock()
	select {
	case <-done:
	case <-time.After(scanPatience):
	case <-ctx.Done():
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lines
}

func (d *Dangling) scan(ctx context.Context, r *task.Replica) {
	links, err := Broken(ctx, r)
	var lines []string
	for _, l := range links[:min(len(links), maxReported)] {
		lines = append(lines, l.Missing())
	}
	if more := len(links) - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("%d more references lead nowhere: see futago references", more))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		lines, d.replica = append(lines, "references cannot be checked: "+err.Error()), nil
	}
	d.lines, d.notBefore = lines, time.Time{}
	if took := time.Since(d.scanned); took > scanPatience {
		d.notBefore = time.Now().Add(scanRest * took)
	}
	close(d.done)
}
