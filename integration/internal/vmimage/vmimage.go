// Package vmimage is for tests that start QEMU themselves. They get a Builder from vm.Options
// through package private.
package vmimage

import "context"

// Image boots the test binary as its first process.
type Image struct{ Kernel, Initrd string }

// Builder writes an image into a directory.
type Builder func(ctx context.Context, dir string) (Image, error)
