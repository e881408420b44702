package accountservice

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// withMaskedVariables masks the variables of a node or job unit that are secrets by their names or values.
// An entry from before they were sealed has them in clear.
func withMaskedVariables(k resource.Kind, doc json.RawMessage) json.RawMessage {
	var secrets []string
	switch k {
	case kinds.Nodes:
		secrets = secretsOfNode(doc)
	case kinds.JobUnits:
		secrets = secretsOfUnit(doc)
	}
	mask, _ := json.Marshal(futago.Masked) // strings always encode
	for _, secret := range secrets {
		value, _ := json.Marshal(secret)
		doc = bytes.ReplaceAll(doc, append([]byte(":"), value...), append([]byte(":"), mask...))
	}
	return doc
}

// secretsOfNode reads a whole node, or the fields that an import has changed.
func secretsOfNode(doc json.RawMessage) (secrets []string) {
	n := futago.Node{Variables: map[string]string{}}
	_ = json.Unmarshal(doc, &n) // the fields of an import are all text, so some do not decode
	var fields map[string]string
	_ = json.Unmarshal(doc, &fields) // likewise, those of a whole node are not
	for field, value := range fields {
		if name, isVariable := strings.CutPrefix(field, "variables."); isVariable && n.Variables != nil {
			n.Variables[name] = value
		}
	}
	for name, value := range n.Variables {
		if value != "" && n.IsSecret(name) {
			secrets = append(secrets, value)
		}
	}
	return secrets
}

func secretsOfUnit(doc json.RawMessage) (secrets []string) {
	var unit futago.JobUnit
	_ = json.Unmarshal(doc, &unit) // a missing side has none
	for _, v := range secretvar.Declared(unit).Variables {
		if v.Type == futago.JobTypeSecret && v.Value != nil && *v.Value != "" {
			secrets = append(secrets, *v.Value)
		}
	}
	return secrets
}
