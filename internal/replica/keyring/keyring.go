// Package keyring holds the keys that replace a cluster's original key for sealing secrets.
//
// A ring only grows, so members converge by merging their rings in any order. The keys never
// enter the Raft log: a backup and an older key must not reveal a newer one.
package keyring

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

const (
	// MaxKeys limits the rotations of one cluster.
	MaxKeys = 1000
	// MaxBytes limits an encoded ring.
	MaxBytes = 1 << 20
	// Path is the REST path of the current key.
	Path = "/api/v1/secret-key"
	// RotatePath is the REST path of its rotation.
	RotatePath = Path + "/rotate"

	keyBytes = 32
)

// SecretKey describes the key that seals new secrets.
type SecretKey struct {
	Generation int       `json:"generation" doc:"0 is the key that the cluster was created with."`
	RotatedAt  time.Time `json:"rotated_at,omitzero"`
}

type key struct {
	SecretKey
	// Request identifies the rotation, so that its retry creates no second key.
	Request string `json:"request"`
	Bytes   []byte `json:"key"`
	// Active is set once every member has the key. Only then may it seal.
	Active bool `json:"active,omitempty"`
}

// Ring is safe for concurrent use. The zero value is empty and has no file.
type Ring struct {
	mu   sync.Mutex
	path string
	keys []key // newest first
}

// Attach merges the ring with a file, which then stores every change. A missing file is empty.
func (r *Ring) Attach(path string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	stored, err := read(path)
	if err != nil {
		return err
	}
	held := r.keys
	r.path, r.keys = path, stored
	return r.merge(held)
}

// Reload picks up the keys that another process has stored.
func (r *Ring) Reload() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if stored, err := read(r.path); err == nil {
		r.keys = union(r.keys, stored)
	}
}

func read(path string) ([]key, error) {
	b, err := atomicfile.ReadSummed(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return decode(b)
}

func decode(b []byte) (keys []key, err error) {
	if len(b) > 0 {
		err = json.Unmarshal(b, &keys)
	}
	if err != nil || slices.ContainsFunc(keys, func(k key) bool { return len(k.Bytes) != keyBytes }) {
		return nil, futago.Errorf(futago.CodeCorrupt, "the rotated keys are damaged")
	}
	return keys, nil
}

func encode(keys []key) []byte {
	if len(keys) == 0 {
		return nil
	}
	b, _ := json.Marshal(keys) // no field can fail
	return b
}

// Encode returns the keys in clear, or nil if there are none.
func (r *Ring) Encode() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return encode(r.keys)
}

// Digest is equal for equal rings, and empty for an empty one. It is not secret.
func (r *Ring) Digest() string {
	b := r.Encode()
	if b == nil {
		return ""
	}
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:16])
}

// Merge adds the keys of an encoded ring.
func (r *Ring) Merge(encoded []byte) error {
	keys, err := decode(encoded)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.merge(keys)
}

// merge stores new keys before they can be used.
func (r *Ring) merge(keys []key) error {
	all := union(r.keys, keys)
	if b := encode(all); r.path != "" && !bytes.Equal(b, encode(r.keys)) {
		if err := atomicfile.WriteSummed(r.path, b, 0o600); err != nil {
			return err
		}
	}
	r.keys = all
	return nil
}

func union(a, b []key) (all []key) {
	newestFirst := func(x, y key) int { return cmp.Or(y.Generation-x.Generation, bytes.Compare(x.Bytes, y.Bytes)) }
	for _, k := range slices.SortedFunc(slices.Values(slices.Concat(a, b)), newestFirst) {
		if last := len(all) - 1; last >= 0 && newestFirst(all[last], k) == 0 {
			all[last].Active = all[last].Active || k.Active
		} else {
			all = append(all, k)
		}
	}
	return all
}

// Add creates an inactive key, unless the request already has one.
func (r *Ring) Add(request string, now time.Time) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.ContainsFunc(r.keys, func(k key) bool { return k.Request == request }) {
		return nil
	}
	if len(r.keys) >= MaxKeys {
		return futago.Errorf(futago.CodeConflict, "the key was rotated %d times, which is the limit", MaxKeys)
	}
	k := key{Generation: 1, RotatedAt: now.UTC(), Request: request, Bytes: make([]byte, keyBytes)}
	if len(r.keys) > 0 {
		k.Generation += r.keys[0].Generation
	}
	_, _ = rand.Read(k.Bytes) // never fails
	return r.merge([]key{k})
}

// Activate lets a request's key seal.
func (r *Ring) Activate(request string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	keys := slices.Clone(r.keys)
	for i := range keys {
		keys[i].Active = keys[i].Request == request
	}
	return r.merge(keys)
}

// Current returns the newest active key, or nil before the first rotation.
func (r *Ring) Current() (SecretKey, []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range r.keys {
		if k.Active {
			return k.SecretKey, k.Bytes
		}
	}
	return SecretKey{}, nil
}

// All returns every key that may have sealed something, newest first.
func (r *Ring) All() (all [][]byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range r.keys {
		all = append(all, k.Bytes)
	}
	return all
}
