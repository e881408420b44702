package yamljson

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestReportOfAWriteIsIgnored(t *testing.T) {
	for text, accepted := range map[string]bool{
		`{"names":["a"],"effect":"created"}`:                               true,
		`{"names":["a"],"changes":[{"kind":"things"}],"effect":"changed"}`: true,
		`[{"names":["a"],"effect":"unchanged"}]`:                           true,
		"names: a\neffect: unchanged":                                      true,
		"names: a\neffect: critical":                                       false,
		`{"names":["a"],"differences":[],"effect":"unchanged"}`:            true,
		`{"differences":[],"effect":"unchanged"}`:                          false,
		`{"effect":"unchanged"}`:                                           false,
		"names: a\nstate: {}":                                              false,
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

func TestStatusOfAGroupIsIgnored(t *testing.T) {
	for text, accepted := range map[string]bool{
		"{name: g, state: {wanted: true}, on: [{host: a}], problem: p}": true,
		"{name: g, state: {wanted: true}, hots: [a]}":                   false,
		"{name: g, state: stopped}":                                     false,
		"{name: g, on: a}":                                              false,
	} {
		_, err := ReadOne[futago.Group]([]byte(text))
		if (err == nil) != accepted {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
