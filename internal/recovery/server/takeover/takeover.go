// Package takeover passes the fact of a forced takeover from the command that forces it to
// the manager that leads next, which records it as the cause, and as a lost part of the history.
// It also lists the decisions that such a loss leaves to an operator.
package takeover

import (
	"os"
	"path/filepath"
	"strconv"
)

const file = "takeover"

// Note records in a data directory that an operator forced a takeover in a term.
func Note(dir string, term uint64) error {
	return os.WriteFile(filepath.Join(dir, file), strconv.AppendUint(nil, term, 10), 0o600)
}

// Between reports whether a takeover was forced between two leadership terms.
func Between(dir string, previous, current uint64) bool {
	text, err := os.ReadFile(filepath.Join(dir, file))
	if err != nil {
		return false
	}
	term, err := strconv.ParseUint(string(text), 10, 64)
	return err == nil && previous < term && term <= current
}
