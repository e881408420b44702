package controller

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/peer"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/runstate"
)

// StartFunc starts a manager process that holds the given end of the control link.
type StartFunc func(end *os.File) (Process, error)

// Process is a manager process, see [supervise.Process].
type Process interface {
	PID() int
	Gone() <-chan struct{}
	Done() <-chan struct{}
	Exit() supervise.Exit
	Kill() error
	Freeze() error
	Stop(ctx context.Context) error
}

var errNoManager = errors.New("the manager process is not running")

// child is the manager process of the moment.
type child struct {
	backoff supervise.Backoff // for run alone

	mu    sync.Mutex           // guards what follows
	conn  *controllerlink.Conn // nil without a process
	watch *supervise.Watch
	// writing and applying see one write, or one change, that does not end.
	writing, applying *supervise.Watch
	beaten            controllerlink.Instant // when the last pulse came in; 0 before the first
	led               controllerlink.Instant // the last heartbeat as leader, kept across restarts
	pulse             controllerlink.Pulse
	hungSince         controllerlink.Instant // of a process that was killed for that
	killed            string                 // why the controller killed it
	drill             string                 // who has ordered its end, to practise
	hasLed            bool                   // the current process
	leaderExit        *supervise.Exit        // of the last process, if it had led and no drill ended it
	crashReport       time.Time              // the time of the crash report that existed at the last start
	status            futago.ProcessStatus

	held    bool               // a process runs, or what it holds is not free yet
	end     context.CancelFunc // ends it in order
	resting bool               // an operator works on the data directory
	look    chan struct{}      // closed and replaced when a person has looked at this host
}

// send sends a message to the manager process.
func (m *child) send(msg controllerlink.Message) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conn == nil {
		return errNoManager
	}
	return m.conn.Send(msg)
}

// began notes a new process, of which one write to the disk may take as long as stall.
func (m *child) began(pid int, conn *controllerlink.Conn, at time.Time, t config.Timers, stall time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.conn, m.pulse, m.killed, m.drill, m.beaten = conn, controllerlink.Pulse{}, "", "", 0
	interval := latePulse(t) / 2 // a watch counts at most two intervals for each check
	m.watch = supervise.NewWatch(startLimit, interval)
	m.writing, m.applying = supervise.NewWatch(stall, interval), supervise.NewWatch(stall, interval)
	m.watch.Alive(controllerlink.Now()) // the others begin with the first pulse: until then nothing is known
	m.status.State, m.status.PID, m.status.StartedAt = futago.ProcessRunning, pid, at.UTC()
}

// beat takes in a pulse and reports whether it is the process's first.
func (m *child) beat(p controllerlink.Pulse) (first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := controllerlink.Now()
	first = m.beaten == 0
	m.watch.Alive(now)
	// What began before the last pulse is what went on then.
	if p.Writing == 0 || p.Writing > m.beaten {
		m.writing.Alive(now)
	}
	if p.Applying == 0 || p.Applying > m.beaten {
		m.applying.Alive(now)
	}
	m.pulse, m.beaten = p, now
	if p.Acting {
		m.led, m.hasLed = now, true
	}
	return first
}

// startLimit is for the first sign of life, before which a manager opens its ports.
const startLimit = time.Minute

// peerRole is what a controller knows of the other manager.
type peerRole int

const (
	noPeer     peerRole = iota // none has joined
	peerIdle                   // it does not lead, or its controller does not answer
	peerLeader                 // its controller says that it leads
)

// limit is how long the process may send no heartbeat. The caller holds mu.
func (m *child) limit(hang time.Duration, other peerRole) time.Duration {
	switch {
	case m.beaten == 0:
		return startLimit
	case m.pulse.Elected != 0:
		return hang
	case other != peerIdle:
		return 20 * hang // nobody waits for it
	default:
		// Nobody leads, perhaps because this one alone could. A new process takes about
		// as long to do so: killing it earlier may cost more than it gains.
		return restartCost * hang
	}
}

// hangs judges whether the process hangs, and notes why it has to be killed. It is called
// once in a pulse's interval; while this process stands still, nothing counts.
func (m *child) hangs(hang time.Duration, other peerRole) bool {
	now := controllerlink.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conn == nil || m.killed != "" {
		return false
	}
	m.watch.SetLimit(m.limit(hang, other))
	if since, hung := m.watch.Hung(now); hung && !m.slow(now, hang, other) {
		m.hungSince, m.killed = since, fmt.Sprintf("it sent no heartbeat for %s", now.Sub(since).Round(time.Millisecond))
		return true
	}
	for _, w := range []struct {
		watch *supervise.Watch
		what  string
	}{{m.writing, "a log write"}, {m.applying, "a database transaction"}} {
		if since, hung := w.watch.Hung(now); hung {
			m.hungSince, m.killed = since, fmt.Sprintf("%s has taken longer than %s: check the disk", w.what, now.Sub(since).Round(time.Second/10))
			return true
		}
	}
	return false
}

// restartCost is about how long a new process needs to lead, in hang timeouts.
const restartCost = runstate.Grace

// slow reports whether a silent leader is only short of CPU time. Sparing it delays no
// failover: Raft elects the standby, and the lease expires, regardless. The caller holds mu.
func (m *child) slow(now controllerlink.Instant, hang time.Duration, other peerRole) bool {
	m.watch.SetLimit(restartCost * hang)
	_, expired := m.watch.Hung(now)
	return other != peerLeader && !expired && runstate.Runnable(m.status.PID)
}

// ending is how a process ended.
type ending struct {
	last     controllerlink.Pulse // before it
	cause    futago.Cause
	how      string
	severity futago.Severity
	fault    controllerlink.Instant // when it stopped working
	drill    bool
}

// ended notes the end of the process.
func (m *child) ended(e supervise.Exit) ending {
	m.mu.Lock()
	defer m.mu.Unlock()
	end := ending{m.pulse, futago.CauseDied, e.String(), futago.SeverityError, e.At, m.drill != ""}
	if m.killed != "" {
		end.cause, end.how, end.fault = futago.CauseHung, m.killed, m.hungSince
	}
	if m.drill != "" {
		end.how, end.severity = fmt.Sprintf("drill by %s: %s", m.drill, end.how), futago.SeverityNotice
	}
	if m.hasLed && m.drill == "" {
		m.leaderExit = &e
	}
	m.conn, m.pulse, m.hasLed = nil, controllerlink.Pulse{}, false
	m.status.State, m.status.PID, m.status.LastExit, m.status.LastCause = futago.ProcessWaiting, 0, end.how, end.cause
	m.status.LastDrill = end.drill
	m.status.Restarts++
	if m.led != 0 {
		m.status.LastLedAt = time.Now().Add(-controllerlink.Now().Sub(m.led)).UTC()
	}
	return end
}

// last returns the newest pulse; the zero one when there is no process.
func (m *child) last() controllerlink.Pulse {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pulse
}

// runs reports whether the process takes part in Raft, and has sent a pulse within a time.
func (m *child) runs(within time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pulse.Term > 0 && controllerlink.Now().Sub(m.beaten) < within
}

// runManager keeps a manager process running until ctx ends.
func (c *Controller) runManager(ctx context.Context) error {
	m := &c.manager
	m.backoff = supervise.DefaultBackoff()
	for {
		started := controllerlink.Now()
		run, end := context.WithCancel(ctx)
		if look := m.begins(end); look != nil {
			end()
			if err := c.awaitPerson(ctx, look); err != nil || ctx.Err() != nil {
				return err
			}
			continue
		}
		err := c.runOnce(run)
		end()
		if m.over() && ctx.Err() == nil {
			c.log.Info("the manager process is paused until the operator's repair is complete", "err", err)
			continue
		}
		if err != nil || ctx.Err() != nil {
			return err
		}
		look := m.looks()
		pause, err := m.backoff.Ended(started, controllerlink.Now())
		if err != nil {
			c.giveUp(err)
			if err := c.awaitPerson(ctx, look); err != nil || ctx.Err() != nil {
				return err
			}
			continue
		}
		select {
		case <-ctx.Done():
			return nil
		case <-look:
			m.backoff.Reset()
		case <-time.After(pause):
		}
	}
}

func (c *Controller) giveUp(why error) {
	c.log.Error("the manager process will not be restarted", "err", why, "action", "fix the cause, then futago recover")
	c.manager.mu.Lock()
	defer c.manager.mu.Unlock()
	c.manager.status.State = futago.ProcessGivenUp
	c.manager.status.LastExit += "; " + why.Error()
}

// stopLimit bounds an orderly end of the manager, which hands leadership over.
const stopLimit = 20 * time.Second

// runOnce runs one manager process to its end.
func (c *Controller) runOnce(ctx context.Context) error {
	conn, end, err := controllerlink.Pair()
	if err != nil {
		return err
	}
	defer conn.Close()
	p, err := c.start(end)
	if err := errors.Join(err, end.Close()); err != nil {
		return err
	}
	c.manager.began(p.PID(), conn, c.now(), c.timers, c.stall())
	var wg sync.WaitGroup
	late := time.NewTimer(c.timers.Pulse())
	defer late.Stop()
	wg.Go(func() { c.listenTo(ctx, p, conn, late) })
	c.await(ctx, p, late)
	c.buried(ctx, p.Exit())
	<-p.Done() // what it still holds, its successor needs
	_ = conn.Close()
	wg.Wait()
	// One that had not begun to heed it dies of the signal itself.
	if e := p.Exit(); ctx.Err() != nil && e.Status != 0 && e.Signal != unix.SIGTERM {
		return fmt.Errorf("the manager process was asked to exit and %s", e)
	}
	return nil
}

// latePulse is the longest pause between two checks of the manager.
func latePulse(t config.Timers) time.Duration { return t.Pulse() * 3 / 2 }

// await returns when no code of the process runs any more.
// Each pulse defers the timer, so it only fires while pulses are missing.
func (c *Controller) await(ctx context.Context, p Process, late *time.Timer) {
	for {
		select {
		case <-p.Gone():
			return
		case <-ctx.Done():
			stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopLimit)
			defer cancel()
			if err := p.Stop(stop); err != nil {
				c.log.Warn("stopping the manager process", "err", err)
			}
			<-p.Gone()
			return
		case <-late.C:
			late.Reset(c.timers.Pulse() / 2)
			c.supervise(p)
		}
	}
}

// supervise sends the manager process a heartbeat, and kills it if it hangs.
func (c *Controller) supervise(p Process) {
	// One that does not read hangs, and is found out below.
	_ = c.manager.send(controllerlink.Message{Beat: true})
	if c.manager.hangs(c.timers.Hang, c.roleOfPeer()) {
		if err := p.Kill(); err != nil {
			c.log.Error("the manager process hangs and cannot be killed", "err", err)
		}
	}
}

func (c *Controller) roleOfPeer() peerRole {
	p := c.peer.Load()
	if p == nil {
		return noPeer
	}
	s, ok := p.State()
	if ok && s.Acting {
		return peerLeader
	}
	return peerIdle
}

// stall is how long one write to the disk may take: as long as the check of the disk
// needs to fail.
func (c *Controller) stall() time.Duration {
	d := c.cfg.Health.Disk
	return max(d.Interval.D()*time.Duration(d.Failures), 2*c.timers.Heartbeat)
}

// buried does what has to be done at once when a manager process is dead: the kernel
// answers nobody for the floating addresses, and the other host hears of it.
func (c *Controller) buried(ctx context.Context, e supervise.Exit) {
	if c.reign != nil {
		c.reign.died()
	}
	end := c.manager.ended(e)
	if ctx.Err() != nil {
		return // it was asked to end, and has handed over
	}
	if other := c.peer.Load(); other != nil {
		o := peer.Obituary{
			Member: c.node.Member, Term: end.last.Term, Led: end.last.Leader == c.node.Member, Cause: end.cause, Detail: end.how, Drill: end.drill, Ago: controllerlink.Now().Sub(end.fault),
			Instance: end.last.Instance,
		}
		if err := other.Tell(ctx, o); err != nil {
			c.log.Warn("cannot report this manager's failure to the other host, which will detect it by timeout", "err", err)
		}
	}
	c.report("manager-ended", end.severity, fmt.Sprintf("the manager process of %s exited: %s", c.node.Member, end.how))
}

// listenTo takes in what a manager process says until its link ends.
func (c *Controller) listenTo(ctx context.Context, p Process, conn *controllerlink.Conn, late *time.Timer) {
	for {
		m, err := conn.Receive()
		if err != nil {
			return
		}
		switch {
		case m.Pulse != nil:
			first := c.manager.beat(*m.Pulse)
			if ctx.Err() == nil { // one that is asked to exit has its own limit
				late.Reset(m.Pulse.Next(c.node.Member, latePulse(c.timers)))
				c.supervise(p)
			}
			if c.reign != nil {
				c.reign.pulse(ctx, *m.Pulse)
			}
			if c.traps != nil {
				c.traps.leads(m.Pulse.Leader)
			}
			if first {
				c.reports.send(c.manager.send)
			}
		case m.Settings != nil:
			c.readSettings()
		case m.Switched != nil:
			c.govern.Lock()
			c.governor.Switched(m.Switched.At, m.Switched.Cause)
			c.govern.Unlock()
		case m.Drill != nil:
			c.drill(p, *m.Drill)
		case m.Ask != nil && m.Ask.Fresh:
			c.tasks.Go(func() { // pulses must not wait for it
				c.lookAtSelf(ctx, m.Ask.NetworkOnly)
				c.reply(conn, m.Ask.ID)
			})
		case m.Ask != nil:
			c.reply(conn, m.Ask.ID)
		}
	}
}

func (c *Controller) reply(conn *controllerlink.Conn, id uint64) {
	a := c.answer()
	a.ID = id
	if err := conn.Send(controllerlink.Message{Answer: &a}); err != nil {
		c.log.Warn("cannot send this host's status to the manager", "err", err)
	}
}

// answer is the status of this host.
func (c *Controller) answer() (a controllerlink.Answer) {
	c.manager.mu.Lock()
	a.Host = futago.HostStatus{StartedAt: c.begun, Process: c.manager.status, LastReset: c.lastReset}
	c.manager.mu.Unlock()
	a.Host.Checks = c.checkStatuses()
	if c.reign != nil {
		a.Host.Addresses = c.reign.addrs.Status()
	}
	if p := c.peer.Load(); p != nil {
		a.Host.Paths = p.Paths()
		s, ok := p.State()
		a.Host.PeerRuns = ok && s.Runs
		if ok {
			a.Host.PeerFailing = slices.Concat(s.Ill, except(c.sharedChecks(), s.Ill))
		}
	}
	if c.intake != nil {
		a.Settings = c.settings.Load().Revision
		st := c.intake.Status()
		a.Spool, a.Receivers, a.Queues = st.Spool, st.Receivers, st.Queues
	}
	a.Queues = append(a.Queues, c.reports.status())
	return a
}
