package console

import (
	"strings"
	"testing"
)

func TestPickedNodes(t *testing.T) {
	index := indexNames([]suggestion{
		{Name: "a", Detail: "社内 Wiki #1"},
		{Name: "b", Detail: "a"},
		{Name: "c", Detail: "Shop, east"},
		{Name: "d", Detail: "Twin"},
		{Name: "e", Detail: "Twin"},
	})
	for text, want := range map[string]string{
		"":              "",
		"社内 Wiki #1":    "a",
		"社内　Wiki ＃1、b":  "a b",
		"a":             "a",
		"a b, later, ":  "a b later",
		"Shop, east":    "c",
		"Twin":          `several nodes or scopes are named "Twin"; choose one from the suggestions`,
		"a, Other wiki": `there is no node or scope "Other wiki"`,
	} {
		ids, err := index.resolve(text, true)
		got := strings.Join(ids, " ")
		if err != nil {
			got = asError(err).Message
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
