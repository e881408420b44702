// Package compat tests that the working tree keeps the REST API and the command line
// of the last release. Run it with make compat.
package compat
