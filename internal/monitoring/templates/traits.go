package templates

import (
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago"
)

const (
	plainTraits = "ping snmp interfaces storage tls http nginx ssh rdp smb postgresql winrm agent linux windows network other"
	maxTraits   = 16
)

func (t *Template) validateTraits() error {
	if len(t.Discover) > maxTraits {
		return invalidf("discover: has more than %d entries", maxTraits)
	}
	if len(t.Discover) > 0 && slices.ContainsFunc(t.Parameters, func(p Parameter) bool { return p.Variable }) {
		return invalidf("discover: discovery has no value for a parameter with variable: true")
	}
	for _, text := range t.Discover {
		trait := strings.TrimPrefix(text, "no-")
		kind, value, _ := strings.Cut(trait, "-")
		port, err := strconv.ParseUint(value, 10, 16)
		switch {
		case kind == "port" && err == nil && port > 0:
		case kind == "object" && strings.Trim(value, "0123456789.") == "" && !slices.Contains(strings.Split(value, "."), ""):
		case !slices.Contains(strings.Fields(plainTraits), trait):
			return invalidf("discover: %.64q is not a trait", text).WithAction("use port-NUMBER, object-OID or one of: %s", plainTraits)
		}
	}
	return nil
}

// Suits reports whether discovery proposes the template for a host with these traits.
func (t *Template) Suits(traits []string) bool {
	for _, text := range t.Discover {
		wanted, negated := strings.CutPrefix(text, "no-")
		if negated == slices.ContainsFunc(traits, func(s string) bool { return s == wanted || strings.HasPrefix(s, wanted+".") }) {
			return false
		}
	}
	return len(t.Discover) > 0
}

// Users returns the nodes that have the template, whatever the site has since made of its monitors.
func (t *Template) Users(s Site) (nodes []futago.FacilityID) {
	for on := range t.monitorsIn(s.Monitors) {
		nodes = append(nodes, s.Index.Nodes(on)...)
	}
	return nodes
}
