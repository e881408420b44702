// Package single names the register of a cluster with one host: a file in its data directory.
// It must be replaced before a second manager is admitted.
package single

// The register's kind, and its address in node.json and in a status.
const (
	Kind    = "local"
	Address = "local:"
)
