package watch

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/text/bytetext"
)

// unsettled is what the last scan has seen of the files on their way, and what the leader has been told.
// The leader starts no earlier arrival at such a path.
type unsettled struct {
	paths []string
	open  string // see [consumed.Unsettled]
	fresh bool   // a scan has followed the last report

	told     map[string]bool
	toldOpen bool
	toldAt   time.Time
}

// forget notes that the leader has taken a file, and so no longer lists its path.
func (u *unsettled) forget(path string) {
	delete(u.told, path)
	u.paths = slices.DeleteFunc(u.paths, func(p string) bool { return p == path })
}

// maxUnsettledBytes keeps the paths of a report within its limit, also if JSON escapes some.
const maxUnsettledBytes = consumed.MaxReportBytes / 4

// noteUnsettled takes the restless files of a scan, and those that it has found.
func (x *watcher) noteUnsettled(t *Tracker, found []string, now time.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	u := &x.unsettled
	u.paths, u.open, u.fresh = append(found, slices.Sorted(maps.Keys(t.restless))...), "", true
	for _, path := range u.paths {
		r := t.restless[path]
		if u.open == "" && r.open && now.Sub(r.since) >= consumed.WriterGrace {
			u.open = path
		}
	}
	if len(u.paths)+len(u.told) > 0 || u.toldOpen || x.shared.dirty {
		x.tell()
	}
}

// unsettledReport returns what the leader should be told now, or nil.
func (x *watcher) unsettledReport() *consumed.Unsettled {
	x.mu.Lock()
	defer x.mu.Unlock()
	u := &x.unsettled
	if !u.fresh || !x.shared.held {
		return nil
	}
	u.fresh = false
	all := slices.Clone(u.paths)
	for _, f := range x.state.Found {
		all = append(all, f.Path)
	}
	r, paths, size := &consumed.Unsettled{Open: u.open, Closed: u.toldOpen && u.open == ""}, map[string]bool{}, 0
	for _, path := range all {
		size += len(path)
		if !paths[path] && len(paths) < consumed.MaxUnsettled && size <= maxUnsettledBytes {
			paths[path] = true
			r.Paths = append(r.Paths, path)
		}
	}
	same := maps.Equal(paths, u.told) && u.toldOpen == (u.open != "")
	if same && (len(paths) == 0 || time.Since(u.toldAt) < consumed.UnsettledRepeat) {
		return nil
	}
	u.told, u.toldOpen, u.toldAt = paths, u.open != "", time.Now()
	return r
}

// reportUnsettled tells the leader of the files on their way, if that is due.
func (x *watcher) reportUnsettled(ctx context.Context) {
	r := x.unsettledReport()
	if r != nil {
		_ = x.commit(ctx, fileReport{Report: consumed.Report{Unsettled: r}}) // the next one replaces it
	}
}

// overtaken says whether the path of a found file already holds a later arrival. That is checked
// anew for each attempt to report the file, because the managers may be away for long.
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
