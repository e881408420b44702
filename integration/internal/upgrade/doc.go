// Package upgrade tests the rolling upgrade from each release to the
// working tree, with real processes on loopback.
package upgrade
