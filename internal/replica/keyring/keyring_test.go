package keyring

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestConcurrentRotationsConverge(t *testing.T) {
	var a, b Ring
	if err := errors.Join(a.Add("x", time.Now()), a.Add("x", time.Now()), b.Add("y", time.Now())); err != nil {
		t.Fatal(err)
	}
	if _, key := a.Current(); key != nil {
		t.Error("a key seals before it is active")
	}
	if err := errors.Join(a.Activate("x"), b.Merge(a.Encode()), b.Activate("y"), a.Merge(b.Encode())); err != nil {
		t.Fatal(err)
	}
	if current, _ := a.Current(); a.Digest() != b.Digest() || len(a.All()) != 2 || current.Generation != 1 {
		t.Errorf("digests %s and %s, %d keys, current %v", a.Digest(), b.Digest(), len(a.All()), current)
	}
}

func TestDamageIsReported(t *testing.T) {
	var r Ring
	path := filepath.Join(t.TempDir(), "keys")
	if err := errors.Join(r.Add("x", time.Now()), r.Attach(path), os.Truncate(path, 40)); err != nil {
		t.Fatal(err)
	}
	for name, err := range map[string]error{"file": new(Ring).Attach(path), "short key": r.Merge([]byte(`[{"key":"AAAA"}]`))} {
		if futago.CodeOf(err) != futago.CodeCorrupt {
			t.Errorf("%s: %v", name, err)
		}
	}
	r.Reload()
	if len(r.All()) != 1 {
		t.Error("a damaged file cost the key in memory")
	}
}
