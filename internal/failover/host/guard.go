package host

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

// guardian keeps the guard running while groups do.
type guardian struct {
	dir     string
	command func() *exec.Cmd
	log     *repeats
	mu      sync.Mutex
}

// keep starts the guard when it has ended. It does not wait for that, which may take long on a
// sick disk, and the host must go on to report.
func (g *guardian) keep(workers *sync.WaitGroup) {
	if g.command == nil || !g.mu.TryLock() { // somebody is about it
		return
	}
	workers.Go(func() {
		defer g.mu.Unlock()
		if err := g.start(); err != nil {
			g.log.error("the guard is not running, so only this process can stop the groups", "err", err)
		}
	})
}

// ensure starts the guard unless it runs. Nothing is started without one. It stops waiting when
// ctx ends, because a start that outlasts the lease resets the host.
func (g *guardian) ensure(ctx context.Context, workers *sync.WaitGroup) error {
	if g.command == nil {
		return nil
	}
	started := make(chan error, 1)
	workers.Go(func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		if ctx.Err() == nil {
			started <- g.start()
		}
	})
	select {
	case err := <-started:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// start returns when a guard runs. The caller holds mu.
func (g *guardian) start() error {
	if g.runs() {
		return nil
	}
	cmd := g.command()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return futago.Errorf(futago.CodeInternal, "the process that stops the groups when this one cannot").Wrap(err).WithAction("reinstall Futago on this host")
	}
	end := make(chan error, 1)
	go func() { end <- cmd.Wait() }()
	for late, poll := time.After(guardTime), firstLook; ; poll = min(poll+poll/4, slowestPoll) {
		select {
		case err := <-end:
			if g.runs() { // another one was faster
				return nil
			}
			return futago.Errorf(futago.CodeInternal, "the guard of the groups exited immediately").Wrap(err).WithAction("see journalctl -u futago-groups")
		case <-late:
			if g.runs() { // this process was the slow one
				return nil
			}
			return futago.Errorf(futago.CodeUnavailable, "the guard of the groups did not start within %s", guardTime).WithAction("check this host's load and disk")
		case <-time.After(poll):
			if g.runs() {
				return nil
			}
		}
	}
}

// guardTime is how long a guard may take to begin.
const (
	guardTime = 10 * time.Second
	firstLook = 5 * time.Millisecond
	// slowestPoll leaves a busy host's CPU to the starting guard.
	slowestPoll = 200 * time.Millisecond
)

// runs reports whether a guard has its lock.
func (g *guardian) runs() bool { return locked(g.dir, guardName) }

// reaction is how long after the end of a tenure the process that runs the groups may take to
// show that it stops them: a fifth of the shortest of the groups' times, at most this.
const reaction = time.Second

// Guard waits beside a [Host] until nothing runs any more, and returns then. When the tenure has
// ended and nobody stops the groups, because the process was killed and not started again, or
// does not go on, it does that itself.
func Guard(ctx context.Context, o Options) error {
	o.defaults()
	j := journal{dir: o.Dir}
	for {
		lock, err := take(o.Dir, guardName)
		if err != nil {
			return err
		}
		err = errors.Join(guard(ctx, &o, &j), lock.Close())
		if err != nil || ctx.Err() != nil {
			return err
		}
		// Something may have been started in the belief that this one stays.
		if all, _, err := j.read(); err != nil || len(all) == 0 {
			return err
		}
	}
}

func guard(ctx context.Context, o *Options, j *journal) error {
	log := newRepeats(o.Logger)
	var known []entry // from the last journal that could be read
	leased := false   // the kernel ends all that runs
	for ctx.Err() == nil {
		all, _, err := j.read()
		switch {
		case err != nil && known == nil:
			return err
		case err != nil: // what it has said before counts on, but for the time
			log.error("the journal of the groups cannot be read", "err", err)
			leased = false
			if t, err := j.tenure(); err == nil {
				for i := range known {
					known[i].lease = cmp.Or(t.Leases[known[i].Order.Group.Name], known[i].lease)
				}
			}
		case len(all) == 0:
			return nil
		default:
			known = all
			leased = !slices.ContainsFunc(all, func(e entry) bool { return !e.Leased && !e.lease.Endless() })
		}
		until, within := grant.Never, known[0].Within.D() // the first end of a lease, and the shortest time to stop
		for i := range known {
			until = min(until, known[i].lease.End())
			within = min(within, known[i].Within.D())
		}
		patience := min(reaction, within/5)
		now := o.Now().After(o.Slept())
		if late := until.After(patience); now < late {
			sleep.For(ctx, min(late.Sub(now), reaction)) // a release or another group can bring that forward
			continue
		}
		// Without a note nobody shows that he acts.
		if t, err := j.tenure(); err == nil && locked(o.Dir, lockName) && t.Stopping > now.Before(patience) {
			sleep.For(ctx, patience/2)
			continue
		}
		if err := takeOver(ctx, *o, log); err != nil {
			log.error("the groups cannot be taken over", "err", err)
			if s, _ := stageAt(until, now, within); s == fencing && !leased {
				_ = o.reset("the managers are unreachable, and no process can stop the groups", until.After(within).Sub(now), log) // it says so
			}
		}
		sleep.For(ctx, lockPause)
	}
	return nil
}

// lockPause is the pause between two tries to take a journal over.
const lockPause = 20 * time.Millisecond

// takeOver stops the groups in place of the process that should.
func takeOver(ctx context.Context, o Options, log *repeats) error {
	if locked(o.Dir, lockName) {
		id, err := holder(o.Dir, lockName)
		if err != nil {
			return err
		}
		log.error("killing the group process, which did not stop its groups in time", "pid", id.PID)
		if id.Alive() {
			if err := unix.Kill(id.PID, unix.SIGKILL); err != nil && !errors.Is(err, unix.ESRCH) {
				return err
			}
		}
	}
	o.Leader, o.Guard = nil, nil
	h, err := New(o)
	for end := o.Now().After(reaction); futago.CodeOf(err) == futago.CodeConflict && o.Now() < end; h, err = New(o) {
		sleep.For(ctx, lockPause)
	}
	if futago.CodeOf(err) == futago.CodeConflict {
		return nil // another one was started meanwhile, and acts
	}
	if err != nil {
		return err
	}
	log.error("the managers are unreachable; the guard is stopping the groups")
	h.guarding = true
	h.depart()
	run, stop := context.WithCancel(ctx)
	end := make(chan error, 1)
	go func() { end <- h.Run(run) }()
	err = h.Leave(ctx)
	stop()
	return errors.Join(err, <-end, h.Close())
}
