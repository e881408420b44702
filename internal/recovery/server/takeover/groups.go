package takeover

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/host/atomicfile"
)

const groupsFile = "takeover-groups.json"

// Announce records a takeover for the next leader. It must precede the takeover, because that leader
// would otherwise start what the other host may still run, or has already done.
func Announce(dir string, t groupdef.Takeover) error {
	text, err := json.Marshal(t)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, groupsFile), text, 0o644) // the manager may run as another user
}

// ForGroups returns that record, or the zero value. An unreadable one counts as an unconfirmed takeover.
func ForGroups(dir string) (t groupdef.Takeover) {
	text, err := os.ReadFile(filepath.Join(dir, groupsFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return t
	case err != nil || json.Unmarshal(text, &t) != nil:
		return groupdef.Takeover{ID: rand.Text()}
	}
	return t
}

// ForgetGroups removes that record.
func ForgetGroups(dir string) error {
	if err := os.Remove(filepath.Join(dir, groupsFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
