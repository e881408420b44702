package store

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestEverySenderTimeCanBeWrittenAsJSON(t *testing.T) {
	for text, kept := range map[string]bool{
		"0000-01-01T00:00:00Z":      true,
		"9999-12-31T23:59:59.9Z":    true,
		"0000-01-01T08:59:59+09:00": false,
		"9999-12-31T19:00:00-05:00": false,
	} {
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			t.Fatal(err)
		}
		got := new(EventRow).event(&futago.Trap{
			Kind: futago.KindSyslog, Syslog: &futago.SyslogFields{Time: text, Timestamp: at.UTC()}, Custom: &futago.CustomFields{Timestamp: at.UTC()},
		}).Trap
		if _, err := json.Marshal(got); err != nil || got.Syslog.Time != text || got.Syslog.Timestamp.Equal(at) != kept {
			t.Errorf("%s: %+v, %v", text, got.Syslog, err)
		}
	}
}
