package program

import (
	"io"
	"maps"
	"strings"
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
		got, err := Assignments(word, nil, io.Discard)
		if err != nil || !maps.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
	_, err := Assignments("value", nil, io.Discard)
	if err == nil {
		t.Error("a word without = is accepted")
	}
}

func TestAssignmentsKeepSecretsWhole(t *testing.T) {
	for _, c := range []struct {
		word  string
		want  map[string]string
		warns bool
	}{
		{`DB_PASSWORD=abcd;x9Q=tail`, map[string]string{"DB_PASSWORD": "abcd;x9Q=tail"}, true},
		{`A=1;DB_PASSWORD=abcd;x9Q=tail`, map[string]string{"A": "1", "DB_PASSWORD": "abcd;x9Q=tail"}, true},
		{`A=1;TOKEN=abcd;x9Q;`, map[string]string{"A": "1", "TOKEN": "abcd;x9Q;"}, false},
		{`TOKEN=abcd\;x9Q=tail`, map[string]string{"TOKEN": "abcd;x9Q=tail"}, false},
		{`DECLARED=abcd;x9Q=tail`, map[string]string{"DECLARED": "abcd;x9Q=tail"}, true},
		{`U=pg://u:abcd;x9Q=tail@h`, map[string]string{"U": "pg://u:abcd;x9Q=tail@h"}, true},
		{`U=pg://u:abcd@h;B=2`, map[string]string{"U": "pg://u:abcd@h", "B": "2"}, false},
	} {
		var warnings strings.Builder
		got, err := Assignments(c.word, []string{"DECLARED"}, &warnings)
		if err != nil || !maps.Equal(got, c.want) {
			t.Errorf("%s: got %q, %v, want %q", c.word, got, err, c.want)
		}
		said := warnings.String()
		if (said != "") != c.warns || strings.Contains(said, "abcd") || strings.Contains(said, "x9Q") {
			t.Errorf("%s: the warning is %q", c.word, said)
		}
	}
}
