package listener

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/wire"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

const (
	// silenceLimit is how long futago-guest may leave heartbeats unanswered.
	silenceLimit = 15 * time.Second
	// pauseLimit is how long a guest may be paused, as for a snapshot, before its monitors fail.
	pauseLimit = 10 * time.Minute
	// retryDelay precedes another attempt to load a plan that the guest lacks, or has failed probes of.
	retryDelay = 15 * time.Second
	// afterPanic is how long messages from before a panic may still be in flight.
	afterPanic   = 3 * time.Second
	lossInterval = 10 * time.Second
	maxExits     = 256

	// own is the probe name of records about the guest itself.
	own = "guest"
)

// session is the connection to one guest. Listener.mu guards its state.
type session struct {
	l             *Listener
	name, channel string
	wake          chan struct{}

	state     wire.State
	answered  time.Time // zero until the first state
	booted    time.Time
	ready     map[string]bool // the probes that have been healthy since the boot
	console   bool
	panicText string
	panicked  time.Time
	paused    time.Time // since when; zero while it runs
	resumed   time.Time

	sent   string // instance and revision of the last plan
	sentAt time.Time

	number        uint64 // of the last record
	records, lost uint64
	announced     uint64 // how much of lost an event has mentioned
	announcedAt   time.Time
	quotas        map[string]*quota
	exits         []exit // those that have arrived on only one path
}

type exit struct {
	probe   string
	pid     int
	console bool
}

func newSession(l *Listener, name, channel string) *session {
	return &session{l: l, name: name, channel: channel, booted: time.Now(), wake: make(chan struct{}, 1), ready: map[string]bool{}, quotas: map[string]*quota{}}
}

func (s *session) locked(f func()) {
	s.l.mu.Lock()
	defer s.l.mu.Unlock()
	f()
}

func (s *session) run(life context.Context, stream io.ReadWriteCloser) {
	ctx, cancel := context.WithCancel(life)
	context.AfterFunc(ctx, func() { stream.Close() })
	var tasks sync.WaitGroup
	tasks.Go(func() { s.request(ctx, stream) })
	tasks.Go(func() {
		for s.readConsole(ctx); sleep.For(ctx, interval); {
			s.readConsole(ctx)
		}
	})
	tasks.Go(func() {
		for again := true; again; again = sleep.For(ctx, interval) {
			_ = s.l.o.Hypervisor.WatchState(ctx, s.name, s.hypervisorSays) // not every guest has this path
			s.pollPause(ctx)
		}
	})
	err := s.read(ctx, stream)
	sleep.For(ctx, 20*time.Millisecond) // a panic that stopped the machine is still on the other sockets
	cancel()
	tasks.Wait()
	s.locked(func() {
		delete(s.l.sessions, s.name)
		if life.Err() == nil {
			s.l.o.Logger.Info("the channel to a guest has closed", "guest", s.name, "err", err)
			s.l.enqueue(s.name, guest.Record{Probe: own, Severity: futago.SeverityWarning, Text: "the guest has stopped or left this host"})
			s.changed()
		}
	})
}

// request sends heartbeats and plans. A guest that does not read blocks only this goroutine.
func (s *session) request(ctx context.Context, w io.Writer) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	_, err := io.WriteString(w, "\n") // ends what an earlier connection left unfinished
	for err == nil {
		var r wire.Request
		s.locked(func() { r.Set = s.due() })
		err = json.NewEncoder(w).Encode(r)
		sleep.For(ctx, readPeriod) // a guest can provoke requests
		select {
		case <-tick.C:
		case <-s.wake:
		case <-ctx.Done():
			return
		}
	}
}

// due returns the plan if the guest should get it now. Until the leader has sent one, the
// guest keeps what it has.
func (s *session) due() *guest.Plan {
	p := s.l.plans[s.name]
	failed := slices.ContainsFunc(s.state.Probes, func(p guest.ProbeStatus) bool { return p.State == guest.Failed })
	if p == nil || s.answered.IsZero() || s.state.Revision == p.Revision && !failed {
		return nil
	}
	if key := s.state.Instance + p.Revision; key != s.sent || time.Since(s.sentAt) > retryDelay {
		s.sent, s.sentAt = key, time.Now()
		return &p.Plan
	}
	return nil
}

func (s *session) read(ctx context.Context, stream io.Reader) error {
	in := &throttle{ctx: ctx, r: stream}
	for lines := wire.NewLines(in, wire.MaxMessage); ctx.Err() == nil; in.spend(lineCost) {
		m, err := wire.ReadMessage(lines)
		if err != nil && !errors.Is(err, wire.ErrMalformed) {
			return err
		}
		s.locked(func() {
			switch {
			case err != nil:
				s.lost++
			case m.State != nil:
				s.setState(m.State)
			default:
				if s.number != 0 && m.Number > s.number {
					s.lost += m.Number - s.number - 1
				}
				s.number = m.Number
				s.record(*m.Record, false)
			}
			s.announceLoss()
		})
	}
	return ctx.Err()
}

func (s *session) readConsole(ctx context.Context) {
	c, err := s.l.o.Hypervisor.Console(ctx, s.name)
	if err != nil {
		return
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	s.locked(func() { s.console = true })
	defer s.locked(func() { s.console = false })
	in := &throttle{ctx: ctx, r: c}
	for lines := wire.NewLines(in, 4<<10); ctx.Err() == nil; in.spend(lineCost) {
		line, err := lines.Next()
		if err != nil && !errors.Is(err, wire.ErrMalformed) {
			return
		}
		if c, ok := wire.ParseConsole(string(line)); ok {
			s.locked(func() { s.consoleLine(c) })
		}
	}
}

func (s *session) consoleLine(c wire.ConsoleLine) {
	service := s.state.Services[c.Name]
	if service != 0 && service != c.PID && c.Panic == "" {
		return // futago-guest reports it if it was the service after all
	}
	if c.Panic != "" {
		s.panic(c.Panic)
	} else if i := slices.IndexFunc(s.state.Probes, func(p guest.ProbeStatus) bool { return p.Revision == c.Revision }); i >= 0 {
		s.record(guest.Exit(s.state.Probes[i].Name, c.Name, c.PID, c.Status), true)
	} else if p := s.l.plans[s.name]; p != nil && p.names[c.Revision] != "" { // user space stopped before this host connected
		s.record(guest.Exit(p.names[c.Revision], c.Name, c.PID, c.Status), true)
	}
}

func (s *session) hypervisorSays(state string) {
	s.l.mu.Lock()
	defer s.l.mu.Unlock()
	switch {
	case state == guest.Panicked:
		s.panic("")
	case state == guest.Paused:
		s.paused = cmp.Or(s.paused, time.Now())
	case !s.paused.IsZero():
		s.paused = time.Time{}
		s.resumed = time.Now()
	}
}

// pollPause asks a hypervisor that sends no events why the guest has fallen silent.
func (s *session) pollPause(ctx context.Context) {
	const every = silenceLimit / 3
	s.l.mu.Lock()
	silence := time.Since(s.answered)
	due := s.excused() || silence > every && silence < 2*silenceLimit
	s.l.mu.Unlock()
	if !due {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, every)
	defer cancel()
	state := guest.Running
	if s.l.o.Hypervisor.Paused(ctx, s.name) {
		state = guest.Paused
	}
	s.hypervisorSays(state)
	<-ctx.Done()
}

// excused reports whether a pause explains the guest's silence.
func (s *session) excused() bool { return !s.paused.IsZero() || time.Since(s.resumed) < silenceLimit }

// panic takes the kernel's message, or "" from the hypervisor, which has no details.
func (s *session) panic(text string) {
	if s.panicText != "" || text == "" && !s.panicked.IsZero() {
		return
	}
	s.panicText, s.panicked = text, time.Now()
	s.emit(guest.Record{Probe: own, Severity: futago.SeverityCritical, Text: s.panicMessage()})
	s.changed()
}

func (s *session) panicMessage() string {
	return cmp.Or(s.panicText, "Kernel panic, reported by the hypervisor")
}

func (s *session) setState(next *wire.State) {
	old, first, now := s.state, s.answered.IsZero(), time.Now()
	rebooted := first || next.Boot != old.Boot
	if rebooted {
		s.booted, s.exits = now.Add(-time.Duration(next.Uptime)*time.Second), nil
		clear(s.ready)
	}
	if rebooted && !first || now.Sub(s.panicked) > afterPanic {
		s.panicText, s.panicked = "", time.Time{}
	}
	if first || next.Instance != old.Instance {
		old.Lost, s.number = 0, 0
		s.emit(guest.Record{Probe: own, Severity: futago.SeverityInfo, Text: "connected over " + s.channel + "; Linux " + next.Kernel})
		signal(s.wake)
	}
	if next.Lost > old.Lost {
		s.lost += next.Lost - old.Lost
	}
	s.state, s.answered = *next, now
	if !rebooted && reflect.DeepEqual(old.Probes, next.Probes) {
		return
	}
	for _, p := range next.Probes {
		if p.State == guest.Loaded && len(p.Missing) == 0 && len(s.ready) < 4*guest.MaxProbes {
			s.ready[p.Name] = true
		}
	}
	s.changed()
}

func (s *session) probe(name string) *guest.ProbeStatus {
	if i := slices.IndexFunc(s.state.Probes, func(p guest.ProbeStatus) bool { return p.Name == name }); i >= 0 {
		return &s.state.Probes[i]
	}
	return nil
}

// record takes a record from the channel or the console.
func (s *session) record(r guest.Record, console bool) {
	if r.PID != 0 {
		if i := slices.Index(s.exits, exit{r.Probe, r.PID, !console}); i >= 0 {
			s.exits = slices.Delete(s.exits, i, i+1)
			return
		}
		s.exits = append(s.exits[max(0, len(s.exits)-maxExits):], exit{r.Probe, r.PID, console})
	}
	s.records++
	for w := range s.l.watches {
		w.record(s, r)
	}
	s.emit(r)
}

// emit queues an event for the leader, within the quota of its probe.
func (s *session) emit(r guest.Record) {
	key := r.Probe
	if p := s.l.plans[s.name]; key != own && (p == nil || !slices.ContainsFunc(p.Probes, func(p guest.Probe) bool { return p.Name == key })) {
		key = "" // all unknown names share one quota
	}
	if s.quotas[key] == nil {
		s.quotas[key] = &quota{}
	}
	if !s.quotas[key].take() || !s.l.enqueue(s.name, r) {
		s.lost++
	}
}

func (s *session) announceLoss() {
	if s.lost == s.announced || time.Since(s.announcedAt) < lossInterval {
		return
	}
	if s.l.enqueue(s.name, guest.Record{Probe: own, Severity: futago.SeverityWarning, Text: fmt.Sprint("records lost: ", s.lost-s.announced)}) {
		s.announced, s.announcedAt = s.lost, time.Now()
	}
}

// changed has the monitors check now.
func (s *session) changed() {
	for w := range s.l.watches {
		if slices.Contains(w.spec.Guests, s.name) {
			w.notify()
		}
	}
}

func (s *session) status() guest.Status {
	st := guest.Status{
		Guest: s.name, State: guest.Running, Channel: s.channel, Kernel: s.state.Kernel, KernelPath: s.console && s.state.KernelPath,
		Records: s.records, Lost: s.lost, Probes: s.state.Probes,
	}
	if p := s.l.plans[s.name]; p != nil {
		st.Revision = p.Revision
	}
	if !s.panicked.IsZero() {
		st.State = guest.Panicked
	} else if time.Since(s.answered) > silenceLimit {
		st.State = guest.Silent
		if s.excused() {
			st.State = guest.Paused
		}
	}
	return st
}
