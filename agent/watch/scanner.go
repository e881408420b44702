package watch

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/futago/futago/agent/glob"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/text/bytetext"
)

func (s Stamp) with(identity string) consumed.File {
	return consumed.File{Size: s.Size, ModTime: s.ModTime, Identity: identity}
}

// alike reports whether a file is a recorded one as another host sees it. A replicated directory
// keeps only sizes and times. Where changes do not count, a file may also have grown.
func alike(recorded, f consumed.File, changesCount bool) bool {
	before, _, _ := strings.Cut(recorded.Identity, " ")
	now, _, known := strings.Cut(f.Identity, " ")
	unchanged := recorded.Size == f.Size && recorded.ModTime == f.ModTime
	return unchanged || !changesCount && known && before == now
}

// scanner is a tracker that leaves out what the node's other hosts have consumed.
type scanner struct {
	*Tracker
	watcher   *watcher
	takeovers int // that the tracker reflects
	skipped   consumed.Skipped
}

func (s *scanner) scan(ctx context.Context, now time.Time) error {
	x := s.watcher
	x.mu.Lock()
	if s.takeovers != x.shared.takeovers {
		s.takeovers = x.shared.takeovers
		s.Seen = x.state.clone()
	}
	inherits := x.state.Inherits
	edit := x.state.Edit
	moves := x.state.Epoch > 1
	loaded := x.shared.files != nil
	x.mu.Unlock()
	if moves && !loaded {
		return nil
	}
	s.skipped = consumed.Skipped{}
	s.handled = func(path string, f consumed.File, mounted bool) bool {
		return predates(path, edit) || moves && s.handledBefore(path, f, inherits || mounted)
	}
	files, news, err := s.Look(now)
	if err != nil {
		return err
	}
	x.noteOpenFile(s.Tracker, now)
	if news || inherits || edit.Former != "" {
		return x.note(ctx, s, files)
	}
	return nil
}

// handledBefore compares a file with the record. After the first scan of a directory this host
// sees each arrival itself, so only the very same version is left out: a share may list it late.
func (s *scanner) handledBefore(path string, f consumed.File, first bool) bool {
	x := s.watcher
	x.mu.Lock()
	recorded, known := x.shared.files[path]
	since := x.shared.since
	edit := x.shared.edit
	x.mu.Unlock()
	if !first {
		return known && recorded == f
	}
	if known && alike(recorded, f, s.Changed) {
		return true
	}
	if !arrivedBefore(path, since) && !predates(path, edit) {
		return false
	}
	s.skipped.Count++
	s.skipped.Example = path
	return true
}

// predates reports whether a file was already there when an edit made it match.
func predates(path string, edit consumed.Edit) bool {
	if edit.Former == "" || glob.New(edit.Former).Matches(bytetext.Decode(path)) {
		return false
	}
	return arrivedBefore(path, edit.At)
}

func arrivedBefore(path string, limit time.Time) bool {
	info, err := os.Stat(bytetext.Decode(path))
	return err == nil && arrivedAt(info).Before(limit)
}
