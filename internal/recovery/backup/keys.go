package backup

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/json"

	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/futago"
)

// sealedKeys is keys.json.
type sealedKeys struct {
	KeyFunction string `json:"key_function"`
	Salt        []byte `json:"salt"`
	Cipher      string `json:"cipher"`
	Nonce       []byte `json:"nonce"`
	Sealed      []byte `json:"sealed"`
}

const aes256gcm = "AES-256-GCM"

// SealKeys encrypts the keys of a cluster with a passphrase of at least
// [password.MinPassword] characters. They open as those of the same cluster only.
func SealKeys(ctx context.Context, passphrase, clusterID string, keys []byte) ([]byte, error) {
	k := sealedKeys{KeyFunction: password.KeyFunction, Salt: make([]byte, 16), Cipher: aes256gcm}
	_, _ = rand.Read(k.Salt) // never fails (crypto/rand)
	gcm, err := k.aead(ctx, passphrase)
	if err != nil {
		return nil, err
	}
	k.Nonce = make([]byte, gcm.NonceSize())
	_, _ = rand.Read(k.Nonce)
	k.Sealed = gcm.Seal(nil, k.Nonce, keys, []byte(clusterID))
	b, err := json.MarshalIndent(k, "", "  ")
	return append(b, '\n'), err
}

// OpenKeys decrypts what SealKeys made. A wrong passphrase is CodeUnauthorized.
func OpenKeys(ctx context.Context, passphrase, clusterID string, sealed []byte) ([]byte, error) {
	damaged := futago.Errorf(futago.CodeCorrupt, "the backup's keys are damaged").
		WithAction("use another backup, or restore without them")
	var k sealedKeys
	if err := json.Unmarshal(sealed, &k); err != nil {
		return nil, damaged.Wrap(err)
	}
	if k.KeyFunction != password.KeyFunction || k.Cipher != aes256gcm {
		return nil, futago.Errorf(futago.CodeIncompatible, "the backup's keys are sealed by %q and %q", k.KeyFunction, k.Cipher).
			WithAction("use the Futago version that created it, or a newer one")
	}
	gcm, err := k.aead(ctx, passphrase)
	if err != nil {
		return nil, err
	}
	if len(k.Nonce) != gcm.NonceSize() {
		return nil, damaged
	}
	keys, err := gcm.Open(nil, k.Nonce, k.Sealed, []byte(clusterID))
	if err != nil {
		return nil, futago.Errorf(futago.CodeUnauthorized, "the passphrase is wrong").
			WithAction("use the passphrase that the backup was created with")
	}
	return keys, nil
}

func (k *sealedKeys) aead(ctx context.Context, passphrase string) (cipher.AEAD, error) {
	key, err := password.PassphraseKey(ctx, passphrase, k.Salt)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}
