package safemode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// File holds the evidence, in the data directory.
	File         = "crashes.json"
	recordSuffix = ".work"

	// A process that has run for settleAfter ends the streak, and for forgetAfter all suspicion.
	settleAfter = 10 * time.Minute
	forgetAfter = 24 * time.Hour
	// One in narrowing of the suspects may run at a time.
	narrowing = 8
	// peerGrace delays a suspect's first run.
	peerGrace = 500 * time.Millisecond
	// panicMemory is how long a recovered panic is reported.
	panicMemory = 15 * time.Minute
)

// Guard is one process's safe mode. It is safe for concurrent use. A nil Guard suspends nothing.
type Guard struct {
	path    string
	self    futago.MemberID
	log     *slog.Logger
	started time.Time
	lane    chan struct{} // one element for each suspect that runs

	recorder   atomic.Pointer[recorder] // nil unless a leader has crashed recently
	active     atomic.Pointer[[]Suspension]
	generation atomic.Uint64

	mu       sync.Mutex // guards the rest
	evidence evidence
	suspects map[Object][]Phase // with the phases that each has completed in isolation
	panics   map[string]recovered
}

// Phase is a kind of work on an object.
type Phase int

// The phases.
const (
	Loading Phase = iota
	Running
)

type recovered struct {
	text string
	at   time.Time
}

// Open reads the evidence at path. crash says how the previous process ended, if it crashed
// as leader. A manager must start whatever is wrong with the file, so errors are only logged.
func Open(path string, self futago.MemberID, crash string, log *slog.Logger) *Guard {
	g := &Guard{path: path, self: self, log: log, started: time.Now(), suspects: map[Object][]Phase{}, panics: map[string]recovered{}}
	text, err := os.ReadFile(path) //nolint:gosec // in the data directory
	if err == nil {
		err = json.Unmarshal(text, &g.evidence)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		g.evidence = evidence{}
		log.Warn("cannot read the record of earlier crashes", "err", err)
	}
	if crash != "" {
		work, recorded := readRecord(path + recordSuffix)
		g.evidence.crashed(work, recorded, fmt.Sprintf("manager %s crashed (%s)", self, crash))
		g.save()
	}
	for _, s := range g.evidence.Suspects {
		g.suspects[s.Object] = nil
	}
	g.lane = make(chan struct{}, max(1, len(g.suspects)/narrowing))
	if g.evidence.Streak > 0 || len(g.suspects) > 0 {
		r, err := newRecorder(path + recordSuffix)
		g.recorder.Store(r)
		if err != nil {
			log.Warn("cannot record which objects are at work", "err", err)
		}
	} else {
		_ = os.Remove(path + recordSuffix) // there is usually none
	}
	g.active.Store(new([]Suspension))
	g.publish()
	return g
}

// Close stops recording.
func (g *Guard) Close() error {
	if r := g.recorder.Swap(nil); r != nil {
		return r.file.Close()
	}
	return nil
}

// save writes the evidence. The caller holds mu.
func (g *Guard) save() {
	text, err := json.Marshal(g.evidence)
	if err == nil {
		err = atomicfile.Write(g.path, text, 0o600)
	}
	if err != nil {
		g.log.Warn("cannot write the record of crashes", "err", err)
	}
}

// publish makes the evidence's suspensions the active ones. The caller holds mu.
func (g *Guard) publish() {
	list := merge(g.evidence.Stored, g.evidence.Pending)
	if old := *g.active.Load(); !slices.Equal(old, list) {
		g.active.Store(&list)
		g.generation.Add(1)
		g.log.Warn("safe mode has changed", "suspended", names(list))
	}
}

func names(list []Suspension) (all []string) {
	for _, s := range list {
		all = append(all, s.Object.String())
	}
	return all
}

// Generation rises whenever the suspensions change.
func (g *Guard) Generation() uint64 {
	if g == nil {
		return 0
	}
	return g.generation.Load()
}

// Suspensions returns what is left out now. Callers must not change the list.
func (g *Guard) Suspensions() []Suspension {
	if g == nil {
		return nil
	}
	return *g.active.Load()
}

// Suspended reports whether an object or its task is left out.
func (g *Guard) Suspended(o Object) bool {
	return slices.ContainsFunc(g.Suspensions(), func(s Suspension) bool { return s.Object == o || s.Name == "" && s.Task == o.Task })
}

// Work calls work, which loads or runs an object. A panic suspends the object and is returned
// as an error. After a crash, suspects wait for each other, so that the next one shows which it is.
func (g *Guard) Work(ctx context.Context, o Object, phase Phase, work func()) (err error) {
	if g == nil {
		work()
		return nil
	}
	if r := g.recorder.Load(); r != nil {
		a := activity{Object: o}
		// Loading is sequential, and must not wait for a slow check.
		a.Isolated = g.suspected(o, phase)
		if a.Isolated && phase == Running {
			if err := g.awaitPeer(ctx, o); err != nil {
				return err
			}
			select {
			case g.lane <- struct{}{}:
				defer func() { <-g.lane }()
			case <-ctx.Done():
				return ctx.Err()
			}
			defer g.clear(o, phase)
		}
		r.enter(a)
		defer r.leave(a)
	}
	defer func() {
		if p := recover(); p != nil {
			err = g.logPanic(o.String(), p)
			g.suspend(Suspension{o, fmt.Sprintf("it caused a %v on manager %s", err, g.self)})
		}
	}()
	work()
	return nil
}

// awaitPeer gives the other manager time to store a suspension of a suspect, which saves a crash here.
func (g *Guard) awaitPeer(ctx context.Context, o Object) error {
	select {
	case <-time.After(peerGrace):
	case <-ctx.Done():
		return ctx.Err()
	}
	if g.Suspended(o) {
		return errors.New("safe mode has suspended it")
	}
	return nil
}

func (g *Guard) suspected(o Object, phase Phase) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	completed, found := g.suspects[o]
	return found && !slices.Contains(completed, phase)
}

func (g *Guard) clear(o Object, phase Phase) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.suspects[o] = append(g.suspects[o], phase)
}

func (g *Guard) suspend(s Suspension) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s.Name == "" || g.Suspended(s.Object) { // a built-in object, or a repeat
		return
	}
	if len(g.Suspensions()) >= maxSuspensions {
		s.Object = Object{Task: s.Task}
	}
	g.evidence.Pending = merge(g.evidence.Pending, []Suspension{s})
	g.publish()
}

func (g *Guard) logPanic(what string, p any) error {
	g.log.Error("recovered from a panic", "in", what, "panic", p, "stack", string(debug.Stack()))
	return fmt.Errorf("panic (%.200s)", fmt.Sprint(p))
}

// Recover calls work, which is part of a task, and turns its panic into an error.
func (g *Guard) Recover(task string, work func() error) (err error) {
	if g == nil {
		return work()
	}
	defer func() {
		if p := recover(); p != nil {
			err = g.logPanic(task, p)
			g.mu.Lock()
			defer g.mu.Unlock()
			g.panics[task] = recovered{fmt.Sprintf("task %q of manager %s was restarted after a %v: report this with the output of futago diag", task, g.self, err), time.Now()}
		}
	}()
	return work()
}

// Panics describes the recent panics by task.
func (g *Guard) Panics() map[string]string {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.DeleteFunc(g.panics, func(_ string, r recovered) bool { return time.Since(r.at) > panicMemory })
	all := map[string]string{}
	for task, r := range g.panics {
		all[task] = r.text
	}
	return all
}

// Pending reports whether the log lacks one of this manager's suspensions.
func (g *Guard) Pending() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.evidence.Pending) > 0
}

// Load adopts the log's suspensions.
func (g *Guard) Load(ctx context.Context, r record.Reader) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	stored, _, err := Class.Get(ctx, r, Sequence)
	if err != nil || slices.Equal(stored, g.evidence.Stored) {
		return err
	}
	if len(stored) == 0 { // an operator has acted
		g.evidence.Streak, g.evidence.Tried = 0, nil
	}
	g.evidence.Stored = stored
	g.settle(func(s Suspension) bool { return s.in(stored) })
	g.save()
	g.publish()
	return nil
}

// Store adds this manager's suspensions to the log, and ends those whose objects have changed.
func (g *Guard) Store(ctx context.Context, log record.Log) error {
	g.mu.Lock()
	pending := g.evidence.Pending
	g.mu.Unlock()
	b, errBegin := record.Begin(ctx, log, Sequence)
	stored, _, err := Class.Get(ctx, log, Sequence)
	if err := errors.Join(errBegin, err); err != nil {
		return err
	}
	var list []Suspension
	for _, s := range merge(stored, pending) {
		revision, err := s.current(ctx, log)
		if err != nil {
			return err
		}
		if s.Revision == "" || s.Revision == revision {
			s.Revision = revision
			list = append(list, s)
		}
	}
	if !slices.Equal(list, stored) {
		if err := put(&b, list); err != nil {
			return err
		}
		if err := log.Write(ctx, b); err != nil {
			return err
		}
	}
	// The others stay pending until this replica has them, which may be later than the leader.
	g.mu.Lock()
	defer g.mu.Unlock()
	g.settle(func(s Suspension) bool {
		return slices.Contains(pending, s) && (!s.in(list) || s.in(g.evidence.Stored))
	})
	return nil
}

// settle drops pending suspensions. The caller holds mu.
func (g *Guard) settle(done func(Suspension) bool) {
	if slices.ContainsFunc(g.evidence.Pending, done) {
		g.evidence.Pending = slices.DeleteFunc(slices.Clone(g.evidence.Pending), done)
		g.save()
		g.publish()
	}
}

// End adds the end of all suspensions to a batch of [Sequence], and returns their names.
func (g *Guard) End(ctx context.Context, r record.Reader, b *record.Batch) ([]string, error) {
	stored, _, err := Class.Get(ctx, r, Sequence)
	g.mu.Lock()
	defer g.mu.Unlock()
	resumed := names(merge(stored, g.evidence.Pending))
	g.settle(func(Suspension) bool { return true })
	return resumed, errors.Join(err, put(b, nil))
}

// Age forgets the crashes that this process has outlived.
func (g *Guard) Age() {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch e, up := &g.evidence, time.Since(g.started); {
	case up > settleAfter && e.Streak > 0:
		e.Streak, e.Tried = 0, nil
		g.save()
	case up > forgetAfter && g.recorder.Load() != nil:
		e.Suspects = nil
		g.save()
		if err := errors.Join(g.Close(), os.Remove(g.path+recordSuffix)); err != nil {
			g.log.Warn("cannot remove the record of objects at work", "err", err)
		}
	}
}
