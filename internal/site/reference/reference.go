// Package reference describes the declared kinds and facts: for futago explain, for the manual's
// reference pages, and as a JSON Schema for editors.
package reference

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/forms"
	"github.com/futago/futago/internal/text/human"
)

// commands has the kinds whose command is not their name.
var commands = map[string]string{"job unit": "job", "retention policy": "retention", "compiled MIB module": "mib", "settings/registration": "registration", "failover group": "group"}

// Topic returns the word for a kind on the command line.
func Topic(k resource.Info) string {
	return cmp.Or(commands[k.Plural], commands[k.Name], strings.ToLower(strings.ReplaceAll(k.Name, " ", "-")))
}

// Kinds returns the kinds that people write, sorted by topic.
func Kinds() []resource.Kind {
	written := slices.DeleteFunc(slices.Clone(kinds.All), func(k resource.Kind) bool {
		return slices.Contains([]string{"mibs", "tzdata-releases", "tokens"}, k.Describe().Plural)
	})
	slices.SortFunc(written, func(a, b resource.Kind) int { return cmp.Compare(Topic(a.Describe()), Topic(b.Describe())) })
	return written
}

// Find returns the kind and the field that a path such as monitor.dns.name leads to.
func Find(path string) (resource.Kind, forms.Field, error) {
	steps := strings.Split(path, ".")
	var topics []string
	for _, k := range Kinds() {
		info := k.Describe()
		if steps[0] == Topic(info) || steps[0] == info.Plural {
			f, err := descend(forms.Of(k, false), steps)
			return k, f, err
		}
		topics = append(topics, Topic(info))
	}
	return nil, forms.Field{}, Unknown("kind", steps[0], topics, "futago explain")
}

func descend(f forms.Field, steps []string) (forms.Field, error) {
	definitions := Definitions(f)
	for i, key := range steps[1:] {
		var keys []string
		fields := Inner(f, definitions)
		for _, inner := range fields {
			keys = append(keys, inner.Key)
		}
		at := slices.Index(keys, key)
		if at < 0 {
			return f, Unknown("field", key, keys, "futago explain "+strings.Join(steps[:i+1], "."))
		}
		f = fields[at]
	}
	f.Fields = Inner(f, definitions)
	return f, nil
}

// Unknown is the error for a wrong name. It suggests a similar one, or else the command that lists them.
func Unknown(what, name string, known []string, list string) error {
	refusal := futago.Errorf(futago.CodeNotFound, "there is no %s %q", what, name)
	meant := human.Nearest(name, known)
	if meant != "" {
		return refusal.WithAction("did you mean %s?", meant)
	}
	return refusal.WithAction("see %s", list)
}

// element returns what a list or a map holds, or the field itself.
func element(f forms.Field) forms.Field {
	for f.Item != nil {
		f = *f.Item
	}
	return f
}

// Definitions returns the objects within a field by their types.
func Definitions(root forms.Field) map[string]forms.Field {
	found := map[string]forms.Field{}
	var walk func(forms.Field)
	walk = func(f forms.Field) {
		f = element(f)
		if _, known := found[f.Struct]; !known && f.Struct != "" {
			found[f.Struct] = f
		}
		for _, inner := range f.Fields {
			walk(inner)
		}
	}
	walk(root)
	return found
}

// Inner returns the fields of an object, or of the objects in a list or map.
func Inner(f forms.Field, definitions map[string]forms.Field) []forms.Field {
	f = element(f)
	if f.Recurs {
		return definitions[f.Struct].Fields
	}
	return f.Fields
}

// TypeOf describes a field's type, such as "list of string, required".
func TypeOf(f forms.Field) string {
	types := []string{f.Type}
	for item := f.Item; item != nil; item = item.Item {
		types = append(types, item.Type)
	}
	text := strings.Join(types, " of ")
	if f.Required {
		text += ", required"
	}
	return text
}

// About describes a field in sentences.
func About(f forms.Field) string {
	var sentences []string
	if f.Description != "" {
		sentences = append(sentences, f.Description)
	}
	choices := slices.DeleteFunc(slices.Clone(f.Choices), func(c string) bool { return c == "" })
	if len(choices) > 0 {
		sentences = append(sentences, "One of: "+strings.Join(choices, ", ")+".")
	}
	if len(f.Metrics) > 0 {
		sentences = append(sentences, "Metrics: "+strings.Join(f.Metrics, ", ")+".")
	}
	return strings.Join(sentences, " ")
}
