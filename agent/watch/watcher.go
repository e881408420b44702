package watch

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/run/consumed"
)

// watcher is one path on one node.
type watcher struct {
	o    Options
	key  string
	path string        // of its state
	news chan struct{} // there may be something to send, or nothing more to look for

	mu      sync.Mutex // guards what follows
	state   state
	looking context.CancelFunc // nil while nobody looks
	left    bool               // nobody wants it any more
	shared  shared
	open    openFile
	// owesLastScan is set from the end of the watch until [watcher.reportLeft].
	owesLastScan bool
	// rejected are the reports that the managers have refused since they last took one.
	rejected []found
}

// state is what the disk has of it: which files are known, and what no manager has taken.
type state struct {
	Watch   futago.FileWatch `json:"watch"`
	Journal string           `json:"journal"`
	Last    uint64           `json:"last"`
	Seen
	Found []found `json:"found,omitempty"`
	// Epoch is that of the last claim of the node's record.
	Epoch uint64 `json:"epoch,omitempty"`
	// Inherits says that the record came from another host, and no scan has been compared with it.
	Inherits bool `json:"inherits,omitempty"`
	// Edit is set until the first scan with a new pattern.
	Edit consumed.Edit `json:"edit,omitzero"`
	// Skipped is still to be reported.
	Skipped consumed.Skipped `json:"skipped,omitzero"`
}

// found is a file that is to be reported.
type found struct {
	futago.FileFound
	At       time.Time `json:"at"`
	Identity string    `json:"identity,omitempty"`
}

// report has its age worked out anew for each try.
type report found

// MarshalJSON implements [json.Marshaler].
func (r report) MarshalJSON() ([]byte, error) {
	f := r.FileFound
	f.Age = futago.Duration(max(0, time.Since(r.At)))
	return json.Marshal(f)
}

// open takes up what is on the disk. The caller holds mu, or is New.
func (w *Watches) open(key string, f futago.FileWatch) *watcher {
	x := &watcher{o: w.o, key: key, path: filepath.Join(w.dir, key+suffix), news: make(chan struct{}, 1)}
	b, err := atomicfile.ReadSummed(x.path)
	if err == nil {
		err = json.Unmarshal(b, &x.state)
	}
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			w.o.Logger.Error("the file watch state was lost; existing files will not be reported", "path", f.Path, "err", err)
		}
		x.state = state{Watch: f, Journal: rand.Text()}
	}
	w.all[key] = x
	w.live.Go(func() { x.send(w) })
	x.tell()
	return x
}

func (x *watcher) tell() {
	select {
	case x.news <- struct{}{}:
	default:
	}
}

// look begins to look, unless it does. After an edit it continues with the known files.
func (x *watcher) look(w *Watches, f futago.FileWatch) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.looking != nil {
		if x.state.Watch == f {
			return
		}
		x.looking()
	}
	if x.state.Watch.Path != f.Path {
		x.state.Edit = consumed.Edit{Former: cmp.Or(x.state.Edit.Former, x.state.Watch.Path), At: time.Now()}
	}
	if x.left && x.state.Epoch == 0 { // what came meanwhile is not for it
		x.state.Seen = Seen{}
	}
	x.left = false
	x.shared.release(0)
	x.tell()
	x.state.Watch = f
	ctx, stop := context.WithCancel(w.ctx)
	x.looking = stop
	w.live.Go(func() { x.follow(ctx) })
}

// leave has it look no more. What it has found is still reported.
func (x *watcher) leave() {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.looking != nil {
		x.looking()
		x.looking = nil
	}
	x.owesLastScan = x.owesLastScan || !x.left
	x.left = true
	x.tell()
}

// reclaim has the watcher read its record again.
func (x *watcher) reclaim() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.shared.release(0)
	x.tell()
}

// Bounds of the time between two looks, which take a small part of it at the most.
const (
	leastPause = 200 * time.Millisecond
	mostPause  = 5 * time.Second
	lookShare  = 20
)

// follow looks for files until ctx ends.
func (x *watcher) follow(ctx context.Context) {
	x.mu.Lock()
	f := x.state.Watch
	t := &Tracker{Path: filepath.FromSlash(f.Path), Changed: f.Changed, Settled: f.Settled.D(), Seen: x.state.clone()}
	s := &scanner{Tracker: t, watcher: x, takeovers: x.shared.takeovers}
	x.mu.Unlock()
	var said string
	for ctx.Err() == nil {
		began := time.Now()
		err := s.scan(ctx, began)
		if text := problem(err); text != said {
			if said = text; err != nil {
				x.o.Logger.Warn("cannot scan for files", "trigger", f.Trigger, "path", f.Path, "err", err)
			}
		}
		pause := max(min(max(f.Settled.D()/2, leastPause), mostPause), lookShare*time.Since(began))
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

func problem(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// maxWaiting is for how many files of one path the managers may be behind. Others are found later.
const maxWaiting = 1000

// note keeps what a look has found, and has it sent then. What cannot be kept now is found
// again by the next look.
func (x *watcher) note(ctx context.Context, t *scanner, files map[string]Stamp) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if ctx.Err() != nil || t.takeovers != x.shared.takeovers {
		return nil // somebody else may look already
	}
	paths := slices.Sorted(maps.Keys(files))
	room := maxWaiting - len(x.state.Found)
	if room <= 0 && len(paths) > 0 {
		t.Seen = x.state.clone()
		return futago.Errorf(futago.CodeUnavailable, "no manager has accepted the last %d file reports; further files wait", maxWaiting)
	}
	next := x.state
	next.Seen, next.Found = t.clone(), slices.Clone(next.Found)
	next.Inherits = false
	next.Edit = consumed.Edit{}
	next.Skipped = consumed.Skipped{Count: next.Skipped.Count + t.skipped.Count, Example: cmp.Or(next.Skipped.Example, t.skipped.Example)}
	x.shared.scanned(x.state.Seen, t.Seen)
	for i, path := range paths {
		if i >= room {
			if delete(next.Known, path); x.state.Known[path] != (Stamp{}) {
				next.Known[path], next.Identities[path] = x.state.Known[path], x.state.Identities[path]
			}
			continue
		}
		next.Last++
		next.Found = append(next.Found, found{At: time.Now(), Identity: t.Identities[path], FileFound: futago.FileFound{
			Trigger: next.Watch.Trigger, Facility: next.Watch.Facility, Journal: next.Journal, Number: next.Last,
			Path: path, Size: files[path].Size, ModTime: time.Unix(0, files[path].ModTime).UTC(),
		}})
	}
	err := x.keep(next)
	t.Seen = x.state.clone()
	x.tell()
	return err
}

// keep writes a state down and makes it the present one. The caller holds mu.
func (x *watcher) keep(s state) error {
	b, err := json.Marshal(s)
	if err == nil {
		err = atomicfile.WriteSummed(x.path, b, 0o600)
	}
	if err == nil {
		x.state = s
	}
	return err
}

// keepEach is how often the disk hears of what was reported while there is more. All that still waits is
// written each time.
const keepEach = time.Second

// send reports what was found, one after another, until ctx ends or nobody wants it any more.
func (x *watcher) send(w *Watches) {
	var kept time.Time
	for w.ctx.Err() == nil {
		retry := x.claim(w.ctx)
		x.reportOpenFile(w.ctx)
		x.reportLeft(w.ctx)
		x.share(w.ctx)
		waiting := x.reportable()
		if len(waiting) == 0 {
			if w.remove(x) {
				return
			}
			select {
			case <-x.news:
				continue
			case <-retry:
				continue
			case <-w.ctx.Done():
				return
			}
		}
		err := x.reportFile(w.ctx, waiting[0])
		if w.ctx.Err() != nil || errors.Is(err, errSuperseded) {
			continue
		}
		if err != nil {
			w.refused.Add(1)
			x.o.Logger.Warn("the managers rejected a file report", "trigger", waiting[0].Trigger, "path", waiting[0].Path, "err", err)
		}
		x.mu.Lock()
		x.state.Found = x.state.Found[1:]
		if err == nil {
			x.rejected = nil
		} else if len(x.rejected) < maxWaiting {
			x.rejected = append(x.rejected, waiting[0])
		}
		x.shared.dirty = true // it may have changed while it waited
		if len(x.state.Found) == 0 || time.Since(kept) >= keepEach {
			if err := x.keep(x.state); err != nil { // should it be sent again, the managers know its number
				x.o.Logger.Warn("cannot save the file watch state", "path", x.path, "err", err)
			}
			kept = time.Now()
		}
		x.mu.Unlock()
	}
}

// remove forgets a watcher that nobody wants any more, and reports whether it did.
func (w *Watches) remove(x *watcher) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.left || x.owesLastScan || len(x.state.Found) > 0 {
		return false
	}
	delete(w.all, x.key)
	if err := os.Remove(x.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		x.o.Logger.Warn("cannot remove an old file watch state", "err", err)
	}
	return true
}
