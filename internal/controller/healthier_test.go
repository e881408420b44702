package controller

import (
	"testing"

	"github.com/futago/futago/internal/controller/peer"
	"github.com/futago/futago/internal/futago"
)

func TestIsHealthier(t *testing.T) {
	failing := []futago.CheckStatus{{Name: "names"}}
	for name, c := range map[string]struct {
		peer peer.State
		want bool
	}{
		"healthy":                    {peer.State{Fit: true}, true},
		"behind":                     {peer.State{}, false},
		"failing another check":      {peer.State{Fit: true, Ill: []string{"disk"}}, false},
		"no result for this check":   {peer.State{Fit: true, Unchecked: []string{"names"}}, false},
		"no result for another only": {peer.State{Fit: true, Unchecked: []string{"space"}}, true},
	} {
		got := isHealthier(c.peer, failing)
		if got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
