package tickle

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
)

// limit bounds a list of clients.
const limit = 10_000

// Clients are those with a TCP connection to a floating address, by the address and
// port that they are connected to.
type Clients map[netip.AddrPort][]netip.AddrPort

// Mark says how much of the other host's list a host has: the first so many clients.
// A list only grows, until it is replaced by another one.
type Mark struct {
	List  uint64 `json:"list"`
	Known int    `json:"known"`
}

// Answer has the clients that are behind a mark, and the next one. They are all that
// there are when it names another list.
type Answer struct {
	Mark
	Clients Clients `json:"clients,omitempty"`
}

// conn is a connection as its server sees it.
type conn struct{ server, client netip.AddrPort }

func group(list []conn) Clients {
	c := Clients{}
	for _, x := range list {
		c[x.server] = append(c[x.server], x.client)
	}
	return c
}

// of returns the connections to certain addresses, at most limit.
func (c Clients) of(addrs []netip.Addr) (list []conn) {
	for server, clients := range c {
		if slices.Contains(addrs, server.Addr()) {
			for _, client := range clients {
				list = append(list, conn{server, client})
			}
		}
	}
	return list[:min(len(list), limit)]
}

// book lists this host's clients for the other one. Who comes between two looks at the
// sockets is known by his connection request.
type book struct {
	addrs    []netip.Addr
	requests *requests

	mu   sync.Mutex // guards what follows
	id   uint64     // of the list
	list []conn
	has  map[conn]bool
}

func newBook(addrs []netip.Addr, r *requests) *book {
	return &book{addrs: addrs, requests: r, id: rand.Uint64(), has: map[conn]bool{}}
}

// renew begins a new list, without the connections that have ended.
func (b *book) renew() error {
	open, err := sockets(b.addrs)
	if err != nil {
		return err
	}
	all := make([]conn, 0, len(open))
	for _, s := range open {
		all = append(all, s.conn)
	}
	b.begin(all)
	return nil
}

// begin replaces the list, unless nothing has changed.
func (b *book) begin(all []conn) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(all) == len(b.list) && !slices.ContainsFunc(all, func(c conn) bool { return !b.has[c] }) {
		return
	}
	b.id, b.list, b.has = rand.Uint64(), nil, map[conn]bool{}
	for _, c := range all {
		b.add(c)
	}
}

// note adds who has asked for a connection lately.
func (b *book) note() error {
	late, err := b.requests.list()
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, c := range late {
		b.add(c)
	}
	return err
}

// add adds a connection that is not in the list. The caller holds mu.
func (b *book) add(c conn) {
	if !b.has[c] && len(b.list) < limit {
		b.has[c] = true
		b.list = append(b.list, c)
	}
}

// after returns what is behind a mark.
func (b *book) after(m Mark) Answer {
	b.mu.Lock()
	defer b.mu.Unlock()
	if m.List != b.id || m.Known < 0 || m.Known > len(b.list) {
		m.Known = 0
	}
	return Answer{Mark: Mark{List: b.id, Known: len(b.list)}, Clients: group(b.list[m.Known:])}
}
