package watch

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
)

// Managers is the way to them, see package runs.
type Managers interface {
	Send(ctx context.Context, path string, in, out any) error
}

// Options are what New needs.
type Options struct {
	// Dir is the agent's data directory. What is known of files is kept there, so that none
	// is missed while the agent is away.
	Dir      string
	Managers Managers
	Logger   *slog.Logger
}

// Watches looks for all files that the managers have asked for. It is safe for concurrent use.
type Watches struct {
	o    Options
	dir  string
	ctx  context.Context //nolint:containedctx // the life of the agent
	live sync.WaitGroup

	refused atomic.Uint64

	mu       sync.Mutex // guards what follows
	all      map[string]*watcher
	revision string
	checking map[string]bool // by topic, see takeCheck
}

const suffix = ".json"

// formerly is the revision while it is not known what of former orders still counts. No
// manager has it, so each tells the present one, also when there is nothing to look for.
const formerly = "formerly"

// New goes on with the reports that no manager has taken yet. All work ends with ctx, and
// [Watches.Wait] waits for that.
func New(ctx context.Context, o Options) (*Watches, error) {
	w := &Watches{o: o, dir: filepath.Join(o.Dir, "files"), ctx: ctx, all: map[string]*watcher{}, checking: map[string]bool{}}
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return nil, err
	}
	list, err := os.ReadDir(w.dir)
	if err != nil {
		return nil, err
	}
	for _, e := range list {
		if key, ok := strings.CutSuffix(e.Name(), suffix); ok && !strings.HasPrefix(key, ".") {
			w.open(key, futago.FileWatch{})
			w.revision = formerly
		}
	}
	return w, nil
}

// Wait returns when all work has ended.
func (w *Watches) Wait() { w.live.Wait() }

// Revision is that of the order that it goes by.
func (w *Watches) Revision() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.revision
}

// Counts tells how much there is to look for and to report.
type Counts struct {
	Paths int `json:"paths"`
	// Waiting are files that no manager has taken yet, Refused those that none wanted.
	Waiting int    `json:"waiting"`
	Refused uint64 `json:"refused"`
}

// Counts returns the present ones.
func (w *Watches) Counts() Counts {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := Counts{Refused: w.refused.Load()}
	for _, x := range w.all {
		x.mu.Lock()
		if x.looking != nil {
			c.Paths++
		}
		c.Waiting += len(x.state.Found)
		x.mu.Unlock()
	}
	return c
}

// Take takes the orders of a poll, and reports whether there was something new.
func (w *Watches) Take(o futago.AgentOrders) (news bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, t := range o.Topics {
		if t.FileCheck != "" {
			news = w.takeCheck(t) || news
		}
		if t.Watch == nil || t.Watch.Revision == w.revision {
			continue
		}
		wanted := map[string]bool{}
		byRecord := w.byRecord()
		for _, f := range t.Watch.Watches {
			key := keyOf(f)
			x := cmp.Or(w.all[key], byRecord[consumed.Key(f)])
			if x == nil {
				x = w.open(key, f)
			}
			wanted[x.key] = true
			x.look(w, f)
		}
		ended := map[string]bool{} // by path
		for key, x := range w.all {
			if !wanted[key] {
				f, _ := x.watch()
				ended[f.Path] = true
				x.leave()
			}
		}
		for _, x := range w.all {
			f, active := x.watch()
			if active && ended[f.Path] { // it may have inherited that record
				x.reclaim()
			}
		}
		w.revision, news = t.Watch.Revision, true
	}
	return news
}

// keyOf names the state of a new watch. The state keeps that name when the watch is edited.
func keyOf(f futago.FileWatch) string {
	b, _ := json.Marshal(f) // plain fields
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:16])
}

// byRecord indexes the watchers by [consumed.Key]. The caller holds mu.
func (w *Watches) byRecord() map[string]*watcher {
	index := make(map[string]*watcher, len(w.all))
	for _, x := range w.all {
		x.mu.Lock()
		index[consumed.Key(x.state.Watch)] = x
		x.mu.Unlock()
	}
	return index
}
