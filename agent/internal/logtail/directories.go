package logtail

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// maxDirectories limits the matches of the wildcards, on each level.
const maxDirectories = 1000

// directories expands the wildcards in a directory. It returns the part before the first one, and the matches
// below that, each with a separator at its end. With an error, some may be missing.
func directories(pattern string) (base string, below []string, err error) {
	first := strings.IndexAny(pattern, "*?")
	if first < 0 {
		return pattern, []string{""}, nil
	}
	base, _ = filepath.Split(pattern[:first])
	below = []string{""}
	for step := range strings.SplitSeq(strings.TrimRight(filepath.ToSlash(pattern[len(base):]), "/"), "/") {
		var next []string
		for _, dir := range below {
			names, failed := subdirectories(base+dir, step)
			if dir == "" || !errors.Is(failed, fs.ErrNotExist) {
				err = cmp.Or(err, failed)
			}
			for _, name := range names {
				next = append(next, dir+name+string(filepath.Separator))
			}
		}
		if len(next) > maxDirectories {
			return base, nil, fmt.Errorf("%s matches %d directories; the limit is %d", pattern, len(next), maxDirectories)
		}
		below = next
	}
	return base, below, err
}

// subdirectories follows links.
func subdirectories(dir, pattern string) (names []string, _ error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !fits(pattern, e.Name()) {
			continue
		}
		if info, failed := os.Stat(dir + e.Name()); failed == nil && info.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names, err
}
