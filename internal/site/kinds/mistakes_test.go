package kinds_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestMistakesNameTheirRepair(t *testing.T) {
	for text, want := range map[string]string{
		"on: [web1, db2]":                "create a scope",
		"http: http://shop":              "http takes fields, not one value; write http: {FIELD: VALUE}, with any of: ",
		"thresholds: {used_percent: 80}": "warning",
		"tresholds: {}":                  "did you mean thresholds?",
		"cpu: true":                      "write cpu: {}",
	} {
		_, err := yamljson.Read[monitoring.Monitor]([]byte(text))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
