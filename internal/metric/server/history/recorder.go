package history

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits/share"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/task"
)

const (
	// Beyond maxQueued waiting samples, they are compressed. Beyond maxPending or a full backlog, they are dropped.
	maxQueued  = 200_000
	maxPending = 8_000_000
	// sharedSamples leave space in their entry, even if each creates a series.
	sharedSamples = samples.MaxRows / 2
	// Samples are committed after minInterval if an agent waits, and at flushInterval if a verdict does. See sharing.go for the rest.
	flushInterval = time.Second
	minInterval   = 50 * time.Millisecond
	// maxStall is how long agents wait for a recorder that commits nothing. Their results
	// must still be evaluated when the history fails.
	maxStall = 5 * time.Second

	alertInterval = time.Minute
	// reviewInterval is how often a full history looks for the series of removed monitors.
	reviewInterval = 5 * time.Second
)

// Recorder writes samples to the log during one leadership term.
type Recorder struct {
	env       task.Env
	alerts    alert.Sink
	counter   *prometheus.CounterVec
	ended     <-chan struct{}
	wake      chan struct{}
	paused    atomic.Bool
	lost      lostSamples
	deletions chan deletion
	censuses  chan chan timeseries.Census // each is closed after its reply, or after a failure
	// stallRecorded is when the log last took the record of a stall.
	stallRecorded atomic.Pointer[time.Time]

	mu             sync.Mutex // guards the rest
	queue          []monitoring.Sample
	backlog        backlog // older than queue
	added, handled uint64
	sets           []monitoring.SeriesSet
	setBytes       share.Pool // with those that are being written
	// setsAdded and setsHandled count sets, as added and handled count samples.
	setsAdded, setsHandled uint64
	progressAt             time.Time
	progress               chan struct{} // closed when handled rises
	sharing                sharing
}

// NewRecorder creates the recorder of the leadership term that ends with term.
func NewRecorder(term context.Context, env task.Env, alerts alert.Sink, counter *prometheus.CounterVec) *Recorder {
	return &Recorder{
		env: env, alerts: alerts, counter: counter, ended: term.Done(), wake: make(chan struct{}, 1), progress: make(chan struct{}),
		deletions: make(chan deletion), censuses: make(chan chan timeseries.Census), setBytes: share.Pool{Limit: maxSetBytes()},
	}
}

// Pause drops samples, because the disks are nearly full.
func (r *Recorder) Pause(paused bool) { r.paused.Store(paused) }

// Add queues a sample. It never blocks.
func (r *Recorder) Add(s monitoring.Sample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch pending := r.added - r.handled; {
	case r.paused.Load():
		r.counter.WithLabelValues(withoutSpace).Inc()
		r.lost.add(nameOf(&s), s.Node, r.env.Now())
		return
	case pending >= maxPending || r.backlog.full():
		r.counter.WithLabelValues(overloaded).Inc()
		r.lost.add(nameOf(&s), s.Node, r.env.Now())
		return
	case pending == 0 && r.setBytes.Total() == 0:
		r.progressAt = time.Now()
	case pending == batchSamples:
		r.notify()
	case pending >= maxQueued && len(r.queue) >= batchSamples:
		r.backlog.insert(len(r.backlog.blocks), r.queue)
		r.queue = make([]monitoring.Sample, 0, batchSamples)
	}
	r.queue, r.added = append(r.queue, s), r.added+1
}

func nameOf(s *monitoring.Sample) string {
	return timeseries.Name(samples.Identity{Type: s.Type, Metric: s.Metric})
}

func (r *Recorder) notify() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Throttle waits until the queue is at most half full.
func (r *Recorder) Throttle(ctx context.Context) error {
	halfEmpty := func() bool { return r.added-r.handled <= maxQueued/2 && r.setBytes.Total() <= maxSetBytes()/2 }
	return ignoreStall(r.await(ctx, halfEmpty))
}

// errStalled ends the wait for a recorder that has committed nothing for [maxStall].
var errStalled = errors.New("the metric history has stalled")

func ignoreStall(err error) error {
	if errors.Is(err, errStalled) {
		return nil
	}
	return err
}

// AwaitQueued waits until the samples that are queued now are committed. It fails if the recorder has stalled.
func (r *Recorder) AwaitQueued(ctx context.Context) error {
	r.mu.Lock()
	added, sets := r.added, r.setsAdded
	r.mu.Unlock()
	return r.await(ctx, func() bool { return r.handled >= added && r.setsHandled >= sets })
}

func (r *Recorder) await(ctx context.Context, done func() bool) error {
	for {
		r.mu.Lock()
		ok, progress, left := done(), r.progress, maxStall-time.Since(r.progressAt)
		r.mu.Unlock()
		if ok {
			return nil
		}
		if left <= 0 {
			return errStalled
		}
		r.notify()
		select {
		case <-progress:
		case <-time.After(left):
		case <-ctx.Done():
			return ctx.Err()
		case <-r.ended:
			return futago.Errorf(futago.CodeUnavailable, "this manager is no longer the leader").WithAction("retry")
		}
	}
}

// Run works until ctx is done.
func (r *Recorder) Run(ctx context.Context) { r.env.Loop(ctx, "metric history", r.serve) }

func (r *Recorder) serve(ctx context.Context, replica *task.Replica) error {
	if err := replica.Raft.VerifyRead(ctx); err != nil {
		return err
	}
	if err := r.lost.inherit(ctx, replica.Records(), r.env.Now()); err != nil {
		return err
	}
	r.lost.resave()
	a, err := newAppender(ctx, logOf(r.env, replica), r.counter)
	a.lost = &r.lost
	woken := true
	for alerted, reviewed := (time.Time{}), (time.Time{}); err == nil; {
		start := time.Now()
		if r.beginRound(woken) {
			err = r.flushAll(ctx, a)
		}
		woken = false
		if err == nil && !r.paused.Load() {
			err = a.appendTraps(ctx, replica, r.env)
		}
		if err == nil && a.census != nil && time.Since(reviewed) > reviewInterval {
			err, reviewed = a.census.releaseRemoved(ctx, replica.Records()), start
		}
		if err == nil && a.census != nil && a.census.crowded && time.Since(alerted) > alertInterval {
			err, alerted = r.alertLimit(ctx, a, replica), start
		}
		select {
		case <-time.After(min(task.Beat(flushInterval), flushInterval-time.Since(start))):
		case request := <-r.deletions:
			if err == nil {
				err = r.flushAll(ctx, a) // or its queued samples would create the series again
			}
			if err == nil {
				err = a.delete(ctx, request.series)
			}
			request.done <- err
		case reply := <-r.censuses:
			var c timeseries.Census
			if err == nil {
				c, err = a.takeCensus(ctx, replica.Records(), r.env.Now())
			}
			if err == nil {
				reply <- c
			}
			close(reply)
		case <-r.wake:
			woken = true
			task.Sleep(ctx, minInterval-time.Since(start))
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
	return err
}

// Census returns who has the series that count against the limit.
func (r *Recorder) Census(ctx context.Context) (timeseries.Census, error) {
	reply := make(chan timeseries.Census, 1)
	select {
	case r.censuses <- reply:
		c, answered := <-reply
		if answered {
			return c, nil
		}
	case <-ctx.Done():
	case <-r.ended:
	}
	return timeseries.Census{}, futago.Errorf(futago.CodeUnavailable, "the leader has not counted the series").WithAction("retry")
}

func (r *Recorder) alertLimit(ctx context.Context, a *appender, replica *task.Replica) error {
	c, err := a.takeCensus(ctx, replica.Records(), r.env.Now())
	if err != nil {
		return err
	}
	a.census.crowded = false
	var largest share.Usage
	if len(c.Sources) > 0 {
		largest = c.Sources[0]
	}
	signal := alert.Signal{Source: alert.FromSystem, Name: "too-many-series", Priority: alert.Warning, Expire: 10 * alertInterval}
	said := alertfact.TooManySeries.New(a.census.counted.Limit, largest.Source, largest.Amount)
	return r.alerts.Submit(ctx, alert.Input{Signals: []alert.Signal{signal.Saying(said)}})
}

// flushAll commits samples and sets. A few samples share the first entry of the sets, which saves a write of the log.
func (r *Recorder) flushAll(ctx context.Context, a *appender) error {
	var few []monitoring.Sample
	r.mu.Lock()
	shares := len(r.sets) > 0 && len(r.backlog.blocks) == 0 && len(r.queue) <= sharedSamples
	if shares {
		few, r.queue = r.queue, nil
	}
	r.mu.Unlock()
	if !shares {
		if err := r.flush(ctx, a); err != nil {
			return err
		}
	}
	return r.flushSets(ctx, a, few)
}

// flush commits what is queued now, or the backlog for about flushInterval, so that sets get their turn.
func (r *Recorder) flush(ctx context.Context, a *appender) error {
	for start := time.Now(); time.Since(start) < flushInterval; {
		list, last := r.takeOldest()
		if err := r.write(ctx, a, list); err != nil || last {
			return err
		}
	}
	r.notify()
	return nil
}

func (r *Recorder) takeOldest() (list []monitoring.Sample, last bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.backlog.blocks) > 0 {
		return r.backlog.take(), false
	}
	list, r.queue = r.queue, make([]monitoring.Sample, 0, min(len(r.queue), batchSamples))
	return list, true
}

// write commits samples. After an error the rest is queued again; readers ignore duplicates.
func (r *Recorder) write(ctx context.Context, a *appender, list []monitoring.Sample) error {
	for len(list) > 0 {
		n, err := a.append(ctx, list, r.env.Now())
		r.mu.Lock()
		if err != nil {
			r.backlog.insert(0, list)
			r.mu.Unlock()
			return err
		}
		close(r.progress)
		list, r.handled, r.progress, r.progressAt = list[n:], r.handled+uint64(n), make(chan struct{}), time.Now()
		r.mu.Unlock()
	}
	return nil
}
