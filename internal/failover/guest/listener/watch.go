package listener

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
)

const (
	defaultBootTimeout = 3 * time.Minute
	// failureHold is how long a record keeps a monitor failing, unless its guest reboots.
	failureHold = time.Minute
)

type contextKey struct{}

// Attach returns a context in which [NewWatch] finds the listener.
func (l *Listener) Attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, contextKey{}, l)
}

// Watch is a failover group's monitor. It works without a leader.
type Watch struct {
	l      *Listener // nil if the process has none
	spec   futago.MonitorGuestProbe
	notify func()
	failed map[string]failure // by guest
}

type failure struct {
	record guest.Record
	at     time.Time
	boot   string
}

// NewWatch follows records until ctx is done. It calls notify, which must not block, when
// the result of Check may have changed.
func NewWatch(ctx context.Context, spec futago.MonitorGuestProbe, notify func()) *Watch {
	l, _ := ctx.Value(contextKey{}).(*Listener)
	w := &Watch{l: l, spec: spec, notify: notify, failed: map[string]failure{}}
	if l == nil {
		return w
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.watches[w] = true
	context.AfterFunc(ctx, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.watches, w)
	})
	return w
}

func (w *Watch) record(s *session, r guest.Record) {
	if r.Severity <= futago.SeverityError && slices.Contains(w.spec.Guests, s.name) && slices.Contains(w.spec.Probes, r.Probe) {
		w.failed[s.name] = failure{r, time.Now(), s.state.Boot}
		w.notify()
	}
}

// Check returns nil if one of the guests runs on this host, and all that do are healthy.
func (w *Watch) Check() error {
	if w.l == nil {
		return futago.Errorf(futago.CodeInvalid, "this process does not listen to guests")
	}
	found, err := w.check()
	if !found { // it may have just started
		w.l.scan()
		found, err = w.check()
	}
	if !found {
		return futago.Errorf(futago.CodeUnavailable, "guest %s is not running on this host", strings.Join(w.spec.Guests, " or ")).
			WithAction("start it with the devices that futago guest devices prints")
	}
	return err
}

func (w *Watch) check() (found bool, err error) {
	w.l.mu.Lock()
	defer w.l.mu.Unlock()
	for _, name := range w.spec.Guests {
		if s := w.l.sessions[name]; s != nil {
			if problem := w.problem(s); problem != "" {
				return true, futago.Errorf(futago.CodeUnavailable, "guest %s: %s", name, problem).WithAction("see futago probe events %s", name)
			}
			found = true
		}
	}
	return found, nil
}

func (w *Watch) problem(s *session) string {
	booting := time.Since(s.booted) < cmp.Or(w.spec.BootTimeout.D(), defaultBootTimeout)
	switch f := w.failed[s.name]; {
	case !s.panicked.IsZero():
		return s.panicMessage()
	case time.Since(f.at) < failureHold && f.boot == s.state.Boot:
		return f.record.Text
	case s.answered.IsZero() && booting:
		return ""
	case !s.paused.IsZero() && time.Since(s.paused) > pauseLimit:
		return "it has been paused for too long"
	case time.Since(s.answered) > silenceLimit && !s.excused():
		return "futago-guest does not answer"
	}
	for _, name := range w.spec.Probes {
		p, plan := s.probe(name), s.l.plans[s.name]
		restoring := s.state.Revision == "" && (plan == nil || s.sent != s.state.Instance+plan.Revision || time.Since(s.sentAt) < retryDelay)
		switch {
		case booting && !s.ready[name], restoring:
		case p == nil:
			return "probe " + name + " is not loaded"
		case p.State == guest.Failed:
			return "probe " + name + " is not loaded: " + p.Error
		case len(p.Missing) > 0:
			return p.Details()
		}
	}
	return ""
}
