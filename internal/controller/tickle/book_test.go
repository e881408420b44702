package tickle

import (
	"math"
	"net/netip"
	"slices"
	"testing"
)

// number returns different connections for different numbers.
func number(i int) conn {
	return conn{netip.AddrPortFrom(floating[0], port), netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}), 1)}
}

func TestBook_OtherHost_HearsWhatIsNew(t *testing.T) {
	b := newBook(floating, nil)
	other := Tickler{o: Options{Addresses: floating}}
	for _, x := range []struct {
		what       string
		from, to   int  // are connected
		afresh     bool // and nobody else
		newer, all int
	}{
		{what: "nobody"},
		{what: "the first", to: 3, newer: 3, all: 3},
		{what: "nobody else", to: 3, all: 3},
		{what: "two more", from: 1, to: 5, newer: 2, all: 5},
		{what: "the same", to: 5, afresh: true, all: 5},
		{what: "others", from: 4, to: 6, afresh: true, newer: 2, all: 2},
		{what: "too many", to: limit + 1000, newer: limit - 2, all: limit},
	} {
		var list []conn
		for i := x.from; i < x.to; i++ {
			list = append(list, number(i))
			if !x.afresh {
				b.add(number(i))
			}
		}
		if x.afresh {
			b.begin(list)
		}
		newer := other.learn(b.after(other.mark))
		if len(newer) != x.newer || len(other.known) != x.all {
			t.Errorf("%s: %d were new of %d, want %d of %d", x.what, len(newer), len(other.known), x.newer, x.all)
		}
		if !slices.Equal(other.known, b.list) {
			t.Errorf("%s: the other host knows others than those who are connected", x.what)
		}
	}
}

func TestBook_WrongMark_GetsAll(t *testing.T) {
	b := newBook(floating, nil)
	b.add(number(1))
	for _, m := range []Mark{{}, {List: b.id, Known: 2}, {List: b.id, Known: -1}, {List: b.id, Known: math.MaxInt}, {List: b.id + 1, Known: 1}} {
		if a := b.after(m); len(a.Clients) != 1 {
			t.Errorf("%+v: %v", m, a)
		}
	}
}

// A host must not be made to speak for another address, or to remember without end.
func TestTickler_Learn_Bounds(t *testing.T) {
	k := Tickler{o: Options{Addresses: floating}}
	foreign, ours := netip.MustParseAddrPort("10.77.0.11:22"), number(0).server
	for range 3 {
		a := Answer{Mark: Mark{List: 1}, Clients: Clients{foreign: {number(0).client}, ours: make([]netip.AddrPort, limit)}}
		if i := slices.IndexFunc(k.learn(a), func(c conn) bool { return c.server == foreign }); i >= 0 {
			t.Error("it would speak for", foreign)
		}
	}
	if len(k.known) != limit {
		t.Errorf("it remembers %d", len(k.known))
	}
}
