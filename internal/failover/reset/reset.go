// Package reset keeps the cause of a host's reset across the boot, in a note in the data directory.
package reset

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// File is the name of the note.
const File = "reset.json"

// patience is how long a reset waits for its note. The disk may be the reason for it.
const patience = 100 * time.Millisecond

// Announce writes the note just before a reset. Call withdraw if the reset fails.
func Announce(dir, cause string) (withdraw func()) {
	written := make(chan struct{})
	go func() {
		defer close(written)
		_ = write(dir, futago.HostReset{At: time.Now().UTC(), Cause: cause}) // nothing may prevent the reset
	}()
	select {
	case <-written:
	case <-time.After(patience):
	}
	return func() {
		go func() {
			<-written
			_ = os.Remove(filepath.Join(dir, File)) // it may not have been written
		}()
	}
}

func write(dir string, r futago.HostReset) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, File), data, 0o600)
}

// Return notes that the host is back. It returns the last reset, or the zero value, and whether
// this is the first start since.
func Return(dir string, now time.Time) (last futago.HostReset, news bool, err error) {
	data, err := os.ReadFile(filepath.Join(dir, File))
	if errors.Is(err, fs.ErrNotExist) {
		return last, false, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &last)
	}
	if err != nil || !last.BackAt.IsZero() {
		return last, false, err
	}
	last.BackAt = now
	return last, true, write(dir, last)
}

// Fact describes a reset.
func Fact(host futago.MemberID, r futago.HostReset) *futago.Fact {
	down := max(0, r.BackAt.Sub(r.At)).Round(time.Second)
	return clusterfact.HostReset.New(host, r.At.UTC().Format(time.DateTime), down, fact.Sentence(r.Cause))
}
