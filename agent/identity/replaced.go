package identity

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"

	"github.com/futago/futago/internal/host/atomicfile"
)

var errReplaced = errors.New("the host was enrolled again")

// ID is how the managers know the agent.
func (id *Identity) ID() string { return id.agent }

// Replaced reports whether the data directory holds the identity of a later enrolment.
func (id *Identity) Replaced() bool {
	var r record
	b, err := atomicfile.ReadSummed(id.Path())
	return err == nil && json.Unmarshal(b, &r) == nil && r.ID != id.agent
}

// update saves a change, unless that would undo a later enrolment.
func (id *Identity) update() error {
	if id.Replaced() {
		return errReplaced
	}
	return id.save()
}

// Readdressed reports whether another process has added addresses of the managers.
func (id *Identity) Readdressed() bool {
	id.mu.Lock()
	defer id.mu.Unlock()
	var r record
	b, err := atomicfile.ReadSummed(id.Path())
	if err != nil || json.Unmarshal(b, &r) != nil {
		return false
	}
	added := len(r.Managers) - len(id.rec.Managers)
	return added > 0 && slices.Equal(r.Managers[added:], id.rec.Managers)
}

// Path returns the file that stores the identity.
func (id *Identity) Path() string { return filepath.Join(id.dir, file) }
