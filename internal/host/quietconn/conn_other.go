//go:build !linux || race

package quietconn

import "net"

// Wrap returns c. The race detector needs the ordinary calls to see what a socket synchronises.
func Wrap(c net.Conn) net.Conn { return c }
