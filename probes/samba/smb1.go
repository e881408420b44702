package samba

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"time"
)

var errOnlySMB1 = errors.New("it only speaks SMB 1")

// onlySMB1 reports whether the server answers in SMB 1 when it is offered both versions.
// Such a server drops the connection of an SMB 2 client, which looks like a crash.
func (p Probe) onlySMB1(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", p.Server.String())
	if err != nil {
		return false
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	// SMB_COM_NEGOTIATE: a header of 32 bytes, no parameter words, and the dialects.
	const negotiate, dialects = "\xffSMB\x72", "\x02NT LM 0.12\x00\x02SMB 2.002\x00\x02SMB 2.???\x00"
	request := slices.Concat([]byte{0, 0, 0, byte(35 + len(dialects))}, []byte(negotiate), make([]byte, 28), []byte{byte(len(dialects)), 0}, []byte(dialects))
	reply := make([]byte, 4+len(negotiate))
	if _, err = conn.Write(request); err == nil {
		_, err = io.ReadFull(conn, reply)
	}
	return err == nil && string(reply[4:]) == negotiate
}
