package notify

import (
	"strings"
	"testing"
)

func TestInvalidTriggerValues(t *testing.T) {
	for name, text := range map[string]string{"": "x", "a b": "x", "alert": "1", "priority": "ok", "node": "{{.Missing}}", "long": strings.Repeat("x", maxTemplate+1)} {
		j := Job{Unit: "u", TriggerValues: map[string]string{name: text}}
		if err := j.validate(); err == nil || !strings.Contains(err.Error(), "trigger_values") {
			t.Errorf("%q: got %v", name, err)
		}
	}
}
