package spool

import (
	"testing"
	"time"
)

func TestWatermark_WaitsForStampedMessages(t *testing.T) {
	for _, datagrams := range []bool{true, false} {
		now := testBase
		s := open(t, Options{Dir: memDir(t), Now: func() time.Time { return now }})
		other, stream := s.Producer("other", datagrams), s.Producer("stream", false)
		first, releaseFirst := stream.Stamp()
		now = now.Add(time.Minute)
		second, releaseSecond := stream.Stamp()
		now = now.Add(time.Minute)
		other.Idle(now)
		if w := s.Status().Watermark; !w.Before(first) {
			t.Errorf("the watermark %s passed a message of %s", w, first)
		}
		releaseFirst()
		if w := s.Status().Watermark; w.Before(first) || !w.Before(second) {
			t.Errorf("the watermark %s is not between %s and %s", w, first, second)
		}
		releaseSecond()
		if w := s.Status().Watermark; w.Before(second) {
			t.Errorf("the watermark stays at %s", w)
		}
	}
}
