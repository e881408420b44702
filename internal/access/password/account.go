// Package password makes and checks credentials: passwords and passphrases
// (argon2id, RFC 9106), and API tokens.
package password

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"

	"github.com/futago/futago/internal/futago"
)

// cost is what argon2id is asked for. One lane, since a manager has two cores to share.
type cost struct {
	passes uint32
	memory uint32 // KiB
}

var (
	// ofPassword is what OWASP's Password Storage Cheat Sheet recommends at least. With 64 MiB, a sign-in had the
	// garbage collector of a busy host hold up the leader for 200 ms, for which its controller killed it.
	ofPassword = cost{2, 19 << 10}
	// ofPassphrase is what RFC 9106 section 4 recommends where 2 GiB is too much: backups lie anywhere.
	ofPassphrase = cost{3, 64 << 10}
)

const (
	argonThreads = 1
	argonKey     = 32
	argonSalt    = 16
)

// MinPassword is the least length of a password in characters (NIST SP 800-63B
// asks for 8 with a second factor, 15 without; 12 is our compromise for people
// who type it at a console at night).
const MinPassword = 12

// maxPassword bounds the work that a stranger can ask for, in bytes.
const maxPassword = 1024

// hashing bounds the memory in use to one hash at a time: 64 MiB at most.
var hashing = make(chan struct{}, 1)

// checkNew refuses a password, or what it is called here, that is too short.
func checkNew(what, password string) error {
	if n := utf8.RuneCountInString(password); n < MinPassword || len(password) > maxPassword {
		return futago.Errorf(futago.CodeInvalid, "the %s has %d characters", what, n).
			WithAction("use %d or more, at most %d bytes", MinPassword, maxPassword)
	}
	return nil
}

// HashPassword returns the PHC string of a password.
func HashPassword(ctx context.Context, password string) (string, error) {
	if err := checkNew("password", password); err != nil {
		return "", err
	}
	salt := make([]byte, argonSalt)
	_, _ = rand.Read(salt)
	key, err := derive(ctx, password, salt, ofPassword, argonThreads, argonKey)
	if err != nil {
		return "", err
	}
	enc := base64.RawStdEncoding
	return fmt.Sprintf("$argon2id$v=%d$m=%d,t=%d,p=%d$%s$%s", argon2.Version, ofPassword.memory, ofPassword.passes, argonThreads,
		enc.EncodeToString(salt), enc.EncodeToString(key)), nil
}

func derive(ctx context.Context, password string, salt []byte, c cost, p uint8, n uint32) ([]byte, error) {
	select {
	case hashing <- struct{}{}:
		defer func() { <-hashing }()
		return argon2.IDKey([]byte(password), salt, c.passes, c.memory, p, n), nil
	case <-ctx.Done():
		return nil, futago.Errorf(futago.CodeUnavailable, "too many sign-ins at once").WithAction("try again").Wrap(ctx.Err())
	}
}

// KeyFunction names how [PassphraseKey] works, for whoever keeps its salt.
const KeyFunction = "argon2id m=65536 t=3 p=1"

// PassphraseKey makes an encryption key from a passphrase of at least
// MinPassword characters and a random salt.
func PassphraseKey(ctx context.Context, passphrase string, salt []byte) (key [32]byte, err error) {
	if err := checkNew("passphrase", passphrase); err != nil {
		return key, err
	}
	b, err := derive(ctx, passphrase, salt, ofPassphrase, argonThreads, uint32(len(key)))
	copy(key[:], b)
	return key, err
}

// dummyHash is compared with when a user does not exist, so that the time of
// the answer does not tell.
const dummyHash = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// CheckPassword compares a password with a PHC string; an empty one stands for
// a user who does not exist and takes the same time. A wrong password is
// CodeUnauthorized, a malformed hash CodeCorrupt.
func CheckPassword(ctx context.Context, hash, password string) error {
	missing := hash == ""
	if missing {
		hash = dummyHash
	}
	wrong := futago.Errorf(futago.CodeUnauthorized, "wrong user or password")
	if len(password) > maxPassword {
		return wrong
	}
	var version int
	var m, t uint32
	var p uint8
	parts := strings.Split(hash, "$")
	if len(parts) != 6 || parts[1] != "argon2id" {
		return futago.Errorf(futago.CodeCorrupt, "a password hash is damaged").WithAction("set the password again")
	}
	if _, err := fmt.Sscanf(parts[2]+" "+parts[3], "v=%d m=%d,t=%d,p=%d", &version, &m, &t, &p); err != nil || version != argon2.Version {
		return futago.Errorf(futago.CodeCorrupt, "a password hash is damaged").WithAction("set the password again").Wrap(err)
	}
	salt, err1 := base64.RawStdEncoding.DecodeString(parts[4])
	want, err2 := base64.RawStdEncoding.DecodeString(parts[5])
	if err1 != nil || err2 != nil || len(want) == 0 || m > 1<<20 || t == 0 || t > 64 || p == 0 {
		return futago.Errorf(futago.CodeCorrupt, "a password hash is damaged").WithAction("set the password again")
	}
	got, err := derive(ctx, password, salt, cost{t, m}, p, uint32(len(want)))
	if err != nil {
		return err
	}
	if subtle.ConstantTimeCompare(got, want) != 1 || missing {
		return wrong
	}
	return nil
}

// tokenPrefix marks an API token, so that a leaked one is recognised by scanners.
const tokenPrefix = "fgt_"

// NewToken makes a token's public id, the text to hand out, and the hash to
// keep. The secret part has 256 random bits.
func NewToken() (id, text, secretHash string) {
	var b [8 + 32]byte
	_, _ = rand.Read(b[:])
	id = hex.EncodeToString(b[:8])
	secret := base64.RawURLEncoding.EncodeToString(b[8:])
	return id, tokenPrefix + id + "." + secret, hashSecret(secret)
}

// SplitToken takes a token's text apart; ok is false when it is none.
func SplitToken(text string) (id, secretHash string, ok bool) {
	rest, ok := strings.CutPrefix(text, tokenPrefix)
	if !ok {
		return "", "", false
	}
	id, secret, ok := strings.Cut(rest, ".")
	if !ok || id == "" || secret == "" {
		return "", "", false
	}
	return id, hashSecret(secret), true
}

func hashSecret(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:])
}

// SameHash compares two secret hashes in constant time.
func SameHash(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }
