package monitoring

import (
	"crypto/sha256"
	"encoding/json"
	"sync"
)

// maxValidUses bounds each generation of [validUses], at about 1 MB.
const maxValidUses = 16 * maxUses

// useDigest stands for a monitor without its exceptions, and one node's values in it.
type useDigest [sha256.Size]byte

func digestUse(monitor useDigest, values map[string]string) useDigest {
	doc, _ := json.Marshal(values) // strings always encode
	return sha256.Sum256(append(doc, monitor[:]...))
}

// useMemory remembers the uses that were found valid lately.
type useMemory struct {
	mu            sync.Mutex
	recent, older map[useDigest]bool
}

// validUses spares a write of a whole monitor the validation of the uses that stay.
var validUses useMemory

// check calls validate unless it has accepted the same use before.
func (u *useMemory) check(use useDigest, validate func() error) error {
	u.mu.Lock()
	known := u.recent[use] || u.older[use]
	u.mu.Unlock()
	if !known {
		if err := validate(); err != nil {
			return err
		}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.recent == nil || len(u.recent) >= maxValidUses {
		u.recent, u.older = map[useDigest]bool{}, u.recent
	}
	u.recent[use] = true
	return nil
}
