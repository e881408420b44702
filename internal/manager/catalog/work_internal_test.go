package catalog

import (
	"testing"

	"github.com/futago/futago/internal/job/work"
)

func TestWaitingFileIsGivenUpOnlyWithItsTrigger(t *testing.T) {
	for state, want := range map[string]string{"waiting": "orders", "failed": "load"} {
		w := work.UnfinishedWork{ID: "w", Unit: "load", State: state}
		w.Cause.Kind, w.Cause.By = "file", "orders"
		if got := ownerOf(&w); got.Name != want {
			t.Errorf("a %s file is given up with %+v, want %s", state, got, want)
		}
	}
}
