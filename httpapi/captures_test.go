package httpapi

import (
	"testing"

	"github.com/futago/futago"
)

func TestWithoutCaptures(t *testing.T) {
	value := map[string]string{"V": "x"}
	whole := futago.SessionTree{Jobs: []futago.SessionTree{{Runs: []futago.SessionRun{{Node: "web1", Output: value}, {Node: "db2", Output: value}}}}}
	got := withoutCaptures(whole, func(node futago.FacilityID) bool { return node == "web1" }).Jobs[0].Runs
	if got[0].Output == nil || got[1].Output != nil || whole.Jobs[0].Runs[1].Output == nil {
		t.Errorf("got %+v from %+v", got, whole)
	}
}
