package templates

import (
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
)

const (
	plainTraits = "ping snmp interfaces storage tls http nginx ssh rdp smb postgresql winrm agent linux windows network other " + ContainersTrait
	maxTraits   = 16
	// maxProgram is the kernel's limit for the name of a process.
	maxProgram = 15
)

// The traits that only an agent finds. The name of a listening program follows ProgramTrait.
const (
	ProgramTrait    = "runs-"
	ContainersTrait = "containers"
)

func (t *Template) validateTraits() error {
	if len(t.Discover) > maxTraits {
		return invalidf("discover: has more than %d entries", maxTraits)
	}
	if len(t.Discover) > 0 && slices.ContainsFunc(t.Parameters, func(p Parameter) bool { return p.Variable }) {
		return invalidf("discover: discovery has no value for a parameter with variable: true")
	}
	for _, text := range t.Discover {
		alternatives, _ := condition(text)
		if len(alternatives) > maxTraits || slices.ContainsFunc(alternatives, invalidTrait) {
			return invalidf("discover: %.64q is not a trait", text).WithAction("use port-NUMBER, runs-PROGRAM, object-OID or one of: %s", plainTraits)
		}
	}
	return nil
}

// condition reads an entry of Discover.
func condition(text string) (alternatives []string, negated bool) {
	text, negated = strings.CutPrefix(text, "no-")
	return strings.Split(text, "|"), negated
}

func invalidTrait(trait string) bool {
	switch kind, value, _ := strings.Cut(trait, "-"); kind {
	case "port":
		port, err := strconv.ParseUint(value, 10, 16)
		return err != nil || port == 0
	case "object":
		return strings.Trim(value, "0123456789.") != "" || slices.Contains(strings.Split(value, "."), "")
	case "runs":
		return value == "" || len(value) > maxProgram
	}
	return !slices.Contains(strings.Fields(plainTraits), trait)
}

// Suits reports whether discovery proposes the template for a host with these traits.
func (t *Template) Suits(traits []string) bool {
	has := func(wanted string) bool {
		return slices.ContainsFunc(traits, func(s string) bool { return s == wanted || strings.HasPrefix(s, wanted+".") })
	}
	for _, text := range t.Discover {
		alternatives, negated := condition(text)
		if negated == slices.ContainsFunc(alternatives, has) {
			return false
		}
	}
	return len(t.Discover) > 0
}

// Users returns the nodes that have the template, whatever the site has since made of its monitors.
func (a *Available) Users(s Site) (nodes []futago.FacilityID) {
	for on := range a.monitorsIn(s.Monitors) {
		nodes = append(nodes, s.Index.Nodes(on)...)
	}
	return nodes
}
