package nfs

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// maxAnswer is more than any answer here takes.
	maxAnswer = 64 << 10
	// resend is after how long a datagram counts as lost.
	resend = time.Second
	// Servers believe that root has sent what comes from a port below 1024, and by default
	// they want that. These are the ports that clients in kernels use.
	lowestPort, highestPort = 665, 1023
	// After so many that were not free comes a pause.
	portTries = 32
	portPause = 10 * time.Millisecond
)

// client makes calls to one program of a server (ONC RPC, RFC 5531), one at a time.
type client struct {
	conn             net.Conn
	stream           bool
	program, version uint32
	xid              uint32
	stop             func() bool
}

// dial connects to a program.
func dial(ctx context.Context, network string, to netip.AddrPort, program, version uint32) (*client, error) {
	conn, err := dialLow(ctx, network, to)
	if err != nil {
		return nil, err
	}
	c := &client{conn: conn, program: program, version: version, xid: rand.Uint32()}
	if tcp, ok := conn.(*net.TCPConn); ok {
		c.stream = true
		// There are few such ports, and a connection that is reset holds none for a minute.
		_ = tcp.SetLinger(0)
	}
	c.stop = context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	return c, nil
}

// dialLow connects from a port that is for root if this process may, or else from any. While
// none of them is free, because many look at the same time, it waits for one: from
// another port most servers would refuse the call.
func dialLow(ctx context.Context, network string, to netip.AddrPort) (net.Conn, error) {
	var taken error
	for try := 1; ; try++ {
		port := lowestPort + rand.IntN(highestPort-lowestPort+1)
		d := net.Dialer{LocalAddr: &net.TCPAddr{Port: port}}
		if network == "udp" {
			d.LocalAddr = &net.UDPAddr{Port: port}
		}
		began := time.Now()
		conn, err := d.DialContext(ctx, network, to.String())
		switch {
		case errors.Is(err, unix.EACCES) || errors.Is(err, unix.EPERM):
			return (&net.Dialer{}).DialContext(ctx, network, to.String())
		case !errors.Is(err, unix.EADDRINUSE) && !errors.Is(err, unix.EADDRNOTAVAIL):
			if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() && taken != nil && time.Since(began) < portPause {
				err = taken // for which the time went, and not for the server
			}
			return conn, err
		}
		taken = err
		if try%portTries > 0 {
			continue
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(portPause):
		}
	}
}

func (c *client) close() {
	c.stop()
	_ = c.conn.Close()
}

// Of a message (RFC 5531 section 9).
const (
	messageCall  = 0
	messageReply = 1
	rpcVersion   = 2
	authSys      = 1
	lastFragment = 1 << 31
)

// call makes a call as root, and returns the results.
func (c *client) call(ctx context.Context, procedure uint32, args encoder) (*decoder, error) {
	c.xid++
	m := encoder(make([]byte, 4, 256)).numbers(c.xid, messageCall, rpcVersion, c.program, c.version, procedure)
	// Who calls: the time, the host's name, user, group, and no further groups.
	root := encoder{}.numbers(uint32(time.Now().Unix())).opaque("futago").numbers(0, 0, 0)
	m = m.numbers(authSys).opaque(string(root)).numbers(0, 0) // and no verifier
	m = append(m, args...)
	binary.BigEndian.PutUint32(m, uint32(len(m)-4)|lastFragment)
	if !c.stream {
		return c.exchange(ctx, m[4:])
	}
	if _, err := c.conn.Write(m); err != nil {
		return nil, err
	}
	b, err := c.record()
	if err != nil {
		return nil, err
	}
	d, ok, err := c.reply(b)
	if !ok {
		return nil, errGarbage
	}
	return d, err
}

// exchange sends a datagram until there is an answer.
func (c *client) exchange(ctx context.Context, m []byte) (*decoder, error) {
	b := make([]byte, maxAnswer)
	for {
		if _, err := c.conn.Write(m); err != nil {
			return nil, err
		}
		_ = c.conn.SetReadDeadline(time.Now().Add(resend))
		if ctx.Err() != nil { // its deadline was the one before
			_ = c.conn.SetReadDeadline(time.Unix(1, 0))
		}
		for {
			n, err := c.conn.Read(b)
			if errors.Is(err, os.ErrDeadlineExceeded) && ctx.Err() == nil {
				break
			}
			if err != nil {
				return nil, err
			}
			if d, ok, err := c.reply(b[:n]); ok {
				return d, err
			}
		}
	}
}

// record reads a message, which may come in fragments (RFC 5531 section 11).
func (c *client) record() (b []byte, err error) {
	for last := false; !last; {
		var head [4]byte
		if _, err := io.ReadFull(c.conn, head[:]); err != nil {
			return nil, c.hungUp(err)
		}
		n := binary.BigEndian.Uint32(head[:])
		last = n&lastFragment != 0
		n &^= lastFragment
		if n == 0 && !last || int(n) > maxAnswer-len(b) {
			return nil, errGarbage
		}
		at := len(b)
		b = append(b, make([]byte, n)...)
		if _, err := io.ReadFull(c.conn, b[at:]); err != nil {
			return nil, c.hungUp(err)
		}
	}
	return b, nil
}

var errHungUp = errors.New("it has closed the connection")

func (c *client) hungUp(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return &net.OpError{Op: "read", Net: "tcp", Addr: c.conn.RemoteAddr(), Err: errHungUp}
	}
	return err
}

// rpcError is the refusal of a call.
type rpcError struct {
	text string
	// lowest and highest are the versions of the program that the server has, if it has not
	// the one that was called.
	lowest, highest uint32
	stranger        bool // the server does not believe that root calls
}

func (e rpcError) Error() string { return e.text }

// accepted are the reasons why a call was not done, by their numbers.
var accepted = map[uint32]string{
	1: "it does not have this program", 3: "it does not know this call", 4: "it does not understand the call", 5: "it has an error of its own",
}

const (
	acceptMismatch = 2
	deniedAuth     = 1
)

// reply reads the answer to the last call; others are not ok.
func (c *client) reply(b []byte) (_ *decoder, ok bool, err error) {
	d := &decoder{rest: b}
	if d.number() != c.xid || d.number() != messageReply {
		return nil, false, nil
	}
	if denied := d.number(); denied != 0 {
		if why := d.number(); why == deniedAuth {
			err = rpcError{stranger: true, text: fmt.Sprintf("it does not believe who calls (authentication status %d)", d.number())}
		} else {
			err = rpcError{text: "it has another version of RPC"}
		}
		return nil, !d.broken, err
	}
	d.number()
	d.opaque()
	switch why := d.number(); why {
	case 0:
	case acceptMismatch:
		e := rpcError{lowest: d.number(), highest: d.number()}
		e.text = fmt.Sprintf("it has versions %d to %d of the program", e.lowest, e.highest)
		err = e
	default:
		text, known := accepted[why]
		if !known {
			return nil, false, nil
		}
		err = rpcError{text: text}
	}
	return d, !d.broken, err
}
