package tickle

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"
)

// BenchmarkAnswer measures what a host pays each time that the other one asks who its
// clients are: the list, and its way over the wire if it has changed.
func BenchmarkAnswer(b *testing.B) {
	s := newSite(b)
	s.a.take()
	connected := 0
	for _, n := range []int{0, 100, 5_000} {
		for ; connected < n; connected++ {
			s.connect(floating[connected%2])
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			s.a.must(func() error {
				a := s.a.Answer(Mark{})
				for b.Loop() {
					s.a.Answer(a.Mark)
				}
				start := time.Now()
				text, err := json.Marshal(a)
				b.ReportMetric(float64(time.Since(start).Microseconds()), "encode-µs")
				start = time.Now()
				if err == nil {
					err = json.Unmarshal(text, &a)
				}
				b.ReportMetric(float64(time.Since(start).Microseconds()), "decode-µs")
				b.ReportMetric(float64(len(text)), "bytes")
				return err
			})
		})
	}
}

// BenchmarkSockets measures how long the kernel goes through its sockets.
func BenchmarkSockets(b *testing.B) {
	s := newSite(b)
	s.a.take()
	connected := 0
	for _, n := range []int{0, 5_000} {
		for ; connected < n; connected++ {
			s.connect(floating[connected%2])
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			s.a.must(func() error {
				for b.Loop() {
					if _, err := sockets(floating); err != nil {
						return err
					}
				}
				return nil
			})
		})
	}
}

// BenchmarkDatagram measures what the note of connection requests costs a packet that
// is none: one datagram from a host to itself.
func BenchmarkDatagram(b *testing.B) {
	s := newSite(b)
	in, err := s.a.host.ListenPacket(b.Context(), "udp4", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer in.Close()
	datagram := make([]byte, 200)
	run := func(b *testing.B) {
		for b.Loop() {
			if _, err := in.WriteTo(datagram, in.LocalAddr()); err != nil {
				b.Fatal(err)
			}
			if _, _, err := in.ReadFrom(datagram); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.Run("unnoted", run)
	s.a.must(s.a.requests.watch)
	b.Run("noted", run)
	s.a.must(s.a.requests.forget)
}
