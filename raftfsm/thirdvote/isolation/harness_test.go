package isolation

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

const heartbeat = 500 * time.Millisecond

// site is two hosts, and the network between them and to the outside.
type site struct {
	t    testing.TB
	sw   rules.Switches
	pace time.Duration // the managers' heartbeat

	mu       sync.Mutex // guards what follows, and the hosts
	hosts    map[futago.MemberID]*host
	cut      bool          // nothing passes between the hosts
	floating bool          // somebody else has the floating address
	delay    time.Duration // of each message
}

type host struct {
	s    *site
	id   futago.MemberID
	path string
	disk *atomicfile.Disk
	sync atomic.Pointer[func(*os.File) error] // what the disk does in place of a flush
	reg  *Register                            // nil: no manager runs
	done func()                               // ends its steward
	off  bool                                 // the host does not answer either
	cut  bool                                 // cut off from everything

	hooks  rule.Hooks
	paused atomic.Int64 // nanoseconds that its clocks have skipped
	faulty atomic.Bool  // its own network
}

// newSite makes two hosts without copies; their managers run.
func newSite(t testing.TB, sw rules.Switches) *site { return newSlowSite(t, sw, heartbeat) }

// newSlowSite is newSite for a test whose time is real.
func newSlowSite(t testing.TB, sw rules.Switches, pace time.Duration) *site {
	t.Helper()
	s := &site{t: t, sw: sw, pace: pace, hosts: map[futago.MemberID]*host{}}
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		h := &host{s: s, id: id, path: filepath.Join(t.TempDir(), FileName), disk: atomicfile.OS()}
		h.disk.Sync = func(f *os.File) error {
			if sync := h.sync.Load(); sync != nil {
				return (*sync)(f)
			}
			return f.Sync()
		}
		s.hosts[id] = h
	}
	for _, h := range s.hosts {
		h.start()
	}
	t.Cleanup(func() {
		for _, h := range s.hosts {
			h.stop()
		}
	})
	return s
}

// found is a site with a first record, and what it is.
func found(t testing.TB, sw rules.Switches) (s *site, a, b *host, rec register.Record) {
	t.Helper()
	s = newSite(t, sw)
	a, b = s.hosts[futago.MemberA], s.hosts[futago.MemberB]
	rec, err := a.Create(t.Context(), registertest.First())
	if err != nil {
		t.Fatal(err)
	}
	b.reads(rec)
	return s, a, b, rec
}

func (h *host) start() {
	h.s.t.Helper()
	r, err := New(Options{
		Path: h.path, Self: h.id, Peer: link{h}, Surroundings: view{h}, Heartbeat: h.s.pace, disk: h.disk, switches: h.s.sw,
	})
	if err != nil {
		h.s.t.Fatal(err)
	}
	r.now = func() time.Time { return time.Now().Add(time.Duration(h.paused.Load())) }
	r.UseFencing(h.hooks)
	ctx, cancel := context.WithCancel(context.Background())
	var steward sync.WaitGroup
	steward.Go(func() { // which reads at least so often
		for ctx.Err() == nil {
			one, cancel := context.WithTimeout(ctx, heartbeat/2)
			_, _ = r.Read(one)
			cancel()
			select {
			case <-time.After(heartbeat / 2):
			case <-ctx.Done():
			}
		}
	})
	h.s.change(func() { h.reg, h.off, h.done = r, false, func() { cancel(); steward.Wait() } })
}

// stop kills the manager; its host answers on.
func (h *host) stop() {
	var r *Register
	h.s.change(func() { r, h.reg = h.reg, nil })
	if r != nil {
		h.done()
		_ = r.Close()
	}
}

func (s *site) change(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// lag is how long a message takes.
func (s *site) lag() (d time.Duration) {
	s.change(func() { d = s.delay })
	return d
}

// peer is the other host's manager, nil if none runs; sees is whether messages pass.
func (h *host) peer() (r *Register, up, sees bool) {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	p := h.s.hosts[h.id.Peer()]
	return p.reg, !p.off, !h.s.cut && !h.cut && !p.cut && !p.off
}

var errNobody = errors.New("connection refused")

// link is a host's way to the other one.
type link struct{ h *host }

func (l link) Exchange(ctx context.Context, q Request) (Answer, error) {
	pass := func() (*Register, error) {
		select {
		case <-time.After(l.h.s.lag()):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		r, _, sees := l.h.peer()
		if !sees {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		if r == nil {
			return nil, errNobody
		}
		return r, nil
	}
	r, err := pass()
	if err != nil {
		return Answer{}, err
	}
	a, err := r.Serve(context.WithoutCancel(ctx), written(l.h.s.t, q))
	if err != nil {
		return a, err
	}
	a = written(l.h.s.t, a)
	again, err := pass()
	if err == nil && again != r {
		err = errNobody
	}
	return a, err
}

// written is what becomes of a message on its way.
func written[T any](t testing.TB, v T) (read T) {
	b, err := json.Marshal(v)
	if err == nil {
		err = json.Unmarshal(b, &read)
	}
	if err != nil {
		t.Error(err)
	}
	return read
}

// view is what there is to be seen from a host.
type view struct{ h *host }

func (v view) Around(ctx context.Context) (Presence, bool) {
	v.h.s.mu.Lock()
	floating := v.h.s.floating && !v.h.cut
	v.h.s.mu.Unlock()
	r, _, sees := v.h.peer()
	switch {
	case !sees:
		<-ctx.Done()
		return Silent, floating
	case r == nil:
		return Stopped, floating
	default:
		return Present, floating
	}
}

func (v view) Outside(ctx context.Context) error {
	v.h.s.mu.Lock()
	cut := v.h.cut
	v.h.s.mu.Unlock()
	if !cut {
		return nil
	}
	<-ctx.Done()
	return errors.New("0 of 1 targets answer")
}

// The host as a register, whoever runs there.

func (h *host) now() *Register {
	time.Sleep(h.s.lag())
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	return h.reg
}

func (h *host) Read(ctx context.Context) (register.Record, error) {
	if r := h.now(); r != nil {
		ctx, cancel := context.WithTimeout(ctx, heartbeat/2) // as the voter does
		defer cancel()
		return r.Read(ctx)
	}
	return register.Record{}, register.ErrUnavailable
}

func (h *host) CompareAndSet(ctx context.Context, old, next register.Record) (register.Record, error) {
	if r := h.now(); r != nil {
		ctx, cancel := context.WithTimeout(ctx, heartbeat)
		defer cancel()
		return r.CompareAndSet(ctx, old, next)
	}
	return register.Record{}, register.ErrUnavailable
}

func (h *host) Create(ctx context.Context, first register.Record) (register.Record, error) {
	return h.now().Create(ctx, first)
}

// reads reads a record, sooner or later.
func (h *host) reads(want register.Record) {
	h.s.t.Helper()
	var got register.Record
	var err error
	for range 20 {
		if got, err = h.Read(h.s.t.Context()); err == nil && got == want {
			return
		}
		time.Sleep(heartbeat / 4)
	}
	h.s.t.Fatalf("%s reads %v, %v, not %v", h.id, got, err, want)
}

// writes writes over a record, sooner or later, and returns how long it took.
func (h *host) writes(old register.Record) (register.Record, time.Duration) {
	h.s.t.Helper()
	began := time.Now()
	next := registertest.After(old)
	var err error
	for range 20 {
		var got register.Record
		if got, err = h.CompareAndSet(h.s.t.Context(), old, next); err == nil {
			return got, time.Since(began)
		}
		time.Sleep(heartbeat / 4)
	}
	h.s.t.Fatalf("%s does not write: %v", h.id, err)
	return next, 0
}

// refuses tries for a long time to read and to write.
func (h *host) refuses(old register.Record, why rules.Reason) {
	h.s.t.Helper()
	var err error
	for range 20 {
		var got register.Record
		if got, err = h.Read(h.s.t.Context()); err == nil {
			h.s.t.Fatalf("%s reads %v", h.id, got)
		}
		registertest.WantKind(h.s.t, "read", err, register.ErrUnavailable)
		if _, err := h.CompareAndSet(h.s.t.Context(), old, registertest.After(old)); err == nil {
			h.s.t.Fatalf("%s writes", h.id)
		}
		time.Sleep(heartbeat / 4)
	}
	if err == nil || !contains(err, string(why)) {
		h.s.t.Errorf("%s says %v, not why: %s", h.id, err, why)
	}
}

// standing is what a host's disk says.
func (h *host) standing() rules.Standing {
	h.s.t.Helper()
	c, err := openCell(h.path, h.disk, time.Now)
	if err != nil {
		h.s.t.Fatal(err)
	}
	return c.peek().Standing
}

// bubble runs a test whose time passes only while everybody waits.
func bubble(t *testing.T, f func(t *testing.T)) {
	t.Helper()
	synctest.Test(t, f)
}

func remove(t testing.TB, path string) {
	t.Helper()
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
}
