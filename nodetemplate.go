package futago

import (
	"encoding/json"
	"errors"
)

// NodeTemplates are the monitor templates of one node, by name.
type NodeTemplates map[string]TemplateValues

// TemplateValues are a node's own values for a template's parameters. The entry "paused"
// pauses or resumes the node's checks.
type TemplateValues map[string]TemplateValue

// TemplateValue is a parameter's value as text. In JSON it may also be a number or a boolean.
type TemplateValue string

// MarshalJSON writes true and false as booleans, and everything else as a string.
func (v TemplateValue) MarshalJSON() ([]byte, error) {
	if v == "true" || v == "false" {
		return []byte(v), nil
	}
	return json.Marshal(string(v))
}

// UnmarshalJSON keeps a number as it is written.
func (v *TemplateValue) UnmarshalJSON(doc []byte) error {
	switch doc[0] {
	case '"':
		return json.Unmarshal(doc, (*string)(v))
	case '{', '[', 'n':
		return errors.New("a template's value must be a string, a number or a boolean")
	}
	*v = TemplateValue(doc)
	return nil
}
