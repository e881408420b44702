// Package warning carries the warnings and side effects of a successful change from the
// manager to its client. They are response headers, so that no route's body changes.
package warning

import (
	"fmt"
)

// Header has one warning in each value.
const Header = "Futago-Warning"

// maxBytes keeps a response's headers within the default buffers of reverse proxies.
const maxBytes = 3000

// Values returns the header's values for a list of warnings. The last counts those that do not fit.
func Values(list []string) []string {
	size := 0
	for i, w := range list {
		size += len(Header) + len(w)
		if size > maxBytes {
			return append(list[:i:i], fmt.Sprintf("and %d more", len(list)-i))
		}
	}
	return list
}

// Once returns a function that passes each distinct warning on only once. It is for one goroutine.
func Once(warn func(string)) func(string) {
	seen := map[string]bool{}
	return func(text string) {
		if !seen[text] {
			seen[text] = true
			warn(text)
		}
	}
}
