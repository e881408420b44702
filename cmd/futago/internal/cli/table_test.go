package cli

import "testing"

func TestFitted(t *testing.T) {
	for line, want := range map[string]string{"abcde": "abcde", "abcdef": "abcd…", "障害です": "障害…", "a障害です": "a障…"} {
		got := fitted(line, 5)
		if got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}
