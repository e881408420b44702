package icmp

import (
	"bytes"
	"context"
	"crypto/rand"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/net/icmp"
)

// Burst sends n echo requests in order and without a pause. It reports which of them were answered
// before ctx ended. A request that cannot be sent is unanswered.
func Burst(ctx context.Context, a netip.Addr, n int) (answered []bool) {
	answered = make([]bool, n)
	a = a.Unmap()
	f := v6
	if a.Is4() {
		f = v4
	}
	c, send, err := f.open(ctx, a)
	if err != nil {
		return answered
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.SetReadDeadline(time.Unix(1, 0)) })()

	token := make([]byte, 16)
	_, _ = rand.Read(token) // it never fails
	for i := range n {
		echo := &icmp.Echo{ID: int(token[0])<<8 | int(token[1]), Seq: i, Data: token}
		request, err := (&icmp.Message{Type: f.request, Body: echo}).Marshal(nil)
		if err != nil {
			return answered
		}
		_, _ = send(request)
	}
	buf := make([]byte, 1500)
	for slices.Contains(answered, false) {
		size, _, err := c.ReadFrom(buf)
		if err != nil {
			break
		}
		m, err := icmp.ParseMessage(f.protocol, buf[:size])
		if err != nil || m.Type != f.reply {
			continue
		}
		echo, ok := m.Body.(*icmp.Echo)
		if ok && echo.Seq < n && bytes.Equal(echo.Data, token) {
			answered[echo.Seq] = true
		}
	}
	return answered
}
