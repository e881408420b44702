// Package mirrorlab tests a file server on a DRBD mirror in two virtual machines. Run make test-mirror.
package mirrorlab
