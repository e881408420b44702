// Package acklink signs the links with which the recipient of a message acknowledges one alert,
// without a sign-in. A link is its own proof, so nothing is stored and either manager accepts it.
package acklink

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"time"
)

const (
	// Path is the page of a link. The token is its parameter Param, because logs and the audit trail record paths.
	Path  = "/acknowledge"
	Param = "link"
	// Life is how long after its message a link is valid.
	Life = 24 * time.Hour
)

// Link permits the acknowledgement of one alert.
type Link struct {
	Alert uint64
	// Since is the alert's start, in Unix seconds. A restored cluster gives the same IDs to other alerts.
	Since   int64
	Expires int64
	// Channel got the link, while it had that serial.
	Channel, Serial string
	// Recipient is the mail address that got it. It is empty for other channels.
	Recipient string
}

// Key signs links. It is the key of the console's sessions, from which its own is derived.
type Key [32]byte

const (
	layout        = "%x %x %x %s #%s"
	signatureSize = 18
)

func (k *Key) signature(claims []byte) []byte {
	derived := hmac.New(sha256.New, k[:])
	derived.Write([]byte("acknowledgement links"))
	mac := hmac.New(sha256.New, derived.Sum(nil))
	mac.Write(claims)
	return mac.Sum(nil)[:signatureSize]
}

// Sign returns the path and query of a link.
func (k *Key) Sign(l Link) string {
	claims := fmt.Appendf(nil, layout, l.Alert, l.Since, l.Expires, l.Channel, l.Serial)
	claims = append(claims, "\n"+l.Recipient...)
	return Path + "?" + Param + "=" + base64.RawURLEncoding.EncodeToString(append(k.signature(claims), claims...))
}

// Verify returns the link of a token, and reports whether it is genuine and has not expired.
func (k *Key) Verify(token string, now time.Time) (l Link, valid bool) {
	data, err := base64.RawURLEncoding.Strict().DecodeString(token)
	if err != nil || len(data) < signatureSize || !hmac.Equal(data[:signatureSize], k.signature(data[signatureSize:])) {
		return l, false
	}
	var claims string
	claims, l.Recipient, _ = strings.Cut(string(data[signatureSize:]), "\n")
	_, err = fmt.Sscanf(claims, layout, &l.Alert, &l.Since, &l.Expires, &l.Channel, &l.Serial)
	return l, err == nil && now.Unix() < l.Expires
}
