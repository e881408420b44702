package syslog

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/futago/futago/internal/futago"
)

// refusing is a spool in which one source has used its share.
type refusing netip.AddrPort

func (flood refusing) Append(recs []futago.Received) (uint64, error) {
	if recs[0].Source == netip.AddrPort(flood) {
		return 0, errors.New("full")
	}
	recs[0].Seq = 1
	return 1, nil
}

func TestPausedAddressHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		flood, other := netip.MustParseAddrPort("192.0.2.1:1"), netip.MustParseAddrPort("192.0.2.2:1")
		d := &door{log: slog.New(slog.DiscardHandler), to: refusing(flood), trying: map[netip.Addr]chan struct{}{}}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go d.append(ctx, []futago.Received{{Source: flood}})
		synctest.Wait()
		recs := []futago.Received{{Source: other}}
		go d.append(ctx, recs)
		synctest.Wait()
		if recs[0].Seq == 0 || d.waiting.Load() != 1 {
			t.Errorf("%d connections wait", d.waiting.Load())
		}
	})
}
