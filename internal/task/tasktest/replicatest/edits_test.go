package replicatest

import (
	"strings"
	"testing"
	"time"
)

// A form that the catalog refused would leave the tests that use Edits without that case.
func TestEditsCoverEveryCase(t *testing.T) {
	var done []string
	for seed := range uint64(3) {
		edits := NewEdits(NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), seed)
		for range 150 {
			done = append(done, edits.Step())
		}
	}
	all := strings.Join(done, "\n")
	for _, part := range []string{
		`"unmanaged"`, `"parent"`, `"credentials"`, `"via":"s1"`, `"cpu"`, `"agent"`, `"table"`, `"ping"`, `"thresholds"`, `"community"`,
		`"calendar"`, `"m[12]"`, `"units"`, `"ask"`, `"job":"a"`, `"cron"`, `"event"`, `"file"`, "removal: true",
	} {
		if !strings.Contains(all, part) {
			t.Errorf("no change has %s", part)
		}
	}
}
