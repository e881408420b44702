// Package costliest tests that a cluster with 1 GiB for each process refuses or survives the
// largest and costliest configuration of every declared kind.
package costliest
