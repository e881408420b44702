//go:build !linux

package dial

import "syscall"

// limitSegments does nothing, because members run only on Linux.
func limitSegments(_, _ string, _ syscall.RawConn) error { return nil }
