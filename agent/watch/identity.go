package watch

import (
	"strings"

	"github.com/futago/futago/internal/text/bytetext"
)

// replaced compares two results of fileIdentity, which are "FILE CHANGE-TIME" or empty. Both
// parts must differ: a write changes only the time, and some shares renumber untouched files.
func replaced(before, now string) bool {
	oldFile, oldTime, known := strings.Cut(before, " ")
	newFile, newTime, exists := strings.Cut(now, " ")
	return known && exists && oldFile != newFile && oldTime != newTime
}

// forgetReplaced forgets known files whose name now belongs to another file, so that
// the new one is an arrival. It reports whether Seen needs saving.
func (t *Tracker) forgetReplaced(files map[string]Stamp) (changed bool) {
	identities := make(map[string]string, len(files))
	for path := range files {
		before, now := t.Identities[path], fileIdentity(bytetext.Decode(path))
		if now == "" { // removed since the listing
			now = before
		}
		if _, known := t.Known[path]; known && now != before {
			changed = true
		}
		if replaced(before, now) {
			delete(t.Known, path)
			delete(t.restless, path)
		}
		identities[path] = now
	}
	t.Identities = identities
	return changed
}
