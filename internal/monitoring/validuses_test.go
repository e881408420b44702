package monitoring

import "testing"

// A use that was valid is validated again when its monitor or its values change.
func TestRememberedUseIsValidatedAgain(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Monitor)
		valid  bool
	}{
		{"first", func(*Monitor) {}, true},
		{"again", func(*Monitor) {}, true},
		{"other values", func(m *Monitor) { m.Uses[0].Values["every"] = "1ms" }, false},
		{"the same invalid values", func(m *Monitor) { m.Uses[0].Values["every"] = "1ms" }, false},
		{"other check", func(m *Monitor) { m.Check = Check{Memory: &NoOptions{}} }, false},
	} {
		m := Monitor{Name: "m", On: "linux", CPU: &NoOptions{}}
		m.Uses = []NodeUse{{Node: "n1", Values: map[string]string{"every": "5m", "thresholds.load_per_cpu.warning": "2"}}}
		c.change(&m)
		if err := m.Validate(); (err == nil) != c.valid {
			t.Errorf("%s: got %v", c.name, err)
		}
	}
}
