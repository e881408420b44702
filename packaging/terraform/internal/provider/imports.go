package provider

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// maxShown is the longest value that the note about an import shows.
const maxShown = 4 << 10

// masked is what the managers return in place of a secret.
const masked = "********"

// noteHidden shows the values of an imported object that are hidden only because they could hold a
// secret. OpenTofu writes null for those into a generated configuration.
func (o *object) noteHidden(stored json.RawMessage, to *diag.Diagnostics) {
	whole := field{Type: typeObject, Fields: o.kind.Fields}
	lines := whole.hidden("", stored)
	if len(lines) > 0 {
		to.AddWarning("Complete the generated configuration of the "+o.kind.Resource,
			"It has null for each attribute that can hold a secret. Write these values there, with the secret in place of each "+masked+":\n\n"+strings.Join(lines, "\n"))
	}
}

// hidden returns an assignment for each sensitive attribute within a value.
func (f *field) hidden(path string, doc json.RawMessage) (lines []string) {
	if len(doc) == 0 || bytes.Equal(doc, jsonNull) {
		return nil
	}
	if f.Sensitive && len(doc) > maxShown {
		return []string{path + ": see futago export"}
	}
	if f.Sensitive && f.Type == typeDocument {
		return []string{path + " = jsonencode(" + string(doc) + ")"}
	}
	if f.Sensitive {
		return []string{path + " = " + string(doc)}
	}
	var members map[string]json.RawMessage
	var items []json.RawMessage
	_, _ = json.Unmarshal(doc, &members), json.Unmarshal(doc, &items) // at most one succeeds
	for _, inner := range f.Fields {
		lines = append(lines, inner.hidden(strings.TrimPrefix(path+"."+inner.Name, "."), members[inner.Key])...)
	}
	for i := 0; f.Type == typeList && i < len(items); i++ {
		lines = append(lines, f.Item.hidden(fmt.Sprintf("%s[%d]", path, i), items[i])...)
	}
	return lines
}
