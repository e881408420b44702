package remote

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/server/takeover"
)

const (
	tickInterval = 250 * time.Millisecond
	defaultGrace = 10 * time.Second
	// fateInterval is how often the job of a run that has survived a lost history is read.
	fateInterval = 2 * time.Second
	// killDelay is how long output is still read after a kill.
	killDelay = 2 * time.Second

	// Without a follower, checkpoints are checkpointInterval apart, plus checkpointShare for
	// each run in progress. That bounds what they add to the log.
	checkpointBytes    = 16 << 10
	checkpointInterval = 2 * time.Second
	checkpointShare    = 100 * time.Millisecond
)

// supervise waits for the run's end, while it checkpoints output and carries out a stop order.
func (w *worker) supervise(ctx context.Context) futago.RunResult {
	var stop stopping
	defer stop.command.Wait()
	term := ctx
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan futago.RunResult, 1)
	go func() {
		if w.order.Task != nil {
			done <- w.receive(ctx)
		} else {
			done <- w.host.wait(ctx, w.out)
		}
	}()
	tick := time.NewTicker(tickInterval)
	defer tick.Stop()
	for saved := time.Now(); ; {
		select {
		case r := <-done:
			return w.afterStop(term, r, &stop)
		case <-tick.C:
		}
		switch follows, stops := w.orders(ctx); {
		case !follows, stops && w.order.Task != nil, !stop.killed.IsZero() && time.Since(stop.killed) > killDelay:
			cancel()
		case stops && stop.killed.IsZero():
			w.advance(ctx, &stop)
		}
		if w.out.due(time.Since(saved) > checkpointInterval+time.Duration(w.journal.writers.Load())*checkpointShare) {
			w.checkpoint(ctx)
			saved = time.Now()
		}
	}
}

// orders reports whether to keep following the command, and whether to stop it. A lost history ends
// only the run, and releasing the shell would terminate the command too.
func (w *worker) orders(ctx context.Context) (follows, stops bool) {
	run, open := w.replica.Machine.OpenRun(w.name)
	if open {
		return true, run.Stop != nil
	}
	if time.Since(w.fateRead) >= fateInterval {
		fate, err := takeover.FateOf(ctx, w.replica, w.name)
		if err != nil { // the next tick reads it again
			return true, false
		}
		w.fate, w.fateRead = fate, time.Now()
	}
	return w.fate != takeover.Over, w.fate == takeover.MustStop
}

// checkpoint is repeated after an error, because the output stays unpublished.
func (w *worker) checkpoint(ctx context.Context) {
	s := w.session
	s.Output = w.out.tails(min(w.order.KeepOutput, checkpointBytes))
	if w.journal.save(ctx, w.name, &s) == nil {
		w.out.publish(s.Output)
	}
}

// stopping is the progress of a stop order.
type stopping struct {
	asked, killed time.Time
	failures      int
	// reached says that a signal has reached the command.
	reached bool
	command sync.WaitGroup
}

// afterStop completes a result. It calls a run stopped only with evidence that its command has ended.
func (w *worker) afterStop(ctx context.Context, r futago.RunResult, s *stopping) futago.RunResult {
	if r.End == futago.RunIndeterminate && !s.killed.IsZero() {
		r = futago.RunResult{End: futago.RunSignalled, Signal: "SIGKILL"}
	}
	host, hasFamily := w.host.(familyHost)
	switch err := w.endRemains(ctx, s); {
	case err != nil: // so that no retry starts a second copy unasked
		r = futago.RunResult{End: futago.RunIndeterminate, Detail: r.Detail}
		note(&r, "some of its processes may still run: "+err.Error())
	case s.asked.IsZero():
	case r.End != futago.RunIndeterminate, hasFamily && host.familyGone(ctx):
		note(&r, "it was stopped")
	default:
		note(&r, "the stop is not confirmed, so its processes may still run")
	}
	return r
}

// endRemains ends what a signalled command has left behind, after the rest of its grace.
func (w *worker) endRemains(ctx context.Context, s *stopping) error {
	host, hasFamily := w.host.(familyHost)
	run, open := w.replica.Machine.OpenRun(w.name)
	bySignal := open && run.Stop != nil && w.order.StopCommand == "" && w.order.Task == nil // perhaps of an earlier leader
	if !hasFamily || (!s.reached && !bySignal) {
		return nil
	}
	grace := cmp.Or(w.order.Grace.D(), defaultGrace)
	if !s.asked.IsZero() {
		grace = max(0, grace-time.Since(s.asked))
	}
	ctx, cancel := context.WithTimeout(ctx, grace+2*sshTimeout)
	defer cancel()
	return host.endFamily(ctx, grace)
}

func (w *worker) advance(ctx context.Context, s *stopping) {
	switch o := &w.order; {
	case s.asked.IsZero() && o.StopCommand != "":
		s.asked = time.Now()
		s.command.Go(func() {
			if err := w.host.execute(ctx, o.StopCommand); err != nil && ctx.Err() == nil {
				fmt.Fprintf(w.out.stderr(), "futago: the stop command failed: %v\n", err)
			}
		})
	case s.asked.IsZero():
		s.asked = time.Now()
		s.reached = w.host.signal(ctx, false) == nil // the kill follows anyway
	case o.StopCommand != "" && o.Grace == 0:
	case time.Since(s.asked) < cmp.Or(o.Grace.D(), defaultGrace)+time.Duration(s.failures*s.failures)*time.Second:
	case w.host.signal(ctx, true) == nil:
		s.killed, s.reached = time.Now(), true
	default:
		s.failures++
	}
}
