package member

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/keyring"
)

// ringFile holds the rotated keys. It exists after the first rotation.
const ringFile = "rotated.keys"

// Ring returns the rotated keys.
func (k *Keys) Ring() *keyring.Ring { return &k.ring }

func (k *Keys) currentKey() []byte {
	if _, key := k.ring.Current(); key != nil {
		return key
	}
	return k.sealKey[:]
}

// sealLocal seals with the original key, so that node.json does not depend on ringFile.
func (k *Keys) sealLocal(plain string) (futago.Secret, error) { return sealWith(k.sealKey[:], plain) }

// Reseal moves a secret to the current key. It returns s if that key sealed it, or none opens it.
func (k *Keys) Reseal(s futago.Secret) (futago.Secret, error) {
	if _, err := openWith(s, k.currentKey()); err != nil {
		if plain, err := k.Open(s); err == nil {
			return k.Seal(plain)
		}
	}
	return s, nil
}

func newGCM(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func sealWith(key []byte, plain string) (futago.Secret, error) {
	gcm, err := newGCM(key)
	if err != nil {
		return "", err
	}
	return futago.Secret(futago.SealedPrefix + base64.RawStdEncoding.EncodeToString(gcm.Seal(nil, nil, []byte(plain), nil))), nil
}

// openWith tries each key, because sealed text does not name its key.
func openWith(s futago.Secret, keys ...[]byte) (string, error) {
	const nonceBytes = 12
	b, err := base64.RawStdEncoding.DecodeString(strings.TrimPrefix(s.Reveal(), futago.SealedPrefix))
	if err != nil || len(b) < nonceBytes {
		return "", futago.Errorf(futago.CodeCorrupt, "a sealed secret is damaged").WithAction("set it again").Wrap(err)
	}
	for _, key := range keys {
		gcm, err := newGCM(key)
		if err != nil {
			return "", err
		}
		if plain, err := gcm.Open(nil, nil, b, nil); err == nil {
			return string(plain), nil
		}
	}
	return "", futago.Errorf(futago.CodeCorrupt, "a sealed secret does not open with this cluster's key").WithAction("set it again")
}
