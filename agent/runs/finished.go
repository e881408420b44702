package runs

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/futago/futago/internal/host/atomicfile"
)

const (
	finishedFile = "finished"
	// finishedRuns is how many runs an agent remembers at least.
	finishedRuns = 16384
	digestSize   = 16
)

// finished remembers the runs that this host has executed, because managers that
// were reverted order them again. Its file is a sequence of digests of their
// names. Lookups ignore alignment, so a torn write loses only its own digest.
type finished struct {
	path    string
	mu      sync.Mutex
	digests []byte
}

func digest(run string) []byte {
	sum := sha256.Sum256([]byte(run))
	return sum[:digestSize]
}

func (f *finished) load(dir string) (err error) {
	f.path = filepath.Join(dir, finishedFile)
	if f.digests, err = os.ReadFile(f.path); gone(err) {
		return nil
	}
	return err
}

func (f *finished) has(run string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return bytes.Contains(f.digests, digest(run))
}

func (f *finished) add(run string) error {
	const keep = finishedRuns * digestSize
	f.mu.Lock()
	defer f.mu.Unlock()
	f.digests = append(f.digests, digest(run)...)
	if n := len(f.digests); n == digestSize || n >= 2*keep {
		f.digests = bytes.Clone(f.digests[max(0, n-keep):])
		return atomicfile.Write(f.path, f.digests, 0o600)
	}
	w, err := os.OpenFile(f.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = w.Write(digest(run))
	return errors.Join(err, w.Sync(), w.Close())
}
