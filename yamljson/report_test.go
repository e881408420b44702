package yamljson

import (
	"slices"
	"testing"
)

func TestReportOfAWriteIsIgnored(t *testing.T) {
	for text, accepted := range map[string]bool{
		`{"names":["a"],"effect":"created"}`:                               true,
		`{"names":["a"],"changes":[{"kind":"things"}],"effect":"changed"}`: true,
		`[{"names":["a"],"effect":"unchanged"}]`:                           true,
		"names: a\neffect: unchanged":                                      true,
		"names: a\neffect: critical":                                       false,
		"names: a\nchanges: []":                                            false,
	} {
		got, err := ReadOne[thing]([]byte(text))
		if (err == nil) != accepted || (accepted && !slices.Equal(got.Names, []string{"a"})) {
			t.Errorf("%s: got %+v and %v", text, got, err)
		}
	}
	got, err := ReadOne[thing]([]byte("env: {effect: created}"))
	if err != nil || got.Env["effect"] != "created" {
		t.Errorf("a variable named effect: got %+v and %v", got, err)
	}
}
