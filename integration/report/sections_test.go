package report

import "testing"

func TestPartialRunKeepsOtherTables(t *testing.T) {
	const old = "\n\n### Traps\n\nold\n\n### Writes\n\nold\n\n### History\n\nold\n\n"
	got := keepSections(old, "### Writes\n\nnew\n\n### Idle\n\nnew\n\n")
	if want := "### Traps\n\nold\n\n### Writes\n\nnew\n\n### History\n\nold\n\n### Idle\n\nnew\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
