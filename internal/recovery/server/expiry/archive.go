package expiry

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/task"
)

var errArchive = errors.New("the archive cannot be written")

// archive durably writes items as compressed JSON Lines, if the policy has an archive.
// Each file has a unique name, so a retry or another writer never replaces one.
func archive[T any](w *worker, name string, first uint64, items []T) error {
	if w.policy.Archive == "" || len(items) == 0 {
		return nil
	}
	id := task.NewID()
	dir := filepath.Join(w.policy.Archive, w.Env.Now().UTC().Format("2006-01-02"))
	err := makeDir(dir)
	if err == nil {
		err = atomicfile.Fill(filepath.Join(dir, fmt.Sprintf("%s-%016d-%x.jsonl.gz", name, first, id[:4])), 0o640, func(f io.Writer) error {
			z := gzip.NewWriter(f)
			lines := json.NewEncoder(z)
			for i := range items {
				if err := lines.Encode(&items[i]); err != nil {
					return err
				}
			}
			return z.Close()
		})
	}
	if err != nil {
		return futago.Errorf(futago.CodeConflict, "%s are not deleted: %v", name, err).Wrap(errArchive).
			WithAction("make %s a writable directory on manager %s, or remove archive from the retention policy", w.policy.Archive, w.Env.Member)
	}
	return nil
}

// makeDir does not create the parent, whose absence may mean a missing mount.
func makeDir(dir string) error {
	if err := os.Mkdir(dir, 0o750); os.IsExist(err) {
		return nil
	} else if err != nil {
		return err
	}
	parent, err := os.Open(filepath.Dir(dir))
	if err != nil {
		return err
	}
	defer parent.Close()
	return parent.Sync()
}
