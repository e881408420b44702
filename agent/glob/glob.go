// Package glob finds the files that a path on an agent's host stands for: those of jobs and
// of triggers.
package glob

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/futago/futago/agent/internal/filename"
)

// Pattern is a path whose last element may have * and ?.
type Pattern struct {
	Dir, Name string // Dir has a separator at its end
	// Several says that Name has * or ?.
	Several bool
}

// New returns the pattern that a path is.
func New(file string) Pattern {
	dir, name := filepath.Split(filepath.Clean(file))
	return Pattern{dir, name, strings.ContainsAny(name, "*?")}
}

// literally is for what [path.Match] gives a meaning that operators do not expect in a name.
var literally = strings.NewReplacer(`\`, `\\`, `[`, `\[`)

// matches reports whether a name fits. As in a shell, hidden files must be asked for.
func (p Pattern) matches(name string) bool {
	if strings.HasPrefix(name, ".") && !strings.HasPrefix(p.Name, ".") {
		return false
	}
	ok, err := path.Match(literally.Replace(filename.Fold(p.Name)), filename.Fold(name))
	return ok && err == nil
}

// Matches reports whether a file of the pattern's directory fits.
func (p Pattern) Matches(file string) bool { return p.matches(filepath.Base(file)) }

// Files returns what there is, by name; directories do not count. Links are followed. When
// the directory is missing, the error is [fs.ErrNotExist].
func (p Pattern) Files() (map[string]fs.FileInfo, error) {
	names := []string{p.Name}
	if p.Several {
		entries, err := os.ReadDir(p.Dir)
		if err != nil {
			return nil, err
		}
		names = names[:0]
		for _, e := range entries {
			if p.matches(e.Name()) {
				names = append(names, e.Name())
			}
		}
	} else if _, err := os.Stat(p.Dir); err != nil {
		return nil, err
	}
	found := make(map[string]fs.FileInfo, len(names))
	for _, n := range names {
		info, err := os.Stat(p.Dir + n)
		switch {
		case errors.Is(err, fs.ErrNotExist): // or gone meanwhile
		case err != nil:
			return nil, err
		case !info.IsDir():
			found[n] = info
		}
	}
	return found, nil
}
