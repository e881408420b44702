// Package dial connects members to each other and to their third vote, also while DNS is down or
// a path silently drops large packets. The protocols on top authenticate the other end, so an
// outdated address costs only a failed connection.
package dial

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/host/atomicfile"
)

// File is the name of the [Book] in a data directory. The manager writes it.
const File = "addresses.json"

const (
	// patience is how long a connection waits for DNS if it can do without.
	patience = 50 * time.Millisecond
	// lookupTimeout bounds a lookup that continues in the background.
	lookupTimeout = 10 * time.Second
)

// Book has the address at which each host name last accepted a connection. A nil Book remembers
// nothing. It is safe for concurrent use.
type Book struct {
	path   string
	lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)

	mu    sync.Mutex // guards known
	known map[string]netip.Addr
}

// Open reads a book. One that is missing or damaged starts empty, and DNS fills it again.
func Open(path string) *Book {
	b := &Book{path: path, lookup: net.DefaultResolver.LookupNetIP, known: map[string]netip.Addr{}}
	b.Reload()
	return b
}

// Reload adopts the stored addresses that this process has not learned itself, and returns the stored names.
func (b *Book) Reload() (names []string) {
	var stored map[string]netip.Addr
	data, err := os.ReadFile(b.path)
	if err != nil || json.Unmarshal(data, &stored) != nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for name, address := range stored {
		if !b.known[name].IsValid() {
			b.known[name] = address
		}
	}
	return slices.Sorted(maps.Keys(stored))
}

// Save stores the names among hosts, and no others. It writes only if that changes the file.
func (b *Book) Save(hosts []string) error {
	keep := map[string]netip.Addr{}
	for _, host := range hosts {
		if isName(host) {
			keep[host] = b.Address(host)
		}
	}
	data, err := json.Marshal(keep)
	if err != nil {
		return err
	}
	old, err := os.ReadFile(b.path)
	if bytes.Equal(old, data) || (err != nil && len(keep) == 0) {
		return nil
	}
	return atomicfile.Write(b.path, data, 0o600)
}

func isName(host string) bool {
	_, err := netip.ParseAddr(host)
	return err != nil && host != ""
}

// Address returns a host's literal or last known address, or the zero value.
func (b *Book) Address(host string) netip.Addr {
	literal, err := netip.ParseAddr(host)
	if err == nil || b == nil {
		return literal
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.known[host]
}

func (b *Book) set(name string, address netip.Addr) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known[name] = address
}

// Via returns the function that connects like d, with the book's help.
func (b *Book) Via(d net.Dialer) func(ctx context.Context, network, address string) (net.Conn, error) {
	d.Control = limitSegments
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		host, port, err := net.SplitHostPort(address)
		if err != nil || b == nil || !isName(host) {
			return d.DialContext(ctx, network, address)
		}
		last := b.Address(host)
		if last.IsValid() && !b.resolves(ctx, host, last) {
			return d.DialContext(ctx, network, net.JoinHostPort(last.String(), port))
		}
		c, err := d.DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		if remote, ok := c.RemoteAddr().(*net.TCPAddr); ok {
			b.set(host, remote.AddrPort().Addr().Unmap())
		}
		return c, nil
	}
}

// resolves reports whether DNS answers promptly. Even a late answer removes an outdated address.
func (b *Book) resolves(ctx context.Context, name string, last netip.Addr) bool {
	answered := make(chan bool, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookupTimeout)
		defer cancel()
		current, err := b.lookup(ctx, "ip", name)
		if err == nil && !slices.ContainsFunc(current, func(a netip.Addr) bool { return a.Unmap() == last }) {
			b.set(name, netip.Addr{})
		}
		answered <- err == nil
	}()
	select {
	case ok := <-answered:
		return ok
	case <-time.After(patience):
		return false
	}
}
