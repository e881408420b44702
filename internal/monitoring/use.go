package monitoring

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

const (
	maxUses = 1000
	// maxUseBytes limits the size of a monitor times the number of its nodes' values, which is the work of applying them.
	maxUseBytes = 8 << 20
)

// NodeUse is what one node has of its own in a monitor.
type NodeUse struct {
	Node   futago.FacilityID `json:"node" doc:"One of the monitor's nodes."`
	Paused bool              `json:"paused,omitempty" doc:"The node is not checked, and keeps its values."`
	Values map[string]string `json:"values,omitempty" doc:"By field, such as http.contains or thresholds.latency_ms.warning."`
	HTTP   *OwnHTTP          `json:"http,omitzero" doc:"The node's own login, headers and expected status, if the monitor is one HTTP request."`
}

// HasSettings reports whether the node's check differs from that of the other nodes.
func (u NodeUse) HasSettings() bool { return len(u.Values) > 0 || !u.HTTP.IsZero() }

// UseOf returns a node's use, which is empty if the node has nothing of its own.
func (m *Monitor) UseOf(node futago.FacilityID) NodeUse {
	i := slices.IndexFunc(m.Uses, func(u NodeUse) bool { return u.Node == node })
	if i < 0 {
		return NodeUse{Node: node}
	}
	return m.Uses[i]
}

// SetUse replaces a node's use, or removes it if the new one is empty. Copies of the monitor keep theirs.
func (m *Monitor) SetUse(use NodeUse) {
	var uses []NodeUse
	for _, u := range m.Uses {
		if u.Node != use.Node {
			uses = append(uses, u)
		}
	}
	if len(use.Values) == 0 {
		use.Values = nil
	}
	if use.HTTP.IsZero() {
		use.HTTP = nil
	}
	if use.Paused || use.HasSettings() {
		uses = append(uses, use)
	}
	slices.SortFunc(uses, func(a, b NodeUse) int { return strings.Compare(string(a.Node), string(b.Node)) })
	m.Uses = uses
}

// UsedBy returns the monitor as it checks one node: with that node's settings, and without uses.
func (m *Monitor) UsedBy(node futago.FacilityID) (Monitor, error) {
	own, err := m.withValuesOf(node)
	settings := m.UseOf(node).HTTP
	if own.HTTP != nil && !settings.IsZero() {
		own.HTTP = settings.applyTo(own.HTTP)
	}
	return own, err
}

func (m *Monitor) withValuesOf(node futago.FacilityID) (Monitor, error) {
	own := *m
	own.Uses = nil
	values := m.UseOf(node).Values
	if len(values) == 0 {
		return own, nil
	}
	return own.WithFields(values)
}

// Varies reports whether nodes can have their own values at a path. The other fields name objects, decide
// who receives a secret or credential, or are read once for all nodes.
func (m *Monitor) Varies(path string) bool {
	first, _, _ := strings.Cut(path, ".")
	switch {
	case m.PromQL != nil || m.Scrape != nil || m.Call != nil:
		return first == "thresholds"
	case path == "http.contains":
		return true
	case slices.Contains([]string{"sql.user", "sql.host", "redis.user", "redis.host"}, path), strings.HasPrefix(path, first+".alert."):
		return false
	case path == "unit":
		return true
	case first == m.Type().Name, path == "via":
		return !m.HasSecrets()
	}
	return slices.Contains([]string{"thresholds", "every", "failure", "include", "exclude", "allow_empty"}, first)
}

// HasSecrets reports whether the check holds a password or another secret.
func (c *Check) HasSecrets() (found bool) {
	resource.EachSecret(c, func(string, string) { found = true })
	return found
}

// CheckUseLimits is the part of validation that concerns all uses together.
func (m *Monitor) CheckUseLimits() error {
	if len(m.Uses) > maxUses {
		return invalidf("uses: has more than %d entries", maxUses)
	}
	size, work := len(m.common()), 0
	for _, u := range m.Uses {
		work += len(u.Values) * (size + int(resource.Size(&u.Values)))
		if u.HTTP != nil {
			work += size
		}
	}
	if work > maxUseBytes {
		return inputfact.TooManyOwnValues.Error(futago.CodeInvalid)
	}
	return nil
}

func (m *Monitor) validateUses() error {
	if len(m.Uses) == 0 {
		return nil
	}
	if err := m.CheckUseLimits(); err != nil {
		return err
	}
	shared := sha256.Sum256(m.common())
	seen := map[futago.FacilityID]bool{}
	for i, u := range m.Uses {
		switch {
		case !u.Node.Valid():
			return invalidf("uses[%d].node: %q is not a valid name", i, u.Node)
		case seen[u.Node]:
			return invalidf("uses[%d].node: %q is used twice", i, u.Node)
		}
		seen[u.Node] = true
		if err := validUses.check(digestUse(shared, u.Values), func() error { return m.validateUse(u) }); err != nil {
			return fmt.Errorf("uses[%d].values: %w", i, err)
		}
		if err := m.validateOwnHTTP(u); err != nil {
			return fmt.Errorf("uses[%d].%w", i, err)
		}
	}
	return nil
}

func (m *Monitor) validateUse(u NodeUse) error {
	for _, path := range slices.Sorted(maps.Keys(u.Values)) {
		if err := m.Settable(path); err != nil {
			return invalidf("%.100s: %v", path, err)
		}
		namesRelay := path == "via" && relayOrNone(futago.FacilityID(u.Values[path])) != ""
		if !m.Varies(path) || namesRelay {
			return inputfact.FieldIsShared.Error(futago.CodeInvalid, path, u.Node)
		}
	}
	own, err := m.withValuesOf(u.Node)
	if err != nil {
		return err
	}
	if own.HasSecrets() && !m.HasSecrets() {
		return inputfact.OwnValueIsSecret.Error(futago.CodeInvalid, u.Node)
	}
	own.Overrides = nil // they are validated once
	return own.Validate()
}

func (m *Monitor) validateOwnHTTP(u NodeUse) error {
	if u.HTTP.IsZero() {
		return nil
	}
	if err := u.HTTP.validate(m.HTTP); err != nil {
		return err
	}
	own, err := m.UsedBy(u.Node)
	if err != nil {
		return err
	}
	own.Overrides = nil // they are validated once
	return own.Validate()
}

// patternsOfUses returns the regular expressions among the nodes' values.
func (m *Monitor) patternsOfUses() (patterns []string) {
	for _, u := range m.Uses {
		for path, value := range u.Values {
			t, _ := typeAt(path) // validation reports it
			if t == reflect.TypeFor[Pattern]() {
				patterns = append(patterns, value)
			}
		}
	}
	slices.Sort(patterns)
	return slices.Compact(patterns)
}
