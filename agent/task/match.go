package task

import (
	"errors"
	"io/fs"

	"github.com/futago/futago/agent/glob"
)

// pattern is a path whose last element may have * and ?.
type pattern struct{ glob.Pattern }

func newPattern(file string, e Env) pattern {
	p := pattern{glob.New(file)}
	p.Several = p.Several && !e.LiteralPath
	return p
}

// files returns what there is, by name. A directory that is missing has no files.
func (p *pattern) files() (map[string]fs.FileInfo, error) {
	found, err := p.Files()
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return found, err
}
