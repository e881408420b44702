package shorten

import "testing"

func TestKeepsCharactersWhole(t *testing.T) {
	for limit, want := range [][2]string{{"", "…"}, {"a", "a…"}, {"a", "a…"}, {"a", "a…"}, {"a東", "a東"}, {"a東", "a東"}} {
		if got := [2]string{To("a東", limit), Marked("a東", limit)}; got != want {
			t.Errorf("%d bytes: got %q, want %q", limit, got, want)
		}
	}
}
