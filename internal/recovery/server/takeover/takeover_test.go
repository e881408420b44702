package takeover

import "testing"

func TestExplainsOnlyTheNextTerm(t *testing.T) {
	dir := t.TempDir()
	if Between(dir, 12, 14) {
		t.Error("forced without a note")
	}
	if err := Note(dir, 13); err != nil {
		t.Fatal(err)
	}
	if next, later := Between(dir, 12, 14), Between(dir, 14, 15); !next || later {
		t.Errorf("the next term: %t, a later one: %t", next, later)
	}
}
