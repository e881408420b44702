package configdir

import (
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

// cutSecretBytes is how much of a secret's beginning identifies it in a message that cuts it short.
const cutSecretBytes = 16

// Hide masks the resolved secrets in a message. A manager may quote a value that it refuses.
func (r *Resolver) Hide(message string) string {
	covered := make([]bool, len(message))
	for _, value := range r.values {
		quoted := strconv.Quote(value)
		for _, spelling := range append(credential.Parts(value), value, quoted[1:len(quoted)-1]) {
			cover(covered, message, spelling)
		}
	}
	var out strings.Builder
	for i := range len(message) {
		if !covered[i] {
			out.WriteByte(message[i])
		} else if i == 0 || !covered[i-1] {
			out.WriteString(futago.Masked)
		}
	}
	return out.String()
}

// cover marks the bytes of a message that are a secret or its beginning.
func cover(covered []bool, message, secret string) {
	if len(secret) < credential.MinLength {
		return
	}
	start := secret[:min(len(secret), cutSecretBytes)]
	for at := 0; ; at++ {
		skipped := strings.Index(message[at:], start)
		if skipped < 0 {
			return
		}
		at += skipped
		for n := 0; n < len(secret) && at+n < len(message) && message[at+n] == secret[n]; n++ {
			covered[at+n] = true
		}
	}
}

// HideError is [Resolver.Hide] for an error, which may be nil. It keeps the error's code.
func (r *Resolver) HideError(err error) error {
	if err == nil {
		return nil
	}
	hidden := r.Hide(err.Error())
	if hidden == err.Error() {
		return err
	}
	return hiddenError{err, hidden}
}

type hiddenError struct {
	cause   error
	message string
}

func (e hiddenError) Error() string { return e.message }
func (e hiddenError) Unwrap() error { return e.cause }
