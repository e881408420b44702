package health_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
)

var errBad = errors.New("bad")

// run starts a checker in a synctest bubble. The returned function ends it and
// waits; it may be called twice.
func run(t *testing.T, o health.Options) (*health.Checker, func()) {
	t.Helper()
	h := health.New(o)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		h.Run(ctx)
	}()
	stop := func() {
		cancel()
		<-done
	}
	t.Cleanup(stop)
	return h, stop
}

// recorder keeps changes of state as lines like "3s disk failing".
type recorder struct {
	start time.Time
	mu    sync.Mutex
	lines []string
}

func record() *recorder { return &recorder{start: time.Now()} }

func (r *recorder) changed(s futago.CheckStatus) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, fmt.Sprintf("%s %s %s", time.Since(r.start), s.Name, s.State))
}

func (r *recorder) expect(t *testing.T, want ...string) {
	t.Helper()
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	if diff := cmp.Diff(want, r.lines); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

// script is a look with a result for each call: 'x' is a failure. The last one stays.
func script(s string) func(context.Context) error {
	calls := 0
	return func(context.Context) error {
		r := s[min(calls, len(s)-1)]
		calls++
		if r == 'x' {
			return errBad
		}
		return nil
	}
}

func TestChecker_EqualResultsInARow_ChangeTheState(t *testing.T) {
	for _, tc := range []struct {
		name, looks string
		failures    int
		want        []string
	}{
		{"well from the start", "....", 3, []string{"2s disk ok"}},
		{"failing from the start", "xxxx", 3, []string{"2s disk failing"}},
		{"no three in a row", "xx.xx.x.xx.", 3, []string{"12s disk ok"}},
		{"one by one", "x.x", 1, []string{"0s disk failing", "1s disk ok", "2s disk failing"}},
		{"both ways", "..xx..", 2, []string{"1s disk ok", "3s disk failing", "5s disk ok"}},
		{"a failure among successes", "...xx.xx....", 3, []string{"2s disk ok"}},
		{"a success among failures", "xxx..x..x..x..xx...", 3, []string{"2s disk failing", "18s disk ok"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := record()
				run(t, health.Options{
					Checks:  []health.Check{{Name: "disk", Interval: time.Second, Failures: tc.failures, Look: script(tc.looks)}},
					Changed: r.changed,
				})
				time.Sleep(20 * time.Second)
				r.expect(t, tc.want...)
			})
		})
	}
}

// What a host sees in the moment after a pause is seen once, not twice.
func TestChecker_LongLook_NextOneWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, first := record(), true
		look := func(context.Context) error {
			if first {
				first = false
				time.Sleep(900 * time.Millisecond)
			}
			return errBad
		}
		run(t, health.Options{
			Checks:  []health.Check{{Name: "disk", Interval: time.Second, Timeout: 10 * time.Second, Failures: 2, Look: look}},
			Changed: r.changed,
		})
		time.Sleep(5 * time.Second)
		r.expect(t, "1.4s disk failing")
	})
}

func TestChecker_Statuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		h, _ := run(t, health.Options{Checks: []health.Check{
			{Name: "disk", Interval: time.Second, Failures: 2, Switch: true, Look: script("..xx..x")},
			{Name: "off", Look: script("x")},
			{Name: "clock", Interval: 8 * time.Second, Failures: 2, Look: script(".")},
		}})
		at := func(d time.Duration) time.Time { return start.Add(d) }
		clock := futago.CheckStatus{Name: "clock", State: futago.CheckUnknown, At: at(500 * time.Millisecond)}
		for _, want := range []futago.CheckStatus{
			{Name: "disk", State: futago.CheckUnknown, At: at(0), Switch: true},
			{Name: "disk", State: futago.CheckOK, Since: at(time.Second), At: at(time.Second), Switch: true},
			{Name: "disk", State: futago.CheckOK, Since: at(time.Second), At: at(2 * time.Second), Detail: "bad", Switch: true},
			{Name: "disk", State: futago.CheckFailing, Since: at(3 * time.Second), At: at(3 * time.Second), Detail: "bad", Switch: true},
			{Name: "disk", State: futago.CheckFailing, Since: at(3 * time.Second), At: at(4 * time.Second), Detail: "bad", Switch: true},
			{Name: "disk", State: futago.CheckOK, Since: at(5 * time.Second), At: at(5 * time.Second), Switch: true},
		} {
			time.Sleep(600 * time.Millisecond) // between two looks
			if diff := cmp.Diff([]futago.CheckStatus{want, clock}, h.Statuses()); diff != "" {
				t.Errorf("after %s (-want +got):\n%s", time.Since(start), diff)
			}
			time.Sleep(400 * time.Millisecond)
		}
	})
}

// hung is a look that ignores its context until it is let go.
type hung struct {
	release    chan struct{}
	calls, now atomic.Int32
}

func (l *hung) look(context.Context) error {
	l.calls.Add(1)
	l.now.Add(1)
	defer l.now.Add(-1)
	<-l.release
	return nil
}

func TestChecker_LookThatHangs_CountsAndIsAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &hung{release: make(chan struct{})}
		r := record()
		h, _ := run(t, health.Options{
			Checks: []health.Check{
				{Name: "disk", Interval: time.Second, Failures: 3, Look: disk.look},
				{Name: "link", Interval: time.Second, Failures: 3, Look: script(".......x")},
			},
			Changed: r.changed,
		})
		time.Sleep(10*time.Second + time.Millisecond)
		r.expect(t, "2.5s link ok", "3s disk failing", "9.5s link failing") // the other one goes on
		if n := disk.calls.Load(); n != 1 {
			t.Errorf("%d looks at a disk that hangs", n)
		}
		if s := h.Statuses()[0]; s.Detail != "no answer for 10s" || !s.At.Equal(r.start.Add(10*time.Second)) {
			t.Errorf("status %+v", s)
		}
		close(disk.release)
		time.Sleep(3 * time.Second)
		// What came after its time is no success; three new looks are.
		r.expect(t, "2.5s link ok", "3s disk failing", "9.5s link failing", "13s disk ok")
		if n := disk.calls.Load(); n != 4 {
			t.Errorf("%d looks, want 4", n)
		}
	})
}

func TestChecker_LookThatHeedsItsContext_SpeaksForItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := record()
		h, _ := run(t, health.Options{
			Checks: []health.Check{{Name: "outside", Interval: time.Second, Timeout: 400 * time.Millisecond, Look: func(ctx context.Context) error {
				<-ctx.Done()
				return errors.New("192.0.2.1 did not answer")
			}}},
			Changed: r.changed,
		})
		time.Sleep(500 * time.Millisecond)
		r.expect(t, "360ms outside failing")
		if s := h.Statuses()[0]; s.Detail != "192.0.2.1 did not answer" {
			t.Errorf("detail %q", s.Detail)
		}
	})
}

func TestChecker_SilentServer_FailsWithTheBeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := record()
		run(t, health.Options{
			Checks: []health.Check{{Name: "share", Interval: time.Second, Failures: 3, Look: func(ctx context.Context) error {
				<-ctx.Done()
				return ctx.Err()
			}}},
			Changed: r.changed,
		})
		time.Sleep(5 * time.Second)
		r.expect(t, "2.9s share failing")
	})
}

func TestChecker_TimeoutLongerThanInterval_IsLeftToTheLook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var starts []time.Duration
		r := record()
		run(t, health.Options{
			Checks: []health.Check{{Name: "slow", Interval: time.Second, Timeout: 5 * time.Second, Look: func(context.Context) error {
				starts = append(starts, time.Since(r.start))
				time.Sleep(2500 * time.Millisecond)
				return nil
			}}},
			Changed: r.changed,
		})
		time.Sleep(8700 * time.Millisecond)
		r.expect(t, "2.5s slow ok")
		if diff := cmp.Diff([]time.Duration{0, 3 * time.Second, 6 * time.Second}, starts); diff != "" {
			t.Errorf("looks began (-want +got):\n%s", diff)
		}
	})
}

func TestChecker_FirstLooks_AreSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var mu sync.Mutex
		first := map[string]time.Duration{}
		var checks []health.Check
		for i, interval := range []time.Duration{time.Second, time.Hour, 100 * time.Millisecond, time.Second} {
			name := string(rune('a' + i))
			checks = append(checks, health.Check{Name: name, Interval: interval, Look: func(context.Context) error {
				mu.Lock()
				defer mu.Unlock()
				if _, ok := first[name]; !ok {
					first[name] = time.Since(start)
				}
				return nil
			}})
		}
		run(t, health.Options{Checks: checks})
		time.Sleep(2 * time.Second)
		mu.Lock()
		defer mu.Unlock()
		want := map[string]time.Duration{"a": 0, "b": 250 * time.Millisecond, "c": 50 * time.Millisecond, "d": 750 * time.Millisecond}
		if diff := cmp.Diff(want, first); diff != "" {
			t.Errorf("first looks (-want +got):\n%s", diff)
		}
	})
}

func TestChecker_Push(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := record()
		h, _ := run(t, health.Options{
			Checks:  []health.Check{{Name: "link", Interval: time.Second, Failures: 3, Look: script(".")}},
			Changed: r.changed,
		})
		time.Sleep(2200 * time.Millisecond)
		h.Push("address", errBad) // there is no such check
		h.Push("link", nil)
		r.expect(t, "2s link ok")
		h.Push("link", errBad)
		r.expect(t, "2s link ok", "2.2s link failing") // one event is enough
		time.Sleep(300 * time.Millisecond)
		h.Push("link", nil) // and is one of three successes
		time.Sleep(time.Minute)
		r.expect(t, "2s link ok", "2.2s link failing", "4s link ok")
	})
}

func TestChecker_Push_OvertakesTheLookUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := record()
		h, _ := run(t, health.Options{
			Checks: []health.Check{{Name: "link", Interval: time.Second, Look: func(context.Context) error {
				time.Sleep(500 * time.Millisecond)
				return nil
			}}},
			Changed: r.changed,
		})
		time.Sleep(1200 * time.Millisecond)
		h.Push("link", errBad)
		time.Sleep(2400 * time.Millisecond)
		r.expect(t, "500ms link ok", "1.2s link failing", "2.5s link ok") // not at 1.5s
	})
}

func TestChecker_Changed_MayTakeItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := record()
		var h *health.Checker
		var inside atomic.Int32
		h = health.New(health.Options{
			Checks: []health.Check{
				{Name: "a", Interval: time.Second, Look: script(".x.x.")},
				{Name: "b", Interval: time.Second, Look: script("x.x.x")},
			},
			Changed: func(s futago.CheckStatus) {
				if inside.Add(1) != 1 {
					t.Error("two calls at a time")
				}
				defer inside.Add(-1)
				time.Sleep(3 * time.Second)
				if n := len(h.Statuses()); n != 2 {
					t.Errorf("%d statuses", n)
				}
				r.changed(s)
			},
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		h.Run(ctx)
		r.expect(t,
			"3s a ok", "6s b failing", "9s a failing", "12s b ok", "15s a ok",
			"18s b failing", "21s a failing", "24s b ok", "27s a ok", "30s b failing")
	})
}

func TestChecker_LookThatPanics_IsAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _ := run(t, health.Options{Checks: []health.Check{
			{Name: "smb", Interval: time.Second, Failures: 2, Look: func(context.Context) error { panic("index out of range") }},
		}})
		time.Sleep(1500 * time.Millisecond)
		if s := h.Statuses()[0]; s.State != futago.CheckFailing || !strings.Contains(s.Detail, "index out of range") {
			t.Errorf("status %+v", s)
		}
	})
}

func TestChecker_End(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &hung{release: make(chan struct{})}
		var polite atomic.Bool
		r := record()
		_, stop := run(t, health.Options{
			Checks: []health.Check{
				{Name: "disk", Interval: time.Hour, Look: disk.look},
				{Name: "outside", Interval: time.Hour, Look: func(ctx context.Context) error {
					<-ctx.Done()
					time.Sleep(50 * time.Millisecond)
					polite.Store(true)
					return ctx.Err()
				}},
			},
			Changed: r.changed,
		})
		time.Sleep(time.Minute)
		begin := time.Now()
		stop()
		if took := time.Since(begin); took != 100*time.Millisecond {
			t.Errorf("the end took %s", took)
		}
		if !polite.Load() {
			t.Error("Run returned before a look that heeds its context")
		}
		r.expect(t) // to be called off is no failure
		if disk.now.Load() != 1 {
			t.Error("no look hung")
		}
		close(disk.release)
	})
}

// slowToEnd is a context that ends while somebody is about to wait for it: the
// look that is under way has returned by then.
type slowToEnd struct {
	context.Context
	end     context.CancelFunc
	looking *atomic.Bool
}

func (c slowToEnd) Done() <-chan struct{} {
	time.Sleep(time.Millisecond)
	if c.looking.CompareAndSwap(true, false) {
		c.end()
		time.Sleep(time.Second)
	}
	return c.Context.Done()
}

func TestChecker_LookThatWasCalledOff_IsNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for range 50 { // what of the two is seen first is a matter of chance
			inner, cancel := context.WithCancel(t.Context())
			ctx := slowToEnd{inner, cancel, new(atomic.Bool)}
			h := health.New(health.Options{
				Checks: []health.Check{{Name: "outside", Interval: time.Hour, Look: func(look context.Context) error {
					ctx.looking.Store(true)
					<-look.Done()
					return look.Err()
				}}},
			})
			h.Run(ctx)
			if s := h.Statuses()[0]; !s.At.IsZero() {
				t.Fatalf("status %+v", s)
			}
		}
	})
}

func TestChecker_OneSuccess_IsEnough(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := record()
		run(t, health.Options{
			Checks:  []health.Check{{Name: "share", Interval: time.Second, Failures: 3, Successes: 1, Look: script("xx.xxx.")}},
			Changed: r.changed,
		})
		time.Sleep(10 * time.Second)
		r.expect(t, "2s share ok", "5s share failing", "6s share ok")
	})
}

// A look that an event asks for comes at once, counts once, and is not lost in one that is
// under way.
func TestChecker_LookNow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := record()
		var ill atomic.Bool
		look := func(context.Context) error {
			defer time.Sleep(time.Second)
			if ill.Load() {
				return errBad
			}
			return nil
		}
		h, _ := run(t, health.Options{
			Checks:  []health.Check{{Name: "process", Interval: time.Hour, Failures: 2, Successes: 1, Look: look}},
			Changed: r.changed,
		})
		time.Sleep(time.Minute)
		h.LookNow("process")
		time.Sleep(time.Second / 2)
		ill.Store(true) // the look under way has not seen it
		h.LookNow("process")
		h.LookNow("process")
		h.LookNow("another")
		time.Sleep(time.Minute)
		r.expect(t, "1s process ok")
		h.LookNow("process")
		time.Sleep(time.Minute)
		r.expect(t, "1s process ok", "2m1.5s process failing")
	})
}
