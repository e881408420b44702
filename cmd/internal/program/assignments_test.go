package program

import (
	"strings"
	"testing"
)

func TestAssignment(t *testing.T) {
	for word, want := range map[string]string{
		`R=x`:            "x",
		`R=`:             "",
		`R=x;`:           "x;",
		`R=a b;c.csv`:    "a b;c.csv",
		`R=cd /; X=1 sh`: "cd /; X=1 sh",
		`R=h=a;port=5`:   "h=a;port=5",
		`R=a\;port=5`:    "a;port=5",
		`R=C:\in\`:       `C:\in\`,
	} {
		name, value, err := Assignment(word)
		if err != nil || name != "R" || value != want {
			t.Errorf("%s: got %q, %q, %v", word, name, value, err)
		}
	}
	for _, word := range []string{"value", "PW=abcd;x9Q=tail"} {
		_, _, err := Assignment(word)
		if err == nil || strings.Contains(err.Error(), "abcd") || strings.Contains(err.Error(), "x9Q") {
			t.Errorf("%s: got %v", word, err)
		}
	}
}
