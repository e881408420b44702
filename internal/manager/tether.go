package manager

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/beat"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/runstate"
)

// tether is this manager's end of the link to the controller that started it. It
// carries signs of life and proofs of leadership one way, and the controller's wishes and
// the host's status the other way. A manager never outlives its tether.
type tether struct {
	m    *Manager
	conn *controllerlink.Conn
	kick chan struct{} // the next pulse is due now

	mu     sync.Mutex // guards what follows
	watch  *supervise.Watch
	next   uint64 // id of the next question
	asked  map[uint64]chan controllerlink.Answer
	latest controllerlink.Answer
	// refreshed is when latest was last received or asked for.
	refreshed time.Time
}

func newTether(m *Manager, c *controllerlink.Conn) *tether {
	t := m.cfg.Timing.Timers()
	return &tether{
		m: m, conn: c, kick: make(chan struct{}, 1), watch: supervise.NewWatch(t.Hang, t.Pulse()), asked: map[uint64]chan controllerlink.Answer{},
	}
}

// run serves the link until ctx ends. It returns an error when the controller is gone.
func (t *tether) run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error {
		defer context.AfterFunc(ctx, func() { _ = t.conn.Close() })()
		return t.receive(ctx)
	})
	g.Go(func() error { return t.beat(ctx) })
	g.Go(func() error { return t.showSettings(ctx) })
	g.Go(func() error { t.showSwitches(ctx); return nil })
	return g.Wait()
}

func (t *tether) receive(ctx context.Context) error {
	for {
		msg, err := t.conn.Receive()
		switch {
		case ctx.Err() != nil:
			return nil //nolint:nilerr // the link ends with the manager
		case err != nil:
			return futago.Errorf(futago.CodeUnavailable, "the controller has exited, so its manager exits too").Wrap(err)
		}
		t.take(ctx, msg)
	}
}

// take does what the controller asks for. Nothing here waits for long, for the next
// message may be the more urgent one.
func (t *tether) take(ctx context.Context, msg controllerlink.Message) {
	switch {
	case msg.Beat:
		t.mu.Lock()
		t.watch.Alive(controllerlink.Now())
		t.mu.Unlock()
	case msg.Answer != nil:
		t.mu.Lock()
		t.latest = *msg.Answer
		t.refreshed = time.Now()
		ch := t.asked[msg.Answer.ID]
		delete(t.asked, msg.Answer.ID)
		t.mu.Unlock()
		if ch != nil {
			ch <- *msg.Answer
		}
	case msg.Report != nil:
		t.m.reports.queueReport(*msg.Report)
	case msg.Campaign != nil:
		t.m.tasks.Go(func() {
			t.m.fence.peerDied(ctx, msg.Campaign.Instance)
			t.m.campaign(*msg.Campaign)
		})
	case msg.HandOver != nil:
		t.m.tasks.Go(func() {
			if err := t.m.handOver(ctx, msg.HandOver.Cause, msg.HandOver.Detail); err != nil {
				t.m.log.Warn("the controller requested a switchover", "err", err)
			}
		})
	case msg.Taken != nil:
		t.m.tasks.Go(func() { t.m.addressTaken(*msg.Taken) })
	}
}

// beat sends a pulse now and then, and at once when something has changed.
func (t *tether) beat(ctx context.Context) error {
	interval := t.m.cfg.Timing.Timers().Pulse()
	every := time.NewTimer(beat.Until(interval))
	defer every.Stop()
	var lives chan struct{} // closed at the end of a hang of the controller; nil while it lives
	for {
		pulse := t.m.pulse()
		pulse.Instance = t.m.fence.pulsed(pulse.Leader)
		// A controller that does not read is frozen; the next pulse says all again.
		if err := t.conn.Send(controllerlink.Message{Pulse: pulse}); err != nil && !errors.Is(err, controllerlink.ErrFull) {
			if ctx.Err() != nil {
				return nil //nolint:nilerr // the link ends with the manager
			}
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-every.C:
			every.Reset(beat.Until(pulse.Next(t.m.node.Member, interval)))
			switch hung := t.hung(); {
			case hung && lives == nil:
				back := make(chan struct{})
				lives = back
				t.m.tasks.Go(func() { t.m.abandoned(ctx, back) })
			case !hung && lives != nil:
				close(lives)
				lives = nil
			}
		case <-t.kick:
		}
	}
}

// hung reports whether the controller gives no sign of life.
func (t *tether) hung() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return controllerHangs(t.watch, t.m.cfg.Timing.Timers().Hang, controllerlink.Now(), os.Getppid())
}

// controllerHangs gives more time to a controller that is only waiting for a CPU.
func controllerHangs(w *supervise.Watch, hang time.Duration, now controllerlink.Instant, pid int) bool {
	w.SetLimit(hang)
	if _, silent := w.Hung(now); !silent {
		return false
	}
	w.SetLimit(runstate.Grace * hang)
	_, expired := w.Hung(now)
	return expired || !runstate.Runnable(pid)
}

// now makes the next pulse go out at once.
func (t *tether) now() {
	select {
	case t.kick <- struct{}{}:
	default:
	}
}

// showSettings writes the settings for the controller whenever they have changed.
func (t *tether) showSettings(ctx context.Context) error {
	var shown *futago.IntakeSettings
	for ctx.Err() == nil {
		changed := t.m.changed()
		var s *futago.IntakeSettings
		// Before its database is open and has content, the controller knows more than this process.
		if ses, err := t.m.session(); err == nil && ses.machine.Applied().Index > 0 {
			s = ses.machine.Settings()
		}
		if s != shown && s != nil {
			b, err := json.Marshal(s)
			if err == nil {
				err = atomicfile.Write(t.m.dir.Path(controllerlink.SettingsFile), b, 0o600)
			}
			if err == nil {
				err = t.conn.Send(controllerlink.Message{Settings: &s.Revision})
			}
			if err != nil {
				t.m.log.Warn("the controller does not have the current intake settings", "err", err)
				sleep(ctx, time.Second)
				continue
			}
			shown = s
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
	return nil
}

// showSwitches tells the controller of each change of leadership, those of the last
// hour first: it judges by them whether a failing check may cause another one.
func (t *tether) showSwitches(ctx context.Context) {
	const look, memory = time.Second, time.Hour
	shown := uint64(0) // the term of the last one
	for ; ctx.Err() == nil; nextBeat(ctx, look) {
		s, err := t.m.session()
		if err != nil {
			continue
		}
		list, err := s.store.Switches(ctx, 0, 100)
		if err != nil {
			continue // the database's own trouble is told elsewhere
		}
		for _, w := range slices.Backward(list) {
			ago := t.m.now().Sub(w.At)
			// After a start or a re-election, an unhealthy leader may hand over at once.
			moved := w.From != "" && w.From != w.To
			if !moved || w.Term <= shown || ago > memory {
				continue
			}
			if err := t.conn.Send(controllerlink.Message{Switched: &controllerlink.Switched{At: controllerlink.Now().Before(ago), Cause: w.Cause}}); err != nil {
				break
			}
			shown = w.Term
		}
	}
}

// askLimit bounds the wait for the controller's status: a status without it is
// better than none.
const askLimit = 250 * time.Millisecond

// host asks the controller for its status. The last known one is returned when it
// does not answer soon.
func (t *tether) host() controllerlink.Answer {
	a, _ := t.ask(context.Background(), controllerlink.Ask{}, askLimit)
	return a
}

// lookAtSelf is host after a fresh look at this host's network and name resolution. A look that
// is under way may come first. It reports false if the controller does not answer.
func (t *tether) lookAtSelf() (_ controllerlink.Answer, fresh bool) {
	return t.ask(context.Background(), controllerlink.Ask{Fresh: true}, lookLimit)
}

// lookLimit bounds the wait for a fresh look.
const lookLimit = 2*selfcheck.Timeout + askLimit

// networkFaulty is lookAtSelf for the third vote. Without an answer, the last one counts.
func (t *tether) networkFaulty(ctx context.Context) bool {
	a, _ := t.ask(ctx, controllerlink.Ask{Fresh: true, NetworkOnly: true}, lookLimit)
	return selfcheck.NetworkFails(a.Host.Checks)
}

// networkWasFaulty does not wait: it reads the last answer, and asks for the next.
func (t *tether) networkWasFaulty() bool {
	_ = t.conn.Send(controllerlink.Message{Ask: &controllerlink.Ask{}}) // the next call asks again
	t.mu.Lock()
	defer t.mu.Unlock()
	return selfcheck.NetworkFails(t.latest.Host.Checks)
}

// answerLife is the age from which peerDiskWasFaulty asks the controller again.
const answerLife = 2 * time.Second

// peerDiskWasFaulty does not wait either.
func (t *tether) peerDiskWasFaulty() bool {
	t.mu.Lock()
	faulty := selfcheck.OnlyPeerDiskFails(t.latest.Host)
	stale := time.Since(t.refreshed) > answerLife
	if stale {
		t.refreshed = time.Now()
	}
	t.mu.Unlock()
	if stale {
		_ = t.conn.Send(controllerlink.Message{Ask: &controllerlink.Ask{}}) // a later call asks again
	}
	return faulty
}

func (t *tether) ask(ctx context.Context, q controllerlink.Ask, limit time.Duration) (_ controllerlink.Answer, answered bool) {
	ch := make(chan controllerlink.Answer, 1)
	t.mu.Lock()
	t.next++
	q.ID = t.next
	t.asked[q.ID] = ch
	t.mu.Unlock()
	if err := t.conn.Send(controllerlink.Message{Ask: &q}); err == nil {
		select {
		case a := <-ch:
			return a, true
		case <-time.After(limit):
		case <-ctx.Done():
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.asked, q.ID)
	return t.latest, false
}
