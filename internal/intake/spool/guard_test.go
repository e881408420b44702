package spool

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/reserve"
)

func TestGuard_FloodLeavesSpaceForOthers(t *testing.T) {
	for name, c := range map[string]struct {
		maxBytes int64
		minFree  reserve.MinFree
	}{"spool limit": {1 << 20, 0}, "disk reserve": {1 << 30, 1 << 60}} {
		t.Run(name, func(t *testing.T) {
			s := open(t, Options{Dir: t.TempDir(), MaxBytes: c.maxBytes, SegmentBytes: 512 << 10})
			s.Guard(c.minFree)
			p := s.Producer("test", false)
			flood := futago.Received{Transport: futago.TransportUDP, Source: netip.MustParseAddrPort("192.0.2.1:514"), Raw: make([]byte, 8000)}
			quiet := futago.Received{Transport: futago.TransportUDP, Source: netip.MustParseAddrPort("192.0.2.2:514"), Raw: []byte("link down")}
			var dropped uint64
			for i := range 200 {
				batch := []futago.Received{flood, quiet, flood}
				if _, err := p.Append(batch); batch[1].Seq == 0 {
					t.Fatalf("trap %d of the quiet source: %v", i, err)
				}
				dropped += 2 - min(batch[0].Seq, 1) - min(batch[2].Seq, 1)
			}
			if st := s.Status(); dropped == 0 || st.Overflowed != dropped || st.Appended+dropped != 600 || st.Bytes > 1<<20 || st.Largest != "192.0.2.1" {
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

func line(transport futago.Transport, host byte, pri int) futago.Received {
	source := netip.AddrPortFrom(netip.AddrFrom4([4]byte{192, 0, 2, host}), 514)
	return futago.Received{Kind: futago.KindSyslog, Transport: transport, Source: source, Raw: fmt.Appendf(nil, "<%d>%500s", pri, "text")}
}

func guarded(t *testing.T) (s *Spool, offer func(futago.Received, int) (stored int)) {
	t.Helper()
	s = open(t, Options{Dir: t.TempDir(), MaxBytes: 1 << 20, SegmentBytes: 32 << 10})
	s.Guard(0)
	p := s.Producer("test", false)
	return s, func(r futago.Received, n int) (stored int) {
		for ; stored < n; stored++ {
			_, err := p.Append([]futago.Received{r})
			if err != nil {
				break
			}
		}
		return stored
	}
}

func TestGuard_SevereMessagesOutlastFloods(t *testing.T) {
	const critical, warning, debug, flood = 10, 12, 15, 10_000
	s, offer := guarded(t)
	for host := range byte(100) {
		offer(line(futago.TransportUDP, host, debug), flood)
	}
	if offer(line(futago.TransportUDP, 200, debug), 1) != 0 {
		t.Fatal("a hundred floods did not fill the spool")
	}
	trap := line(futago.TransportUDP, 0, debug)
	trap.Kind = futago.KindSNMPTrap
	if offer(line(futago.TransportUDP, 0, critical), 10) != 10 || offer(trap, 10) != 10 {
		t.Errorf("the reserve was not kept: %+v", s.Status())
	}

	s, offer = guarded(t)
	offer(line(futago.TransportUDP, 1, warning), flood)
	if s.Status().Bytes < 900<<10 || offer(line(futago.TransportUDP, 1, critical), 10) != 10 || offer(line(futago.TransportUDP, 2, debug), 10) != 10 {
		t.Errorf("after a flood of warnings: %+v", s.Status())
	}
}

func TestGuard_StreamsKeepTheirOrder(t *testing.T) {
	s, offer := guarded(t)
	offer(line(futago.TransportTCP, 1, 15), 10_000)
	batch := []futago.Received{line(futago.TransportTCP, 1, 15), line(futago.TransportTCP, 1, 10)}
	_, err := s.Producer("stream", false).TryAppend(batch)
	if err == nil || batch[1].Seq != 0 {
		t.Errorf("a message overtook one that waits: %v", err)
	}
}

func TestGuard_SharesFollowTheLog(t *testing.T) {
	s, offer := guarded(t)
	offer(line(futago.TransportUDP, 1, 15), 10_000)
	flooded := s.Last()
	err := s.Ack(flooded / 2)
	if err != nil {
		t.Fatal(err)
	}
	offer(line(futago.TransportUDP, 2, 15), 700)
	err = s.Ack(flooded)
	if err != nil {
		t.Fatal(err)
	}
	offer(line(futago.TransportUDP, 2, 15), 10_000)
	if offer(line(futago.TransportUDP, 1, 15), 10) != 10 {
		t.Errorf("committed traps still count against their source: %+v", s.Status())
	}
}

func TestSeverityOf(t *testing.T) {
	for raw, want := range map[string]futago.Severity{
		"<0>": futago.SeverityEmergency, "<191>x": futago.SeverityDebug, "<34>1 ": futago.SeverityCritical,
		"": futago.SeverityNotice, "<": futago.SeverityNotice, "<>": futago.SeverityNotice, "<2": futago.SeverityNotice,
		"<192>": futago.SeverityNotice, "<0002>": futago.SeverityNotice, "<-1>": futago.SeverityNotice, "2>": futago.SeverityNotice,
	} {
		got := severityOf(&futago.Received{Kind: futago.KindSyslog, Raw: []byte(raw)})
		if got != want {
			t.Errorf("%q is %s", raw, got)
		}
	}
}
