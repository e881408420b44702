package replay

import (
	"strings"
	"testing"
)

func TestTableListsLostChangesFirst(t *testing.T) {
	var out strings.Builder
	r := Report{Differences: []Difference{{What: "node later"}, {What: "node lost", By: "mai"}}}
	r.Table(&out)
	if _, rest, _ := strings.Cut(out.String(), "node lost"); !strings.Contains(rest, "node later") {
		t.Error(out.String())
	}
}
