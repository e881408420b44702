package task

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Pauses between two looks at files.
const (
	// lookAgain is for directories that tell of changes: those on other hosts tell only of
	// what this host does there.
	lookAgain = 5 * time.Second
	// lookOften is for all others.
	lookOften = time.Second
)

// sight is a file as a look has found it.
type sight struct {
	info fs.FileInfo
	// since is when it was first seen as it is.
	since time.Time
	// created and changed tell what has become of it since the first look.
	created, changed bool
}

func (s *sight) same(info fs.FileInfo) bool {
	return s.info.Size() == info.Size() && s.info.ModTime().Equal(info.ModTime())
}

// events tell for each event of a file whether it has happened to one that is there.
var events = map[string]func(*sight) bool{
	"":        func(*sight) bool { return true },
	"exists":  func(*sight) bool { return true },
	"created": func(s *sight) bool { return s.created },
	"changed": func(s *sight) bool { return s.changed },
	"deleted": func(*sight) bool { return false },
}

// errLate is why a wait ends that had its time.
var errLate = errors.New("it timed out")

// await waits for a file: 0, or 1 when its time is up.
func await(ctx context.Context, f *futago.JobFile, e Env) (int, error) {
	if err := whole("path", f.Path); err != nil {
		return Failed, err
	}
	if f.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, f.Timeout.D(), errLate)
		defer cancel()
	}
	p := newPattern(f.Path, e)
	w := newWatch()
	defer w.close()
	var last map[string]*sight // nil before the first look
	for {
		pause := lookOften
		if w.add(p.Dir) { // before the look: nothing is lost between the two
			pause = lookAgain
		}
		born := w.made()
		files, err := p.files()
		if err != nil {
			return Failed, explain(err, "the files cannot be checked")
		}
		now := time.Now()
		seen := look(last, files, born, now)
		name, rest := happened(f, last, seen, now)
		if name != "" {
			fmt.Fprintln(e.Stdout, p.Dir+name)
			return 0, nil
		}
		last = seen
		if rest > 0 {
			pause = min(pause, rest)
		}
		if err := w.wait(ctx, pause); err != nil {
			if errors.Is(err, errLate) {
				return 1, fmt.Errorf("no matching file event within %s", f.Timeout.D())
			}
			return Failed, err
		}
	}
}

// look compares what there is with the last look, since which files were made under the
// names born.
func look(last map[string]*sight, files map[string]fs.FileInfo, born map[string]bool, now time.Time) map[string]*sight {
	seen := make(map[string]*sight, len(files))
	for name, info := range files {
		s := &sight{info: info, since: now}
		switch before := last[name]; {
		case last == nil:
		case before == nil || born[name] || !os.SameFile(before.info, info):
			s.created, s.changed = true, true
		case before.same(info):
			s = before
		default:
			s.created, s.changed = before.created, true
		}
		seen[name] = s
	}
	return seen
}

// happened returns the first file by name to which it has happened, or how long to wait for
// one that has not settled yet, 0 when there is none.
func happened(f *futago.JobFile, last, seen map[string]*sight, now time.Time) (name string, rest time.Duration) {
	if f.Event == "deleted" {
		for _, name := range slices.Sorted(maps.Keys(last)) {
			if seen[name] == nil {
				return name, 0
			}
		}
		return "", 0
	}
	for _, name := range slices.Sorted(maps.Keys(seen)) {
		s := seen[name]
		if !events[f.Event](s) {
			continue
		}
		left := s.since.Add(f.Settled.D()).Sub(now)
		if left <= 0 {
			return name, 0
		}
		if rest == 0 || left < rest {
			rest = left
		}
	}
	return "", rest
}
