package monitoring

import (
	"cmp"
	"reflect"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

const (
	// MaxPairs limits the pairs of monitor and node.
	MaxPairs = 250_000
	// PairBytes is the memory of a pair with a simple check and one item.
	PairBytes = 2560

	overrideBytes = 192 // of one override on one node
	variableBytes = 256 // the longest value of a node's variable is 256 characters
)

// Expression implements [resource.Pattern].
func (p Pattern) Expression() string { return string(p) }

// estimate counts what each node has of its own. Patterns and certificates are shared.
func (m *Monitor) estimate() (c resource.Cost) {
	if m.Disabled {
		return c
	}
	each, check := int64(PairBytes), m.Check
	rewrite(reflect.ValueOf(&check).Elem(), "", func(_ reflect.StructTag, text string) string {
		each += 16 + expandedBytes(text)
		return text
	})
	if m.Type().OnAgent || m.Via != "" { // each agent is sent the check
		each += resource.Size(&m.Check)
	}
	each += ask(m.Type().bytesPerNode, &m.Check)
	c.Spreads = []resource.Spread{{On: m.On, Bytes: each, Pair: true}}
	if len(m.Uses) > 0 { // each has a compiled copy of the monitor
		c.Bytes = int64(len(m.Uses))*(PairBytes+resource.Size(&m.Check)+resource.Size(&m.Thresholds)+int64(len(m.common()))) + resource.Size(&m.Uses)
	}
	for _, u := range m.Uses {
		for _, value := range u.Values {
			c.Bytes += expandedBytes(value)
		}
		if u.HTTP != nil {
			c.Bytes += expandedBytes(u.HTTP.User)
		}
	}
	overrides := map[futago.FacilityID]int64{}
	for _, o := range m.Overrides {
		overrides[cmp.Or(o.On, m.On)] += overrideBytes
	}
	for on, bytes := range overrides {
		c.Spreads = append(c.Spreads, resource.Spread{On: on, Bytes: bytes})
	}
	return c
}

// expandedBytes is the memory of a node's copy of a text. Without variables there is no copy.
func expandedBytes(text string) int64 {
	n := strings.Count(text, "{{")
	return int64(min(n, 1)*len(text) + n*variableBytes)
}
