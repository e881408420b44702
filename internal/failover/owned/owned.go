// Package owned lets futago-groups tell the agent on its host which units and mounts belong to
// failover groups. Those come and go with their group, which also raises their alerts.
package owned

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"github.com/futago/futago/internal/host/atomicfile"
)

const (
	// DefaultDir is the run directory of futago-groups, unless its configuration names another.
	DefaultDir = "/run/futago-groups"
	fileName   = "owned.json"
)

// Resources are the units and mount points of the groups that may run on a host, sorted.
type Resources struct {
	Units  []string `json:"units,omitempty"`
	Mounts []string `json:"mounts,omitempty"`
}

// Write stores the list if it has changed. The agent need not run as root, so all may read it.
func (r Resources) Write(dir string) error {
	stored := Read(dir)
	if slices.Equal(stored.Units, r.Units) && slices.Equal(stored.Mounts, r.Mounts) {
		return nil
	}
	doc, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, fileName), doc, 0o644)
}

// Read returns the stored list. Without a readable one, nothing is left to a group.
func Read(dir string) (r Resources) {
	doc, err := os.ReadFile(filepath.Join(dir, fileName))
	if err != nil || json.Unmarshal(doc, &r) != nil {
		return Resources{}
	}
	return r
}
