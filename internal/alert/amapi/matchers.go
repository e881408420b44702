// Package amapi has the matchers, alerts and silences of Alertmanager's API, and converts
// between them and Futago's. It is pure.
package amapi

import (
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

var matcherSyntax = lazy.MustCompile(`(?s)^\s*(?:"([^"]+)"|([^\s"=!~{},]+))\s*(=~|=|!=|!~)\s*(.*?)\s*$`)

var unescaper = strings.NewReplacer(`\"`, `"`, `\n`, "\n", `\\`, `\`)

// ParseMatchers reads a list such as {team="ops", severity=~"critical|page"}. Braces and quotes are optional.
func ParseMatchers(text string) (list []alert.Match, _ error) {
	text = strings.TrimSpace(text)
	if strings.HasPrefix(text, "{") {
		text = strings.TrimSuffix(text[1:], "}")
	}
	for _, part := range splitList(text) {
		found := matcherSyntax().FindStringSubmatch(part)
		if found == nil {
			return nil, futago.Errorf(futago.CodeInvalid, "%.100q is not a valid matcher", part)
		}
		value, quoted := strings.CutPrefix(found[4], `"`)
		if quoted && !strings.HasSuffix(value, `"`) {
			return nil, futago.Errorf(futago.CodeInvalid, "%.100q is not a valid matcher", part)
		} else if quoted {
			value = value[:len(value)-1]
		}
		m := alert.Match{Label: found[1] + found[2], Condition: alert.NewCondition(found[3], unescaper.Replace(value))}
		if err := (alert.Matchers{m.Label: m.Condition}).Validate("matchers"); err != nil {
			return nil, err
		}
		list = append(list, m)
	}
	return list, nil
}

// splitList cuts at the commas outside quotes. A last comma is allowed.
func splitList(text string) (parts []string) {
	start, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\':
			i++
		case text[i] == '"':
			quoted = !quoted
		case text[i] == ',' && !quoted:
			parts, start = append(parts, text[start:i]), i+1
		}
	}
	if strings.TrimSpace(text[start:]) != "" {
		parts = append(parts, text[start:])
	}
	return parts
}

// maxFilter limits the matchers of a query, and maxFilterBytes their text. Each is tried on every open alert.
const (
	maxFilter      = 20
	maxFilterBytes = 1024
)

func parseFilter(filter []string) ([]alert.Match, error) {
	var all []alert.Match
	if len(strings.Join(filter, "")) > maxFilterBytes || len(filter) > maxFilter {
		return nil, futago.Errorf(futago.CodeInvalid, "filter: is limited to %d matchers and %d bytes", maxFilter, maxFilterBytes)
	}
	for _, text := range filter {
		list, err := ParseMatchers(text)
		if err != nil {
			return nil, err
		}
		all = append(all, list...)
	}
	return all, nil
}
