// Package applyfault describes log entries that make the state machine panic, and stores
// an operator's decision to skip them.
package applyfault

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/futago/futago/internal/host/atomicfile"
)

// Entry identifies a log entry. The digest distinguishes it from those of other histories.
type Entry struct {
	Index  uint64 `json:"index"`
	Digest string `json:"sha256"`
}

// Identify returns the identity of the entry with an index and content.
func Identify(index uint64, data []byte) Entry {
	sum := sha256.Sum256(data)
	return Entry{index, hex.EncodeToString(sum[:])}
}

// PanicError reports an entry that panicked and was rolled back.
type PanicError struct {
	Entry
	What  string `json:"what"` // its type and author
	Value string `json:"value"`
}

func (e *PanicError) Error() string {
	return fmt.Sprintf("log entry %d (%s) caused a panic: %s", e.Index, e.What, e.Value)
}

// Status is what a member reports to the others.
type Status struct {
	Halted  *PanicError `json:"halted,omitempty"`
	Skipped []Entry     `json:"skipped,omitempty"`
}

// Hook lets tests inject a panic. It receives each entry after its writes, before the commit.
var Hook atomic.Pointer[func(data []byte)]

const file = "skipped.json"

// Skipped returns the entries that the member in a data directory skips.
func Skipped(dir string) (list []Entry, err error) {
	b, err := os.ReadFile(filepath.Join(dir, file))
	if err == nil {
		err = json.Unmarshal(b, &list)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s in %s: %w", file, dir, err)
	}
	return list, nil
}

// Skip adds an entry to those that [Skipped] returns.
func Skip(dir string, e Entry) error {
	list, err := Skipped(dir)
	if err != nil || slices.Contains(list, e) {
		return err
	}
	b, err := json.Marshal(append(list, e))
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, file), b, 0o644) // root writes it for the manager's user
}
