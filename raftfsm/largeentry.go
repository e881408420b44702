package raftfsm

import (
	"net"
	"time"
)

// scaledConn gives an entry above appendBytes a timeout in proportion to its size. With the
// library's fixed one, a slow link or disk could fail to take that entry on every retry.
// The library uses a connection from one goroutine at a time.
type scaledConn struct {
	net.Conn
	timeout  time.Duration // for appendBytes
	deadline time.Time
	written  int // since the deadline was set
}

// SetDeadline implements [net.Conn].
func (c *scaledConn) SetDeadline(t time.Time) error {
	c.deadline, c.written = t, 0
	return c.Conn.SetDeadline(t)
}

// Write implements [net.Conn].
func (c *scaledConn) Write(p []byte) (int, error) {
	c.written += len(p)
	if parts := c.written / appendBytes; parts > 0 && !c.deadline.IsZero() {
		if err := c.Conn.SetDeadline(c.deadline.Add(time.Duration(parts) * c.timeout)); err != nil {
			return 0, err
		}
	}
	return c.Conn.Write(p)
}
