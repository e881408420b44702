package journal

import (
	"os"
	"path/filepath"
)

// InUse reports whether an agent has the directory open, even one in another PID namespace.
func InUse(dir string) bool {
	f, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer f.Close()
	return lock(f) != nil // an agent that starts now retries
}
