package main

import (
	"io"
	"os"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/limits"
)

// readLimited reads a file, or standard input for "-". It rejects an oversized one before
// parsing, which takes many times its size in memory.
func readLimited(name string) (b []byte, err error) {
	f := os.Stdin
	if name != "-" {
		if f, err = os.Open(name); err != nil {
			return nil, err
		}
		defer f.Close()
	}
	b, err = io.ReadAll(io.LimitReader(f, limits.FileBytes+1))
	if len(b) > limits.FileBytes {
		return nil, futago.Errorf(futago.CodeInvalid, "it exceeds the limit of %d MiB", limits.FileBytes>>20).WithAction("split it into several files")
	}
	return b, err
}
