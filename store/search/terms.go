package search

import (
	"net/netip"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
)

// Classes of terms, the first byte of each.
const (
	classHost     = 'h' // lower-case name as in Trap.Host
	classKind     = 'k' // one byte
	classOrigin   = 'o' // see originTerm
	classSource   = 's' // see sourceTerm
	classSeverity = 'v' // one byte
)

// maxTerm cuts long host names; what is found is verified against the row.
const maxTerm = 128

// termMaker makes the terms of events. It is for one goroutine.
type termMaker struct {
	buf []byte
}

// terms calls emit for each term of an event, some of them more than once.
// The slice is valid during the call alone.
func (m *termMaker) terms(e *store.EventRow, t *futago.Trap, emit func([]byte)) {
	emit(append(m.buf[:0], classKind, byte(e.Kind)))
	emit(append(m.buf[:0], classSeverity, byte(e.Severity)))
	o := t.Origin()
	if e.Source.IsValid() {
		m.buf = sourceTerm(m.buf[:0], e.Source, o)
		emit(m.buf)
	}
	if t.Host != "" {
		emit(hostTerm(m.buf[:0], strings.ToLower(t.Host)))
	}
	if o != (futago.Origin{}) {
		m.buf = originTerm(m.buf[:0], o)
		emit(m.buf)
	}
}

func hostTerm(b []byte, host string) []byte {
	b = append(append(b, classHost), host...)
	return b[:min(len(b), maxTerm)]
}

// What an origin names beside the address.
const (
	originAddress  = 0
	originHost     = 1
	originFacility = 2
)

// originTerm is what the origin names, the name, the address, and its length.
func originTerm(b []byte, o futago.Origin) []byte {
	what, name := byte(originAddress), ""
	switch {
	case o.Facility != "":
		what, name = originFacility, string(o.Facility)
	case o.Host != "":
		what, name = originHost, o.Host
	}
	b = append(append(b, classOrigin, what), name...)
	a := o.Address.AsSlice()
	return append(append(b, a...), byte(len(a)))
}

// parseOrigin is the inverse of originTerm.
func parseOrigin(term []byte) (o futago.Origin) {
	end := len(term) - 1
	at := end - int(term[end])
	o.Address, _ = netip.AddrFromSlice(term[at:end]) // none for a sender without one
	switch name := string(term[2:at]); term[1] {
	case originHost:
		o.Host = name
	case originFacility:
		o.Facility = futago.FacilityID(name)
	}
	return o
}

// sourceTerm is the length of the source address, the address, and the term of the origin. A mark
// takes the place of the term's class. If it is sameAddress, the term omits the origin's address.
func sourceTerm(b []byte, source netip.Addr, o futago.Origin) []byte {
	b = append(append(b, classSource, byte(source.BitLen()/8)), source.AsSlice()...)
	if o.Address != source {
		return originTerm(b, o)
	}
	mark := len(b)
	o.Address = netip.Addr{}
	b = originTerm(b, o)
	b[mark] = sameAddress
	return b
}

const sameAddress = '='

// originOf returns the origin in a term of class origin or source.
func originOf(term []byte) futago.Origin {
	if term[0] == classOrigin {
		return parseOrigin(term)
	}
	mark := 2 + int(term[1])
	o := parseOrigin(term[mark:])
	if term[mark] == sameAddress {
		o.Address, _ = netip.AddrFromSlice(term[2:mark])
	}
	return o
}

// fromSource is the span of a source address.
func fromSource(a []byte) span {
	return prefix(classSource, string(append([]byte{byte(len(a))}, a...)))
}

// maxJudged bounds what a query remembers, to some 10 MB: senders may make names up.
const maxJudged = 100_000

// hinted are the spans in which origins with the hints are, among others.
func hinted(hints []futago.Origin) (spans []span) {
	for _, h := range hints {
		switch {
		case h.Facility != "":
			spans = append(spans, prefix(classOrigin, string(rune(originFacility))+string(h.Facility)))
		case h.Host != "":
			spans = append(spans, prefix(classOrigin, string(rune(originHost))+h.Host))
		default: // an address: the sender's, or the one that a message names
			spans = append(spans, fromSource(h.Address.AsSlice()), span{lo: originTerm(nil, h)})
		}
	}
	return spans
}

// fromOrigins returns the condition that an event's origin is in the set. Each origin is checked
// once, because there are many segments, with mostly the same ones.
func fromOrigins(set *futago.Origins) group {
	g, judged := group{spans: hinted(set.Hints)}, map[string]bool{}
	if set.Hints == nil {
		g = group{spans: []span{prefix(classOrigin, "")}, weak: true}
	}
	for i := range g.spans {
		g.spans[i].only = func(term []byte) bool {
			ok, known := judged[string(term)]
			if !known {
				if len(judged) >= maxJudged {
					clear(judged)
				}
				ok = set.Has(originOf(term))
				judged[string(term)] = ok
			}
			return ok
		}
	}
	return g
}

// group is a condition: the event has a term in one of the spans.
type group struct {
	spans []span
	// weak groups read many terms; a few candidates are cheaper to verify, although
	// each costs the decoding of a block.
	weak bool
}

func exact(class byte, rest ...byte) span { return span{lo: append([]byte{class}, rest...)} }

func prefix(class byte, rest string) span {
	lo := append([]byte{class}, rest...)
	hi := append([]byte(nil), lo...)
	// The least text above all that begin with lo. The class byte is below 0xff,
	// so that there is one.
	for hi[len(hi)-1] == 0xff {
		hi = hi[:len(hi)-1]
	}
	hi[len(hi)-1]++
	return span{lo: lo, hi: hi}
}

// decided reports whether the events that meet all groups pass the filter, except for its period.
func decided(f *store.Filter) bool { return len(f.Text) == 0 && !f.Late && 1+len(f.Host) < maxTerm }

// groups are the conditions that the index can decide. Every event that the
// filter wants meets them; the reverse does not hold.
func groups(f *store.Filter) (list []group) {
	one := func(s span) { list = append(list, group{spans: []span{s}}) }
	if f.Host != "" {
		one(span{lo: hostTerm(nil, f.Host)})
	}
	if f.Source.IsValid() {
		lo, hi := f.SourceRange()
		one(span{lo: fromSource(lo).lo, hi: fromSource(hi).hi})
	}
	if f.Origins != nil && f.Origins.Hints != nil {
		list = append(list, fromOrigins(f.Origins))
	}
	if f.MaxSeverity != nil && *f.MaxSeverity < futago.SeverityDebug {
		var g group
		for v := range *f.MaxSeverity + 1 {
			g.spans = append(g.spans, exact(classSeverity, byte(v)))
		}
		list = append(list, g)
	}
	if len(f.Kinds) > 0 {
		var g group
		for _, k := range f.Kinds {
			g.spans = append(g.spans, exact(classKind, byte(k)))
		}
		list = append(list, g)
	}
	if f.Origins != nil && f.Origins.Hints == nil { // last, for it looks at many terms
		list = append(list, fromOrigins(f.Origins))
	}
	return list
}
