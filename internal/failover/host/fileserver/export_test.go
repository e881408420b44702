package fileserver

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// crowded bounds the checks of a crowd that are under way at once. More do not make it faster.
const crowded = 16

// Crowd has n monitors look at one target without a pause, so many times together. It
// returns how long that took, how long this process had a processor for it, and what of
// the memory each monitor has.
func Crowd(ctx context.Context, kind Kind, args []string, n, looks int) (took, busy time.Duration, memory uint64, err error) {
	o, err := parse(kind, args)
	if err != nil {
		return 0, 0, 0, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var (
		wg     sync.WaitGroup
		done   atomic.Int64
		room   = make(chan struct{}, crowded)
		full   = make(chan struct{})
		before = used()
		start  = time.Now()
		worked = processorTime()
	)
	for range n {
		t, err := newTarget(ctx, kind, o)
		if err != nil {
			return 0, 0, 0, err
		}
		look := func(ctx context.Context) error {
			select {
			case room <- struct{}{}:
			case <-ctx.Done():
				return ctx.Err()
			}
			defer func() { <-room }()
			err := t.look(ctx)
			if done.Add(1) == int64(looks) {
				close(full)
			}
			return err
		}
		w := watch{look: look, timeout: o.timeout, retries: 1, failed: func(err error, _ int) { cancel(err) }, well: func(int) {}}
		wg.Go(func() { w.run(ctx) })
	}
	select {
	case <-full:
	case <-ctx.Done():
	}
	took, busy = time.Since(start), processorTime()-worked
	memory = (used() - before) / uint64(n)
	err = context.Cause(ctx)
	cancel(nil)
	wg.Wait()
	return took, busy, memory, err
}

// used is what the heap and the stacks take.
func used() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc + m.StackInuse
}

func processorTime() time.Duration {
	var u unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// Churn registers this process and ends that, again and again, and looks whether another
// one is registered meanwhile.
func Churn(dir string, rounds int) error {
	alone := filepath.Join(dir, "alone")
	for range rounds {
		r, other, err := register(dir, "x")
		if err != nil {
			return err
		}
		if other != 0 {
			continue
		}
		f, err := os.OpenFile(alone, os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		if err := errors.Join(f.Close(), os.Remove(alone), r.end()); err != nil {
			return err
		}
	}
	return nil
}
