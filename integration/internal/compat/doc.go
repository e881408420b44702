// Package compat tests that the working tree keeps the exported Go names, the REST API
// and the command line of the first release. Run it with integration/compat.sh.
package compat
