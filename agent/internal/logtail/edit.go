package logtail

import (
	"path/filepath"
	"slices"
)

// An edit of the file name pattern is handled like a move: the agent inherits the replicated position.

// covers reports whether a file is a current or rotated one of a path.
func covers(path, name string) bool {
	return roleOf(filepath.Base(path), filepath.Base(name), nil) != renamed
}

// narrowed returns an inherited state without the files that an edit has excluded. If none is left, the monitor starts over.
func (s *State) narrowed(path string) State {
	next := *s
	if !s.Inherits || s.Path == "" || s.Path == path {
		return next
	}
	next.Elsewhere = slices.DeleteFunc(slices.Clone(s.Elsewhere), func(c Cursor) bool { return !covers(path, c.Name) })
	if len(next.Elsewhere) == 0 {
		return State{Epoch: s.Epoch}
	}
	return next
}

// skipAdded starts at the end of the files that an edit has added, as a new monitor does.
func skipAdded(files []*file, formerPath string) {
	if formerPath == "" {
		return
	}
	for _, f := range files {
		if f.cursor == nil && f.role != renamed && !covers(formerPath, f.name) {
			f.cursor = f.end()
		}
	}
}
