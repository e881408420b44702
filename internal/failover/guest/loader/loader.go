// Package loader is the action layer of guest probes inside a guest. It loads the probes
// that the host asks for and sends their records. It never starts a process.
package loader

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/wire"
	"github.com/futago/futago/internal/futago"
)

// queueLength applies to built-in and to other probes separately, so that a busy kprobe
// cannot displace an exit.
const queueLength = 1024

// Loader holds the loaded probes, also between the host's connections.
type Loader struct {
	dir      string
	lock     *os.File
	log      *slog.Logger
	identity wire.State
	tracefs  *tracefs // nil until a probe needs it

	urgent, bulk chan wire.Message
	recheck      chan struct{}
	lost         atomic.Uint64

	// These belong to Serve.
	number   uint64
	revision string
	probes   []*probe
}

// probe is a loaded probe, or one that failed to load.
type probe struct {
	l        *Loader
	status   guest.ProbeStatus
	severity futago.Severity
	queue    chan wire.Message
	undo     []func() error
	readers  sync.WaitGroup
	services services // of a process probe
}

// New locks a state directory and removes what a killed predecessor left in the kernel.
func New(dir string, log *slog.Logger) (*Loader, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	lock, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(errors.New("another futago-guest is running"), lock.Close())
	}
	l := &Loader{
		dir: dir, lock: lock, log: log, recheck: make(chan struct{}, 1),
		urgent: make(chan wire.Message, queueLength), bulk: make(chan wire.Message, queueLength),
		identity: wire.State{Instance: rand.Text(), Boot: readText("/proc/sys/kernel/random/boot_id"), Kernel: readText("/proc/sys/kernel/osrelease")},
	}
	l.removeLeftoverModules()
	return l, nil
}

func readText(path string) string {
	b, _ := os.ReadFile(path) // callers treat a missing file as empty
	return strings.TrimSpace(string(b))
}

// Close unloads all probes.
func (l *Loader) Close() error {
	l.apply(&guest.Plan{})
	return errors.Join(l.tracefs.close(), l.lock.Close())
}

// Serve answers one connection until it fails or ctx is done, and closes it.
func (l *Loader) Serve(ctx context.Context, c io.ReadWriteCloser) error {
	ctx, cancel := context.WithCancelCause(ctx)
	context.AfterFunc(ctx, func() { c.Close() })
	requests := make(chan wire.Request)
	var tasks sync.WaitGroup
	defer tasks.Wait()
	tasks.Go(func() { cancel(l.write(ctx, c)) })
	tasks.Go(func() { cancel(read(ctx, c, requests)) })
	for {
		l.sendState()
		select {
		case r := <-requests:
			if r.Set != nil {
				l.apply(r.Set)
			}
		case <-l.recheck:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func read(ctx context.Context, c io.Reader, requests chan<- wire.Request) error {
	for lines := wire.NewLines(c, wire.MaxRequest); ; {
		line, err := lines.Next()
		if err != nil && !errors.Is(err, wire.ErrMalformed) {
			return err
		}
		var r wire.Request
		if json.Unmarshal(line, &r) != nil { // the host repeats a plan that was cut off
			continue
		}
		select {
		case requests <- r:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// write flushes whenever the queues are empty, so one record waits for nothing and a flood is batched.
func (l *Loader) write(ctx context.Context, c io.Writer) error {
	w := bufio.NewWriterSize(c, 16<<10)
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	err := w.WriteByte('\n') // ends what an earlier instance left unfinished
	for err == nil {
		var m wire.Message
		select {
		case m = <-l.urgent:
		default:
			select {
			case m = <-l.urgent:
			case m = <-l.bulk:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if m.Record != nil {
			l.number++
			m.Number = l.number
		}
		if err = enc.Encode(&m); err == nil && len(l.urgent)+len(l.bulk) == 0 {
			err = w.Flush()
		}
	}
	return err
}

func (l *Loader) sendState() {
	s := l.identity
	s.Revision, s.Lost, s.KernelPath = l.revision, l.lost.Load(), l.tracefs.printsExits()
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &now) // every supported kernel has this clock
	s.Uptime = uint32(now.Sec)
	s.Services = map[string]int{}
	for _, p := range l.probes {
		status := p.status
		status.Missing = p.services.update(s.Services)
		s.Probes = append(s.Probes, status)
	}
	select {
	case l.urgent <- wire.Message{State: &s}:
	default: // the next heartbeat asks again
	}
}

// apply leaves unchanged probes loaded.
func (l *Loader) apply(plan *guest.Plan) {
	next := make([]*probe, len(plan.Probes))
	revisions := make([]string, len(next))
	for i := range next {
		revisions[i] = plan.Probes[i].Revision()
	}
	for _, p := range l.probes {
		if i := slices.Index(revisions, p.status.Revision); i >= 0 && p.status.State == guest.Loaded {
			next[i] = p
		} else {
			p.unload()
		}
	}
	for i := range next {
		if next[i] == nil {
			next[i] = l.load(&plan.Probes[i], revisions[i])
		}
	}
	l.revision, l.probes = plan.Revision, next
}

func (l *Loader) load(def *guest.Probe, revision string) *probe {
	p := &probe{l: l, status: guest.ProbeStatus{Name: def.Name, Revision: revision, State: guest.Loaded}, queue: l.bulk}
	if def.BuiltIn() {
		p.queue = l.urgent
	}
	p.severity, _ = futago.ParseSeverity(cmp.Or(def.Severity, "info")) // Validate checks it
	err := def.Validate()
	switch {
	case err != nil:
	case def.Process != nil:
		err = p.loadProcess(def.Process)
	case def.Network != nil:
		err = p.loadNetwork(def.Network)
	case def.Kprobe != nil:
		err = p.loadKprobe(def.Kprobe)
	case def.Tracepoint != nil:
		err = p.loadTracepoint(def.Tracepoint)
	case def.BPF != nil:
		err = p.loadBPF(def.BPF)
	case def.Module != nil:
		err = p.loadModule(def.Module)
	default:
		err = p.loadLogGroup(def.Type())
	}
	if err != nil {
		p.unload()
		p.status.State, p.status.Error = guest.Failed, guest.Clean(err.Error(), guest.MaxError)
	}
	return p
}

// onUnload registers a step of unloading. The steps run in reverse order.
func (p *probe) onUnload(undo func() error) { p.undo = append(p.undo, undo) }

func (p *probe) unload() {
	for _, undo := range slices.Backward(p.undo) {
		if err := undo(); err != nil {
			p.l.log.Warn("cannot unload a probe completely", "probe", p.status.Name, "err", err)
		}
	}
	p.readers.Wait()
	p.undo = nil
	p.services.watch(nil)
}

func (p *probe) report(severity futago.Severity, text string) {
	p.send(guest.Record{Probe: p.status.Name, Severity: severity, Text: text})
}

func (p *probe) send(r guest.Record) {
	r.Text = guest.Clean(r.Text, guest.MaxText)
	if len(p.queue) >= queueLength/2 {
		runtime.Gosched() // the only processor may not have run the writer yet
	}
	select {
	case p.queue <- wire.Message{Record: &r}:
	default:
		p.l.lost.Add(1)
	}
}
