package batch

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/replica/record"
)

// IgnoredFiles has what arrived while a file trigger was disabled, by trigger. It is also the name of its sequence.
const IgnoredFiles record.Class[Ignored] = "ignored files"

// maxIgnored bounds the names, and so the writes that a disabled trigger causes.
const maxIgnored = 10

// Ignored names the first files that started nothing.
type Ignored struct {
	Files []string `json:"files"`
	// More says that there are others.
	More bool `json:"more,omitempty"`
}

// String lists the files.
func (i *Ignored) String() string {
	if i.More {
		return strings.Join(i.Files, ", ") + ", …"
	}
	return strings.Join(i.Files, ", ")
}

// Add reports whether a file has changed the list.
func (i *Ignored) Add(file string) bool {
	if i.More || slices.Contains(i.Files, file) {
		return false
	}
	i.More = len(i.Files) == maxIgnored
	if !i.More {
		i.Files = append(i.Files, file)
	}
	return true
}
