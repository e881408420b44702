package watch

import (
	"context"
	"encoding/json"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"time"

	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/text/bytetext"
)

// openFile is a file that has waited too long for its writer, and what the leader has been told of it.
type openFile struct {
	path, told string
	toldAt     time.Time
}

// noteOpenFile takes the restless files of a scan.
func (x *watcher) noteOpenFile(t *Tracker, now time.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.open.path = ""
	for path, r := range t.restless {
		if r.open && now.Sub(r.since) >= consumed.WriterGrace {
			x.open.path = max(x.open.path, path)
		}
	}
	if x.open.path != "" || x.open.told != "" || x.shared.dirty {
		x.tell()
	}
}

// reportOpenFile tells the leader of a file that waits for its writer, if that is due.
func (x *watcher) reportOpenFile(ctx context.Context) {
	x.mu.Lock()
	path := x.open.path
	repeat := path != "" && time.Since(x.open.toldAt) >= consumed.WriterRepeat
	due := x.shared.held && (path != x.open.told || repeat)
	if due {
		x.open.told, x.open.toldAt = path, time.Now()
	}
	x.mu.Unlock()
	if due {
		_ = x.commit(ctx, fileReport{Writer: &consumed.Writer{Path: path}}) // the next one replaces it
	}
}

// reportLeft scans once more for a watch that has ended, and tells the leader which files it has not taken.
func (x *watcher) reportLeft(ctx context.Context) {
	x.mu.Lock()
	due := x.left && x.owesLastScan && x.state.Known != nil
	x.owesLastScan = false
	if !due {
		x.mu.Unlock()
		return
	}
	watch := x.state.Watch
	t := Tracker{Path: filepath.FromSlash(watch.Path), Changed: watch.Changed, Settled: math.MaxInt64, Seen: x.state.clone()}
	unreported := slices.Concat(x.rejected, x.state.Found)
	x.mu.Unlock()

	files := map[string]consumed.File{}
	for _, f := range unreported {
		files[f.Path] = f.stamp().with(f.Identity)
	}
	if _, _, err := t.Look(time.Now()); err != nil {
		x.o.Logger.Warn("cannot scan for files", "trigger", watch.Trigger, "path", watch.Path, "err", err)
	}
	for path, r := range t.restless {
		files[path] = r.stamp.with(t.Identities[path])
	}
	if len(files) == 0 {
		return
	}
	paths := slices.Sorted(maps.Keys(files))
	x.o.Logger.Info("a file watch has ended with unreported files", "trigger", watch.Trigger, "files", paths)
	for _, path := range paths[min(len(paths), consumed.MaxChanges):] {
		delete(files, path)
	}
	_ = x.commit(ctx, fileReport{Left: files}) // a refusal means that the node has moved
}

// overtaken says whether the path of a found file already holds a later arrival. That is checked
// again for each attempt to report the file, because the managers may be away for long.
type overtaken struct {
	watcher *watcher
	file    found
}

// MarshalJSON implements [json.Marshaler].
func (o overtaken) MarshalJSON() ([]byte, error) {
	identity := fileIdentity(bytetext.Decode(o.file.Path))
	x := o.watcher
	x.mu.Lock()
	defer x.mu.Unlock()
	later := slices.ContainsFunc(x.state.Found, func(f found) bool { return f.Path == o.file.Path && f.Number > o.file.Number })
	return json.Marshal(later || replaced(o.file.Identity, identity))
}
