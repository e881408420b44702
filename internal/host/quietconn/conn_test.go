package quietconn_test

import (
	"errors"
	"net"
	"syscall"
	"testing"

	"golang.org/x/net/nettest"

	"github.com/futago/futago/internal/host/quietconn"
)

func pair(t *testing.T) (near, far net.Conn, err error) {
	t.Helper()
	l, err := nettest.NewLocalListener("tcp4")
	if err != nil {
		return nil, nil, err
	}
	defer l.Close()
	near, err = new(net.Dialer).DialContext(t.Context(), "tcp", l.Addr().String())
	if err != nil {
		return nil, nil, err
	}
	far, err = l.Accept()
	return near, far, err
}

func TestWrap_Conforms(t *testing.T) {
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		near, far, err := pair(t)
		stop := func() { _, _ = near.Close(), far.Close() }
		return quietconn.Wrap(near), quietconn.Wrap(far), stop, err
	})
}

func TestWrap_Reset(t *testing.T) {
	near, far, err := pair(t)
	if err != nil {
		t.Fatal(err)
	}
	c := quietconn.Wrap(near)
	defer c.Close()
	tcp, _ := far.(*net.TCPConn)
	err = errors.Join(tcp.SetLinger(0), far.Close())
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Read(make([]byte, 1))
	op, ok := errors.AsType[*net.OpError](err)
	if !ok || op.Op != "read" || !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("read: %v", err)
	}
	_, err = c.Write([]byte{1})
	if !errors.Is(err, syscall.EPIPE) {
		t.Errorf("write: %v", err)
	}
}
