package yamljson

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/text/human"
)

func unknownField(key *yaml.Node, known []string) error {
	refusal := wrong(key, "there is no field %q here", key.Value)
	isUnit := slices.Contains(known, "jobs") && slices.Contains(known, "deadlines")
	if isUnit && (key.Value == "schedule" || key.Value == "cron") {
		return refusal.WithAction("a trigger has the schedule: see futago trigger set --help, or create both with futago job add")
	}
	meant := human.Nearest(key.Value, known)
	if meant != "" {
		return refusal.WithAction("did you mean %s?", meant)
	}
	return refusal.WithAction("use one of %q", known)
}

// checkShape names the field whose value is a list in place of one value, or one value in place of fields.
func checkShape(key, value *yaml.Node, t reflect.Type, r *reader) error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	oneValue := value.Kind == yaml.ScalarNode && !isNull(value)
	switch {
	case isScalar(t) && value.Kind == yaml.SequenceNode && key.Value == "on":
		return wrong(value, "one value is expected here").WithAction("on takes one node or scope; for several nodes, create a scope")
	case isScalar(t) || t.Kind() != reflect.Struct || !oneValue:
		return nil
	}
	fields := slices.Sorted(maps.Keys(r.known(t)))
	if fields == nil {
		return wrong(value, "%s takes no value", key.Value).WithAction("write %s: {}", key.Value)
	}
	return wrong(value, "%s takes fields, not one value", key.Value).WithAction("write %s: {FIELD: VALUE}, with any of: %s", key.Value, strings.Join(fields, ", "))
}
