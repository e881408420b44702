// Package filesystem finds out whether a mounted file system still works, without writing to it.
package filesystem

import "errors"

// ErrStopped says that the kernel refuses all writes since the file system met an error.
var ErrStopped = errors.New("the kernel refuses writes after an error")
