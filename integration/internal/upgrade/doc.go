// Package upgrade tests the rolling upgrade from the first release to the
// working tree, with real processes on loopback.
package upgrade
