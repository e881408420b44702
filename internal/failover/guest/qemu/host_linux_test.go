package qemu

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/guest/wire"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func socket(t *testing.T, suffix string) net.Listener {
	t.Chdir(t.TempDir()) // socket paths are short
	l, err := new(net.ListenConfig).Listen(t.Context(), "unix", "g."+suffix)
	must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

func connectRing(t *testing.T) (host io.Reader, guest *ringWriter) {
	l := socket(t, doorbell)
	must(t, os.WriteFile("g.ring", make([]byte, ringBytes), 0o600))
	stream, _, err := Dir(".").Connect(t.Context(), Dir(".").Guests()[0])
	must(t, err)
	bell, err := l.Accept()
	must(t, err)
	t.Cleanup(func() { must(t, errors.Join(stream.Close(), bell.Close())) })
	memory, err := mapRing("g.ring")
	must(t, err)
	return stream, &ringWriter{ReadWriteCloser: bell, ring: memory}
}

func TestRing_CarriesMoreThanItHolds(t *testing.T) {
	host, guest := connectRing(t)
	want, rng := make([]byte, 3*ringBytes), rand.NewChaCha8([32]byte{})
	_, _ = rng.Read(want)
	go func() {
		for rest := want; len(rest) > 0; {
			n, _ := guest.Write(rest[:min(len(rest), 1+int(rng.Uint64()%50_000))])
			rest = rest[n:]
		}
	}()
	got := make([]byte, len(want))
	if _, err := io.ReadFull(host, got); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the data differs: %v", err)
	}
}

func TestRing_SurvivesCorruptionAndTruncation(t *testing.T) {
	host, guest := connectRing(t)
	buf := make([]byte, 16)
	guest.ring.word(atHead).Store(1<<64 - 2)
	if _, err := host.Read(buf); !errors.Is(err, wire.ErrMalformed) {
		t.Errorf("a corrupt head: %v", err)
	}
	guest.ring.word(atHead).Store(1 << 40)
	_, _ = host.Read(buf)
	_, err := guest.Write([]byte("next"))
	must(t, err)
	if n, err := host.Read(buf); string(buf[:n]) != "next" {
		t.Errorf("after a corrupt head: %q, %v", buf[:n], err)
	}
	must(t, os.Truncate("g.ring", 0))
	if _, err := host.Read(buf); err == nil {
		t.Error("a truncated ring was read")
	}
}

func FuzzRing(f *testing.F) {
	f.Add(uint64(10), uint64(0), uint64(1<<64-1))
	f.Add(uint64(95), uint64(90), uint64(190))
	f.Fuzz(func(t *testing.T, head, tail, next uint64) {
		r := &ringReader{ring: make(ring, atData+100)}
		r.ring.word(atHead).Store(head)
		r.ring.word(atTail).Store(tail)
		must(t, r.reset())
		r.ring.word(atHead).Store(next)
		for reads := 0; r.tail != next; reads++ {
			if n, _ := r.take(make([]byte, 200)); n > 100 || reads > 200 {
				t.Fatalf("read %d returned %d bytes", reads, n)
			}
		}
	})
}

func TestWatchState(t *testing.T) {
	l := socket(t, monitor)
	go func() {
		c, err := l.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		_, _ = io.WriteString(c, `{"QMP": {"version": {}, "capabilities": []}}`+"\r\n")
		if line, _ := bufio.NewReader(c).ReadString('\n'); strings.Contains(line, "qmp_capabilities") {
			_, _ = io.WriteString(c, `{"return": {}}`+"\r\n"+`{"event": "STOP"}`+"\r\n"+`{"event": "RESUME"}`+"\r\n"+`{"event": "RESET"}`+"\r\n"+`{"event": "GUEST_PANICKED", "data": {"action": "run"}}`+"\r\n")
		}
	}()
	states := ""
	if err := Dir(".").WatchState(t.Context(), "g", func(s string) { states += s + " " }); states != "paused running panicked " || !errors.Is(err, io.EOF) {
		t.Errorf("states %q, %v", states, err)
	}
}

func TestDevices_EscapePaths(t *testing.T) {
	flags, err := Dir("/a,b").Flags("g", Serial)
	xml, xmlErr := Dir("/a'&").LibvirtXML("g")
	must(t, errors.Join(err, xmlErr))
	if !strings.Contains(strings.Join(flags, " "), "path=/a,,b/g.serial") || !strings.Contains(xml, "'/a&apos;&amp;/g.serial'") {
		t.Error(flags, xml)
	}
}
