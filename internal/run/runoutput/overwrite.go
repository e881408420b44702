package runoutput

import (
	"bytes"

	"github.com/futago/futago/internal/text/credential"
)

// Overwriting returns a masker of the same secrets for a new stream. It replaces each byte of a
// secret with an asterisk, so that the offsets of the stream stay valid.
func (m *Masker) Overwriting() *Masker { return &Masker{forms: m.forms, keepsLength: true} }

// Learn replaces the secrets with those of another masker, in the middle of a stream.
func (m *Masker) Learn(from *Masker) { m.forms = from.forms }

// AfterGap says that the stream continues with p after bytes that are missing, perhaps inside a secret.
func (m *Masker) AfterGap(p []byte) {
	for _, forms := range m.forms {
		for _, form := range forms {
			for n := min(len(form)-1, len(p)); n > m.covered && n >= credential.MinLength; n-- {
				if bytes.HasSuffix(form, p[:n]) {
					m.covered = n
				}
			}
		}
	}
}

// BeforeGap returns what is held back, if the bytes that follow it are missing.
func (m *Masker) BeforeGap() []byte {
	if len(m.pending) >= credential.MinLength {
		m.covered = max(m.covered, len(m.pending))
	}
	return m.Next(nil, true)
}
