package program

import (
	"maps"
	"testing"
)

func TestAssignments(t *testing.T) {
	for word, want := range map[string]map[string]string{
		`R=x`:            {"R": "x"},
		`R=`:             {"R": ""},
		`R=x;`:           {"R": "x;"},
		`R=a;R=b`:        {"R": "a;R=b"},
		`f=a b;c.csv`:    {"f": "a b;c.csv"},
		`C=cd /; X=1 sh`: {"C": "cd /; X=1 sh"},
		`D=h=a\;port=5`:  {"D": "h=a;port=5"},
		`P=C:\in\`:       {"P": `C:\in\`},
		`A=1;B=2`:        {"A": "1", "B": "2"},
		`A=1\;;B=2`:      {"A": "1;", "B": "2"},
	} {
		got, ok := assignments(word)
		if !ok || !maps.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
	_, ok := assignments("value")
	if ok {
		t.Error("a word without = is accepted")
	}
}
