// Package hostname compares the names that hosts and devices give themselves.
package hostname

import (
	"net/netip"
	"slices"
	"strings"
)

// Short returns the first label of a host name in lower case, or "" if the name identifies nothing.
func Short(name string) string {
	short, _, _ := strings.Cut(strings.ToLower(name), ".")
	if _, err := netip.ParseAddr(name); err == nil || slices.Contains([]string{"localhost", "unknown", "(none)", "<private>"}, short) {
		return ""
	}
	return short
}
