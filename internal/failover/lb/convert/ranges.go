package convert

import (
	"net/netip"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// expand returns a selector for each address of a range like 192.0.2.1-9, 192.0.2.1-192.0.2.9 or
// 192.0.2.8/29. Anything else, and a range that no group could hold, stays as it is.
func (c *converter) expand(s *statement) (list []*statement) {
	from, to, isRange := strings.Cut(s.name, "-")
	if !strings.ContainsAny(to, ".:") {
		to = from[:strings.LastIndexAny(from, ".:")+1] + to
	}
	first, _ := netip.ParseAddr(from) // an invalid address yields no selector
	last, _ := netip.ParseAddr(to)
	within := func(a netip.Addr) bool { return isRange && a.IsValid() && a.Compare(last) <= 0 }
	if p, err := netip.ParsePrefix(s.name); err == nil {
		first, within = p.Masked().Addr(), p.Contains
	}
	for a := first; within(a); a = a.Next() {
		if len(list) == futago.MaxGroupResources {
			c.note(s.line, "a range has at most %d addresses; use a firewall mark", len(list))
			return []*statement{s}
		}
		list = append(list, &statement{line: s.line, name: a.String(), args: s.args})
	}
	if list == nil {
		return []*statement{s}
	}
	return list
}
