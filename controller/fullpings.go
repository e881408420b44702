package controller

import (
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/atomicfile"
)

// fullPingsFile lists the addresses that have answered a full packet.
const fullPingsFile = "full-pings"

// fullPings keeps that evidence across restarts, which would otherwise hide a wrong MTU.
type fullPings struct {
	path string

	mu       sync.Mutex // guards answered
	answered []string
}

func openFullPings(path string) *fullPings {
	stored, _ := os.ReadFile(path) // none before the first answer
	return &fullPings{path: path, answered: strings.Fields(string(stored))}
}

// optional wraps the full ping of an address.
func (f *fullPings) optional(a netip.Addr, full probe) *optional {
	f.mu.Lock()
	defer f.mu.Unlock()
	o := &optional{probe: full, firstAnswer: func() { f.add(a) }}
	o.answered.Store(slices.Contains(f.answered, a.String()))
	return o
}

func (f *fullPings) add(a netip.Addr) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.answered = append(f.answered, a.String())
	_ = atomicfile.Write(f.path, []byte(strings.Join(f.answered, "\n")+"\n"), 0o600) // without it, only this process knows
}
