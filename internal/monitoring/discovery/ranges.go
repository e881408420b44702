package discovery

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node/relayid"
)

// Target is an address, as the leader or one relay sees it. Branch offices may use the same addresses.
type Target struct {
	Address netip.Addr
	Via     futago.FacilityID
}

// span is an inclusive range of addresses.
type span struct {
	first, last netip.Addr
	// broadcast says that first and last are those of an IPv4 network, and no hosts.
	broadcast bool
}

func (s span) contains(a netip.Addr) bool { return s.first.Compare(a) <= 0 && a.Compare(s.last) <= 0 }

func parseSpan(text string) (s span, _ error) {
	text = strings.TrimSpace(text)
	if p, err := netip.ParsePrefix(text); err == nil {
		b := p.Addr().AsSlice()
		for bit := p.Bits(); bit < 8*len(b); bit++ {
			b[bit/8] |= 0x80 >> (bit % 8)
		}
		s.first, s.broadcast = p.Masked().Addr(), p.Addr().Is4() && p.Bits() < 31
		s.last, _ = netip.AddrFromSlice(b)
	} else {
		first, last, isRange := strings.Cut(text, "-")
		if !isRange {
			last = first
		} else if !strings.ContainsAny(last, ".:") {
			last = first[:strings.LastIndexAny(first, ".:")+1] + last
		}
		s.first, _ = netip.ParseAddr(first) // checked below
		s.last, _ = netip.ParseAddr(last)
	}
	if !s.first.IsValid() || s.first.BitLen() != s.last.BitLen() || s.last.Less(s.first) || s.first.Zone()+s.last.Zone() != "" || s.first.Is4In6() || s.last.Is4In6() {
		return s, invalidf("%.100q is not a valid range", text).WithAction("write it like 192.0.2.0/24, 192.0.2.7 or 192.0.2.10-50")
	}
	return s, nil
}

// Targets lists each address to probe once, in the order of the ranges.
func (s *ScanSettings) Targets() (list []Target, _ error) {
	if len(s.Ranges) == 0 || max(len(s.Ranges), len(s.Exclude)) > maxRanges {
		return nil, invalidf("ranges: list 1 to %d ranges, and at most as many to exclude", maxRanges)
	}
	var excluded []span
	for _, text := range s.Exclude {
		r, err := parseSpan(text)
		if err != nil {
			return nil, fmt.Errorf("exclude: %w", err)
		}
		excluded = append(excluded, r)
	}
	seen, count := map[Target]bool{}, 0
	for _, text := range s.Ranges {
		r, via, err := s.parseRange(text)
		if err != nil {
			return nil, fmt.Errorf("ranges: %w", err)
		}
		for a := r.first; r.contains(a); a = a.Next() {
			count++
			switch {
			case count > MaxAddresses:
				return nil, invalidf("ranges: cover more than %d addresses", MaxAddresses).WithAction("scan smaller ranges, one after another")
			case r.broadcast && (a == r.first || a == r.last), seen[Target{a, via}], slices.ContainsFunc(excluded, func(e span) bool { return e.contains(a) }):
			case !a.IsGlobalUnicast() && !a.IsLoopback():
				return nil, invalidf("ranges: %s is a multicast, link-local or unspecified address", a)
			default:
				list, seen[Target{a, via}] = append(list, Target{a, via}), true
			}
		}
	}
	if len(list) == 0 {
		return nil, invalidf("exclude: leaves no address to probe")
	}
	return list, nil
}

func (s *ScanSettings) parseRange(text string) (span, futago.FacilityID, error) {
	text, relay, named := strings.Cut(text, "@")
	via := s.Via
	if named {
		via = futago.FacilityID(relay)
	}
	if (named || via != "") && !relayid.Valid(via) {
		return span{}, "", invalidf("%.64q is not a valid relay", via)
	} else if via == relayid.Leader {
		via = ""
	}
	r, err := parseSpan(text)
	return r, via, err
}
