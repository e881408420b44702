package catalog

import (
	"context"
	"sync"
	"time"

	"github.com/futago/futago/internal/task"
)

const (
	// scanPatience is how long a status waits for a scan before it uses the previous one.
	scanPatience = 200 * time.Millisecond
	// scanRest times the duration of a scan passes before the next one, if it took that long.
	scanRest = 20
)

// cachedScan keeps the result of reading the whole configuration, until that changes.
type cachedScan[T any] struct {
	mu        sync.Mutex
	replica   *task.Replica
	stamp     stamp
	scanned   time.Time
	notBefore time.Time
	done      chan struct{} // of the latest scan
	result    T
	err       error
}

func (c *cachedScan[T]) get(ctx context.Context, r *task.Replica, scan func(context.Context, *task.Replica) (T, error)) (none T, _ error) {
	at, err := stampOf(ctx, r)
	if err != nil {
		return none, err
	}
	c.mu.Lock()
	now := time.Now()
	outdated := c.replica != r || c.stamp != at
	if outdated && now.After(c.notBefore) {
		c.replica, c.stamp, c.scanned, c.notBefore, c.done = r, at, now, now.Add(time.Hour), make(chan struct{})
		go func() { c.store(scan(context.WithoutCancel(ctx), r)) }()
	}
	done := c.done
	c.mu.Unlock()
	select {
	case <-done:
	case <-time.After(scanPatience):
	case <-ctx.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.result, c.err
}

func (c *cachedScan[T]) store(result T, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.result, c.err, c.notBefore = result, err, (time.Time{})
	if err != nil {
		c.replica = nil
	}
	if took := time.Since(c.scanned); took > scanPatience {
		c.notBefore = time.Now().Add(scanRest * took)
	}
	close(c.done)
}
