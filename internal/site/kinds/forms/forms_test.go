package forms

import (
	"reflect"
	"slices"
	"testing"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/monitoring"
)

// declared collects the keys of all types below t.
func declared(t reflect.Type, keys map[string]bool) {
	if k := t.Kind(); k == reflect.Pointer || k == reflect.Slice || k == reflect.Map {
		declared(t.Elem(), keys)
	} else if k == reflect.Struct {
		for _, f := range reflect.VisibleFields(t) {
			if key := keyOf(f); key != "" {
				keys[t.String()+"."+key], keys["*."+key] = true, true
				declared(f.Type, keys)
			}
		}
	}
}

func TestHintsNameDeclaredFields(t *testing.T) {
	keys := map[string]bool{}
	for _, k := range Kinds() {
		declared(typeOf(k), keys)
	}
	for owner, layout := range loadHints().layouts {
		for key := range layout {
			if !keys[owner+"."+key] {
				t.Errorf("layouts.txt: there is no %s.%s", owner, key)
			}
		}
	}
	for key := range loadHints().labels {
		if !keys[key] && !keys["*."+key] && !access.Grantable(key) {
			t.Errorf("labels.tsv: there is no %s", key)
		}
	}
}

func TestEveryFieldIsTranslated(t *testing.T) {
	h := loadHints()
	var check func(path string, f Field)
	check = func(path string, f Field) {
		if f.Key != "" && h.labels[f.Key].japanese == "" {
			t.Errorf("%s: labels.tsv lacks %s", path, f.Key)
		}
		if f.Help != "" && h.help[f.Help] == "" {
			t.Errorf("%s: labels.tsv lacks the help %q", path, f.Help)
		}
		if f.Item != nil {
			check(path, *f.Item)
		}
		for _, child := range f.Fields {
			check(path+"."+child.Key, child)
		}
	}
	for _, k := range Kinds() {
		check(k.Describe().Name, Of(k, false))
	}
}

func TestMonitorForm(t *testing.T) {
	fields := Of(monitoring.Monitors, true).Fields
	if web := fields[0]; web.Fields[0].Key != "url" || !web.Fields[2].Advanced || !slices.Contains(web.Metrics, "latency_ms") {
		t.Errorf("the form starts with %+v", web)
	}
	checks := reflect.TypeFor[monitoring.Check]().NumField()
	if n := slices.IndexFunc(fields, func(f Field) bool { return !f.Variant }); n != checks {
		t.Fatalf("layouts.txt offers %d of %d checks; add the new one to the monitor's variants there", n, checks)
	}
	if on := fields[checks+1]; on.Label != "対象" || !on.Required || on.Pick != "nodes scopes" {
		t.Errorf("on is %+v", on)
	}
}
