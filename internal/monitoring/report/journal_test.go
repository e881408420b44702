package report

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

func TestJournalIsReadInPart(t *testing.T) {
	minutes := func(n int) futago.Duration { return futago.Duration(time.Duration(n) * time.Minute) }
	shared := pace{minutes(1), minutes(2), map[futago.FacilityID]futago.Duration{"a.example": minutes(3), "a": minutes(4)}, []futago.FacilityID{"a", "b"}}
	whole := replaced{
		At: time.Unix(1000, 0).UTC(), Silences: map[string]*alert.Silence{"new": nil, "old": {Name: "old"}}, Nodes: []futago.FacilityID{"gone"},
		Monitors: map[string]pace{"shared": shared, "other": {Every: minutes(5)}}, Moves: []Move{{}},
	}
	doc, err := json.Marshal(whole)
	if err != nil {
		t.Fatal(err)
	}
	for node, want := range map[futago.FacilityID]pace{
		"":          shared,
		"a.example": {minutes(1), minutes(2), map[futago.FacilityID]futago.Duration{"a.example": minutes(3)}, nil},
		"b":         {minutes(1), minutes(2), nil, []futago.FacilityID{"b"}},
	} {
		whole.Monitors = map[string]pace{"shared": want}
		got, err := interest{[]string{"shared"}, node}.decode(doc)
		if err != nil || !reflect.DeepEqual(got, whole) {
			t.Errorf("for %q: got %+v, %v", node, got, err)
		}
	}
}
