package monitoring

import "testing"

func TestLogThatIgnoresEverything(t *testing.T) {
	for ignore, isFault := range map[Pattern]bool{
		"debug|":       true,
		"(?i)(a||b)":   true,
		".*":           true,
		"ERROR":        true,
		"":             false,
		`^\s*$|^#`:     false,
		"^[^E]*$":      false,
		"ERROR 404":    false,
		".*debug(x|)?": false,
	} {
		m := Monitor{Log: &Log{Path: "/var/log/app.log", Match: "ERROR", Ignore: ignore}}
		if got := m.Faults(); (len(got) > 0) != isFault {
			t.Errorf("%q: got %v", ignore, got)
		}
	}
}
