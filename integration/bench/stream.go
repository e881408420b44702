package main

import (
	"context"
	"net"
	"time"

	"github.com/futago/futago/integration/generate"
)

// syslogLine appends a line as the generator's datagrams have it.
func syslogLine(b []byte, stamp, host string, run, number uint32) []byte {
	for _, part := range [...]string{"<29>", stamp, " ", host, " gen[77]: ", generate.Text(run, number), "\n"} {
		b = append(b, part...)
	}
	return b
}

// meanLine is the mean length of such a line.
func meanLine() float64 {
	const sample = 10_000
	var b []byte
	for n := range uint32(sample) {
		b = syslogLine(b, time.Stamp, "bench", 1, 500_000+n)
	}
	return float64(len(b)) / sample
}

// send is Blast.Send, and also sends distinct syslog lines over TCP, as fast as they are read.
func send(ctx context.Context, b generate.Blast) (*generate.BlastResult, error) {
	if b.Flavour.Datagram() {
		return b.Send(ctx)
	}
	conns := make([]net.Conn, len(b.Targets))
	for i := range conns {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", b.Targets[i].SyslogTCP.String())
		if err != nil {
			return nil, err
		}
		defer c.Close()
		conns[i] = c
	}
	r, start := &generate.BlastResult{Run: b.Run, Counts: make([]uint32, 1, b.Count+1)}, time.Now()
	for lines := []byte(nil); r.Occurrences < b.Count; lines = lines[:0] {
		for stamp := time.Now().Format(time.Stamp); len(lines) < 60<<10 && r.Occurrences < b.Count; r.Counts = append(r.Counts, 1) {
			r.Occurrences++
			lines = syslogLine(lines, stamp, b.Host, b.Run, uint32(r.Occurrences))
		}
		for _, c := range conns {
			if _, err := c.Write(lines); err != nil {
				return nil, err
			}
		}
	}
	r.Last, r.Elapsed = time.Now(), time.Since(start)
	return r, nil
}
