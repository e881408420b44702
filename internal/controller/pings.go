package controller

import (
	"context"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/probes/icmp"
)

// fullPacket is the packet size of an ordinary Ethernet.
const fullPacket = 1500

// pinger sends echo requests to one address.
type pinger struct {
	small, full probe
	burst       func(context.Context) burstReplies
}

func newPinger(a netip.Addr) pinger {
	headers := 20 + 8
	if a.Is6() {
		headers = 40 + 8
	}
	return pinger{
		small: func(ctx context.Context) error {
			_, err := icmp.Echo(ctx, a)
			return err
		},
		full: icmp.Probe{Address: a, Size: fullPacket - headers}.Look,
		burst: func(ctx context.Context) burstReplies {
			ctx, cancel := context.WithTimeout(ctx, resendInterval)
			defer cancel()
			return icmp.Burst(ctx, a, burstSize)
		},
	}
}

// pingKind is a kind of ping that many healthy networks filter or limit. Its silence counts only
// once it has been answered.
type pingKind string

const (
	fullPing  pingKind = "full"
	burstPing pingKind = "burst"
)

func (k pingKind) line(a netip.Addr) string { return a.String() + " " + string(k) }

// answeredPingsFile has a line for each address and kind of ping that it has answered.
const answeredPingsFile = "answered-pings"

// answeredPings keeps that evidence across restarts, which would otherwise hide a faulty link.
type answeredPings struct {
	path    string
	writing sync.Mutex // held during add, so that has does not wait for the disk

	mu    sync.Mutex // guards lines
	lines []string
}

func openAnsweredPings(path string) *answeredPings {
	stored, _ := os.ReadFile(path) // none before the first answer
	return &answeredPings{path: path, lines: strings.FieldsFunc(string(stored), func(r rune) bool { return r == '\n' })}
}

func (f *answeredPings) has(a netip.Addr, k pingKind) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Contains(f.lines, k.line(a))
}

func (f *answeredPings) add(a netip.Addr, k pingKind) {
	f.writing.Lock()
	defer f.writing.Unlock()
	f.mu.Lock()
	f.lines = append(f.lines, k.line(a))
	text := strings.Join(f.lines, "\n") + "\n"
	f.mu.Unlock()
	_ = atomicfile.Write(f.path, []byte(text), 0o600) // without it, only this process knows
}
