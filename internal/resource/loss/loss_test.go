package loss

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/resource/effect"
)

func TestEveryKindHasOneLine(t *testing.T) {
	field, _ := reflect.TypeFor[effect.Loss]().FieldByName("Kind")
	for kind := range strings.SplitSeq(field.Tag.Get("enum"), ",") {
		one := effect.Loss{Kind: effect.LossKind(kind), What: "web1"}
		if got := Warnings([]effect.Loss{one, one}); len(got) != 1 || !strings.Contains(got[0], "web1") {
			t.Errorf("%s has the warnings %q", kind, got)
		}
	}
}

func TestLossesOfAKindShareALine(t *testing.T) {
	got := Warnings([]effect.Loss{{Kind: effect.LostPause, What: "ping on b"}, {Kind: effect.LostPause, What: "ping on a"}})
	if want := []string{"this ends these pauses: ping on a, ping on b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
