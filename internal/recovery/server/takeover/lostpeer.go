package takeover

import (
	"os"
	"path/filepath"

	"github.com/futago/futago/internal/host/atomicfile"
)

const lostPeerFile = "peer-lost"

// NoteLostPeer records an operator's word that the other manager will not return with its old release.
func NoteLostPeer(dir string) error {
	return atomicfile.Write(filepath.Join(dir, lostPeerFile), nil, 0o644) // the manager may run as another user
}

// HasLostPeer reports whether an operator has said that, or has forced a takeover.
func HasLostPeer(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, lostPeerFile))
	return err == nil || ForGroups(dir).ID != ""
}
