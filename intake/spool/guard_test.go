package spool

import (
	"net/netip"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/host/reserve"
	"github.com/futago/futago/internal/private"
)

func TestGuard_FloodLeavesSpaceForOthers(t *testing.T) {
	for name, c := range map[string]struct {
		maxBytes int64
		minFree  reserve.MinFree
	}{"spool limit": {1 << 20, 0}, "disk reserve": {1 << 30, 1 << 60}} {
		t.Run(name, func(t *testing.T) {
			s := open(t, Options{Dir: t.TempDir(), MaxBytes: c.maxBytes, SegmentBytes: 512 << 10})
			s.Guard(private.Key{}, c.minFree)
			p := s.Producer("test", false)
			flood := futago.Received{Source: netip.MustParseAddrPort("192.0.2.1:514"), Raw: make([]byte, 8000)}
			quiet := futago.Received{Source: netip.MustParseAddrPort("192.0.2.2:514"), Raw: []byte("link down")}
			var dropped uint64
			for i := range 200 {
				batch := []futago.Received{flood, quiet, flood}
				if _, err := p.Append(batch); batch[1].Seq == 0 {
					t.Fatalf("trap %d of the quiet source: %v", i, err)
				}
				dropped += 2 - min(batch[0].Seq, 1) - min(batch[2].Seq, 1)
			}
			if st := s.Status(); dropped == 0 || st.Overflowed != dropped || st.Appended+dropped != 600 || st.Bytes > 1<<20 {
				t.Errorf("%d were dropped; status %+v", dropped, st)
			}
			if err := s.Ack(s.Last()); err != nil {
				t.Fatal(err)
			}
			if _, err := p.Append([]futago.Received{flood}); err != nil {
				t.Errorf("after draining: %v", err)
			}
		})
	}
}
