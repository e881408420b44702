// Package prober performs a sweep, on the leader or on a relay.
package prober

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/probes/icmp"
)

const (
	// patience is the wait for a first answer. Each probe is repeated once.
	patience      = time.Second
	maxText       = 200
	maxReplyBytes = monitoring.MaxReportBytes / 2
)

// Run probes each address. It fails only if ctx ends.
func Run(ctx context.Context, q *sweep.Request, profiles *device.Set) (r sweep.Reply, _ error) {
	hosts := make([]host, len(q.Addresses))
	var running sync.WaitGroup
	pace := time.NewTicker(q.Gap())
	defer pace.Stop()
	for i, a := range q.Addresses {
		select {
		case <-pace.C:
			hosts[i].Address = a
			running.Go(func() { hosts[i].probe(ctx, q, profiles) })
		case <-ctx.Done():
		}
	}
	running.Wait()
	r.Prober, _ = os.Hostname() // it only helps to find the root of the topology
	for size := 0; r.Done < len(hosts); r.Done++ {
		h := &hosts[r.Done]
		if len(h.Traits) > 0 {
			doc, _ := json.Marshal(&h.FoundHost) // strings and addresses always encode
			size += len(doc)
			if size > maxReplyBytes && len(r.Hosts) > 0 {
				break
			}
			r.Hosts = append(r.Hosts, h.FoundHost)
		}
		r.Problems = append(r.Problems, h.problems...)
	}
	slices.Sort(r.Problems)
	r.Problems = slices.Compact(r.Problems)
	return r, ctx.Err()
}

// host collects the answers of one address. Apart from Traits, only SNMP writes FoundHost.
type host struct {
	sweep.FoundHost
	greeting string   // of SSH
	hostKeys []string // fingerprints
	forwards bool     // it bridges or routes

	mu       sync.Mutex // guards Traits and problems
	problems []string
}

func (h *host) add(trait string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.Traits = append(h.Traits, trait)
}

func (h *host) problemf(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.problems = append(h.problems, monitoring.OneLine(fmt.Sprintf(format, args...), 2*maxText))
}

// noteUnsent reports an error that says nothing about the target, because the probe never left this host.
func (h *host) noteUnsent(protocol string, err error) {
	for _, local := range []syscall.Errno{
		syscall.EPERM, syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM, syscall.EADDRNOTAVAIL, syscall.EAFNOSUPPORT, syscall.ENETUNREACH, syscall.EINVAL,
	} {
		if errors.Is(err, local) {
			h.problemf("%s probes could not be sent: %v", protocol, local)
		}
	}
}

func (h *host) probe(ctx context.Context, q *sweep.Request, profiles *device.Set) {
	ctx, cancel := context.WithTimeout(ctx, sweep.HostLimit)
	defer cancel()
	var running sync.WaitGroup
	running.Go(func() { h.ping(ctx) })
	for _, port := range q.Ports {
		running.Go(func() { h.connect(ctx, port) })
	}
	h.trySNMP(ctx, q.Logins, profiles)
	running.Wait()
	if len(h.Traits) == 0 {
		return
	}
	slices.Sort(h.Traits)
	if h.Description == "" {
		h.Description = h.greeting
	}
	if len(h.hostKeys) > 0 {
		h.Inventory = monitoring.FromSSH.Replace(h.Inventory, &futago.Inventory{HostKey: h.hostKeys[0]})
		h.OtherHostKeys = h.hostKeys[1:]
	}
	h.Platform = h.platform()
	if h.Name == "" && !q.NoDNS && !h.Address.IsLoopback() {
		h.Name = nameInDNS(ctx, h.Address)
	}
}

func (h *host) ping(ctx context.Context) {
	for range 2 {
		attempt, cancel := context.WithTimeout(ctx, patience)
		err := icmp.Probe{Address: h.Address}.Look(attempt)
		cancel()
		switch {
		case err == nil:
			h.add("ping")
			return
		case futago.CodeOf(err) == futago.CodeForbidden:
			h.problemf("ping is not permitted, so hosts that answer nothing else are missing; give the process CAP_NET_RAW, or add its group to net.ipv4.ping_group_range")
			return
		}
		h.noteUnsent("ping", err)
	}
}

func nameInDNS(ctx context.Context, a netip.Addr) string {
	ctx, cancel := context.WithTimeout(ctx, 2*patience)
	defer cancel()
	names, _ := net.DefaultResolver.LookupAddr(ctx, a.String()) // most addresses have none
	return monitoring.OneLine(strings.TrimSuffix(append(names, "")[0], "."), maxText)
}

func (h *host) platform() futago.Platform {
	has := func(prefix string) bool {
		return slices.ContainsFunc(h.Traits, func(t string) bool { return strings.HasPrefix(t+".", prefix+".") })
	}
	mentions := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(h.Description, w) })
	}
	const microsoft, netSNMP = "object-1.3.6.1.4.1.311", "object-1.3.6.1.4.1.8072"
	switch {
	case has(microsoft), mentions("Windows"):
		return futago.PlatformWindows
	case h.forwards && !has(netSNMP):
		return futago.PlatformNetwork
	case mentions("Linux", "Ubuntu", "Debian") && (has(netSNMP) || !has("snmp")): // appliances run Linux too
		return futago.PlatformLinux
	case has("rdp"), has("winrm"):
		return futago.PlatformWindows
	}
	return futago.PlatformOther
}
